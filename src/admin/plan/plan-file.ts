import {isObject, stringifyJson} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import type {Disk} from '../../env/disk.js'
import {writePrivately} from '../../env/files/private-file.js'
import {paramError} from '../../errors/coded-error.js'
import {objectOrNull} from '../session/loose-json.js'
import {readText, requireNewFile} from '../session/text-file.js'
import type {Plan} from './plan.js'
import type {FindingName} from './repair.js'

/** Writes a file for `plan apply FILE`. Errors: GUARD_FAILED if the file exists. */
export async function writePlan(disk: Pick<Disk, 'exists'>, path: string, plan: Plan): Promise<void> {
  await requireNewFile(disk, path)
  await writePrivately(path, `${stringifyJson(plan)}\n`)
}

/** Reads the output of `doctor --json`. Errors: NOT_FOUND, PARAM_ERROR. */
export async function readFindings(disk: Disk, path: string): Promise<readonly FindingName[]> {
  const rows = objectOrNull(await readText(disk, path))?.data
  if (Array.isArray(rows) && rows.every(isFindingName)) return rows
  throw paramError(sentence`${path} does not contain findings`, {hint: 'create the file with vearchctl doctor --json'})
}

function isFindingName(row: unknown): row is FindingName {
  if (!isObject(row) || typeof row.code !== 'string' || !isObject(row.subject)) return false
  return typeof row.subject.kind === 'string' && typeof row.subject.name === 'string'
}
