/**
 * `vearchctl __complete WORD…` prints the candidates for the last word. A shell runs it at every Tab, so it loads neither the
 * command line library nor any command: commands and flags come from the manifest. Ids and names are read from the cluster that
 * the line would use, within a second. If that fails, there are no candidates; an error would disturb the line that is being
 * typed.
 */
import {CommandSet} from '../command-set.js'
import {write} from '../output/output.js'
import {completeWords, type ValuesOf} from './completer.js'
import type {ValueKind} from './value-kinds.js'

export async function printCandidates(argv: readonly string[], root: string): Promise<void> {
  const completable = await (await CommandSet.read(root)).completable()
  const words = argv.slice(0, -1)
  const typed = argv.at(-1) ?? ''
  const complete = (values: ValuesOf) => completeWords(words, typed, {...completable, values})
  let needed: ValueKind | null = null
  let candidates = complete((kind) => {
    needed = kind
    return []
  })
  // Values are fetched only if the current position needs them.
  if (needed !== null && needed !== 'file') {
    const {fetchValues} = await import('./fetch-values.js')
    candidates = complete(await fetchValues(needed, words, Object.values(completable.commands[0]?.flags ?? {})))
  }
  await write(candidates.map(({value, description}) => `${value}\t${description.replace(/\s+/g, ' ')}\n`).join(''))
}
