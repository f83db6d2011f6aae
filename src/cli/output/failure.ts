/**
 * How a command reports an error: as text on stderr, or as the error of the JSON envelope. The exit code is the same for both.
 */
import type {MadeChange} from '../../admin/session/changes/guarded-writer.js'
import {CodedError} from '../../errors/coded-error.js'
import {exitCode} from '../../errors/codes.js'
import type {Words} from '../words.js'
import {type Failure, failureEnvelope} from './envelope.js'
import {errorText} from './error-text.js'
import {jsonText} from './json-text.js'
import {notify, write} from './output.js'

/** Longer descriptions of a change are cut; the journal has all keys of the transaction. */
const whatMax = 200

export function failureOf(thrown: unknown, words: Words): Failure {
  if (!(thrown instanceof CodedError)) {
    const message = thrown instanceof Error ? thrown.message : String(thrown)
    return {code: 'INTERNAL_ERROR', message, hint: words.ownFault, outcome: 'unknown', exit: exitCode.unexpected}
  }
  const {errorName, detail, said, outcome, exitCode: exit} = thrown
  return {
    code: errorName,
    message: detail === '' ? errorName.toLowerCase().replaceAll('_', ' ') : said.detail,
    hint: said.hint ?? words.nextSteps[errorName] ?? null,
    outcome,
    exit,
  }
}

/** Reads the output format from the words of the command line, because an error may come before the flags are parsed. */
export async function reportFailure(failure: Failure, argv: readonly string[], words: Words): Promise<void> {
  if (wantsJson(argv)) return write(`${jsonText(failureEnvelope(failure), 2)}\n`)
  notify(`${words.error}: ${errorText(failure, words)}`)
  if (failure.hint !== null) notify(`${words.hint}: ${words.translate(failure.hint)}`)
  for (const {txn, what, outcome} of failure.changes ?? []) {
    const brief = what.length > whatMax ? `${what.slice(0, whatMax)}…` : what
    notify(`${outcome === 'done' ? words.changed : words.perhapsChanged}: ${brief} (vearchctl audit show ${txn})`)
  }
}

/** A failure after changes is no rejection, whatever its last error says. */
export function withChanges(failure: Failure, changes: readonly MadeChange[]): Failure {
  return changes.length === 0 ? failure : {...failure, outcome: 'unknown', changes}
}

export function wantsJson(argv: readonly string[]): boolean {
  if (argv.includes('--json')) return true
  const at = argv.findIndex((word) => /^(?:-o|--output\b)/.test(word))
  const [, format = argv[at + 1]] = /^(?:-o=?|--output=)(\w+)$/.exec(argv[at] ?? '') ?? []
  return (at < 0 ? process.env.VEARCHCTL_OUTPUT : format) === 'json'
}
