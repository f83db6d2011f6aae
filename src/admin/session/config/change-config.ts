/** Changes one value in a configuration file. */
import {sentence} from '../../../entity/sentence.js'
import type {Env} from '../../../env/env.js'
import {writePrivately} from '../../../env/files/private-file.js'
import type {Listing} from '../listing.js'
import {readText} from '../text-file.js'

export interface ConfigChange {
  readonly file: string
  readonly key: string
  /** The value as it is written in the file. */
  readonly before: string | null
  readonly after: string
}

/** Writes the file, except on a dry run. The errors that the file still has are warnings. Errors: NOT_FOUND, USAGE, CONFIG_ERROR. */
export async function setConfigValue(
  {disk}: Pick<Env, 'disk'>,
  {file, key, value, isDryRun}: {readonly file: string; key: string; value: string; isDryRun: boolean},
): Promise<Listing<ConfigChange>> {
  const [{setValue}, {loadConfig}] = await Promise.all([
    import('../../../config/set-value.js'),
    import('../../../config/load.js'),
  ])
  const {text, before, after} = setValue(await readText(disk, file), key, value, file)
  if (!isDryRun) await writePrivately(file, text)
  const {values, findings} = loadConfig(text, file)
  const isSecret = values.some((known) => known.isSecret && known.key === key.toLowerCase())
  const hide = (literal: string | null) => (isSecret && literal !== null ? '***' : literal)
  const warnings = findings
    .filter(({severity}) => severity === 'error')
    .map((fault) => sentence`no node can start with this file yet: ${fault.key}: ${fault.text}`)
  return {rows: [{file, key, before: hide(before), after: hide(after) ?? ''}], source: file, warnings, exit: 'ok'}
}
