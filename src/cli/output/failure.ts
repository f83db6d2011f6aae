/**
 * How a command reports an error: as text on stderr, or as the error of the JSON envelope. The exit code is the same for both.
 */

import type {Session} from '../../admin/session/session.js'
import {shortened} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import {type ErrorName, exitCode} from '../../errors/codes.js'
import {platformError} from '../../errors/platform-error.js'
import type {Words} from '../words.js'
import {type Failure, failureEnvelope} from './envelope.js'
import {jsonText, notify, write} from './output.js'

/** Longer descriptions of a change are cut; the journal has all keys of the transaction. */
const whatMax = 200
/** How Node begins the message if the cause is a path or a disk. */
const fileFault = /^E(?:ACCES|PERM|ROFS|NOSPC|DQUOT|FBIG|ISDIR|NOTDIR|NOENT|EXIST|LOOP|NAMETOOLONG|IO): /

export function failureOf(thrown: unknown, words: Words): Failure {
  if (!(thrown instanceof CodedError)) {
    const unsupported = platformError(thrown)
    if (unsupported !== null) return failureOf(unsupported, words)
    const message = thrown instanceof Error ? thrown.message : String(thrown)
    const hint = fileFault.test(message) ? words.fileFault : words.ownFault
    return {code: 'INTERNAL_ERROR', message, hint, outcome: 'unknown', exit: exitCode.unexpected}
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
  const {say} = words
  notify(`${words.error}: ${errorText(failure, words)}`)
  if (failure.hint !== null) notify(`${say`hint`}: ${words.translate(failure.hint)}`)
  for (const {txn, what, outcome} of failure.changes ?? []) {
    const state = outcome === 'done' ? say`done before the error` : say`may have been done`
    notify(`${state}: ${shortened(what, whatMax)} (vearchctl audit show ${txn})`)
  }
}

/** A failure after changes is no rejection, whatever its last error says. */
export function withChanges(failure: Failure, session: Session | null): Failure {
  if (session?.changes.length) return {...failure, outcome: 'unknown', changes: session.changes}
  return session?.mayHaveWrittenDocuments ? {...failure, outcome: 'unknown'} : failure
}

export function wantsJson(argv: readonly string[]): boolean {
  if (argv.includes('--json')) return true
  const at = argv.findIndex((word) => /^(?:-o|--output\b)/.test(word))
  const [, format = argv[at + 1]] = /^(?:-o=?|--output=)(\w+)$/.exec(argv[at] ?? '') ?? []
  return (at < 0 ? process.env.VEARCHCTL_OUTPUT : format) === 'json'
}

/**
 * The message of an error as people read it. Masters answer in Vearch's wording: `space_not_exist:db:[shop] space:[items]` becomes
 * `no such space: shop/items`. Programs get the message unchanged, in JSON.
 */
export function errorText(
  {code, message}: Pick<Failure, 'code' | 'message'>,
  {language, titles, kinds, translate}: Words,
): string {
  const said = translate(message)
  const english = String(message)
  if (said !== english) return said
  const detail = english.startsWith(`${code.toLowerCase()}:`) ? english.slice(code.length + 1).trim() : english
  const own = detail.replace(/\b(\w+):\[([^\]]*)\]/g, '$1 $2')
  const title = titles[code as ErrorName] ?? (language === 'en' ? undefined : kinds[code as ErrorName])
  if (title === undefined) return own
  const name = nameIn(detail, code)
  if (name === '' || name === title) return title
  if (name !== null) return `${title}: ${name}`
  // an English title would repeat what an English sentence says
  return /^[ -~]*$/.test(title) ? own : `${title}: ${own}`
}

const bracketed = /^(?:[\w ]+:\[[^\]]*\] ?)+(?:already exists|has spaces)?$/
const dbTaken = /^dbname (\S+) already exists$/

/**
 * What to show behind the title: the name that is the whole message, or an address with its failure (`10.0.0.1:2379: ECONNREFUSED`);
 * empty if the message only repeats the code; null if the message is a sentence.
 */
function nameIn(detail: string, code: string): string | null {
  if (detail.replaceAll(' ', '_').toLowerCase() === code.toLowerCase()) return ''
  if (bracketed.test(detail)) return [...detail.matchAll(/\[([^\]]*)\]/g)].map(([, name]) => name).join('/')
  const [, name = null] = dbTaken.exec(detail) ?? /^(?:partition |node )?(\S+|\S+:\d+: .+)$/s.exec(detail) ?? []
  return name
}
