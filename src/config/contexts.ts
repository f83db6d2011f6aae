/**
 * `contexts.toml`: the clusters that an operator works with. Each has a table whose keys have the names of the flags.
 *
 *     [prod]
 *     etcd = ["10.0.0.1:2370", "10.0.0.2:2370"]
 *     cluster = "vearch"
 *     password-file = "~/.secrets/prod"
 *     protected = true
 *
 * People edit this file, so the program changes single lines of its text and keeps comments and order. There is no key for
 * passwords, only for files that hold them.
 */
import {joined, sentence, type Text} from '../entity/sentence.js'
import {configError, misuse} from '../errors/coded-error.js'
import {type Context, type ContextKeyKind, contextKeys} from './context.js'
import {didYouMean} from './nearest.js'
import {parseToml} from './toml-syntax.js'

/** Errors: CONFIG_ERROR, naming the context and the key. */
export function parseContexts(text: string, path: string): ReadonlyMap<string, Context> {
  return new Map(Object.entries(tablesIn(text, path)).map(([name, table]) => [name, contextIn(table, name, path)]))
}

/** Such a name needs no quotes in TOML and no escapes in a file name. The TOML parser fails on keys of `Object.prototype`. */
export function requireContextName(name: string): void {
  if (name in {}) throw misuse(`${name} is a reserved name`, 'choose another one')
  if (/^[A-Za-z0-9_-]+$/.test(name)) return
  throw misuse(`${name} is not a valid context name`, 'use letters, digits, - and _')
}

/** Returns the text with a new table at its end. */
export function withContext(text: string, name: string, context: Context): string {
  const lines = Object.entries(context).map(([key, value]) => `${key} = ${JSON.stringify(value)}`)
  const before = text === '' || text.endsWith('\n') ? text : `${text}\n`
  return `${before}${before === '' ? '' : '\n'}[${name}]\n${lines.map((line) => `${line}\n`).join('')}`
}

/** Returns the text without the table `name`, which ends where the next one begins, or the comment right above that. */
export function withoutContext(text: string, name: string): string {
  const lines = text.split('\n')
  const headers = lines.map((line) => /^\s*\[\s*["']?([^\]"']*?)["']?\s*\]/.exec(line)?.[1])
  const from = headers.indexOf(name)
  if (from < 0) return text
  const next = headers.findIndex((header, at) => at > from && header !== undefined)
  const to = next < 0 ? lines.length : lines.findLastIndex((line, at) => at < next && !/^\s*#/.test(line)) + 1
  return lines
    .toSpliced(from, to - from)
    .join('\n')
    .replace(/\n{3,}/g, '\n\n')
    .replace(/^\n+/, '')
}

function tablesIn(text: string, path: string): Readonly<Record<string, unknown>> {
  const {content, fault} = parseToml(text)
  if (fault === null) return content
  const where = fault.line === null ? path : `${path} line ${fault.line}`
  const toCorrect = sentence`to correct the file: vearchctl context edit`
  throw configError(
    joined([where, fault.text], ': '),
    fault.hint === null ? toCorrect : joined([fault.hint, toCorrect], '\n'),
  )
}

function contextIn(table: unknown, name: string, path: string): Context {
  const wrong = (reason: string, hint: Text) => configError(`${path}: ${reason}`, hint)
  if (typeof table !== 'object' || table === null || Array.isArray(table))
    throw wrong(`${name} must be a table`, sentence`write [${name}] on a line of its own, and its keys below`)
  for (const [key, value] of Object.entries(table)) {
    const kind = Object.hasOwn(contextKeys, key) ? contextKeys[key as keyof Context] : undefined
    if (kind === undefined) {
      const hint =
        didYouMean(key, Object.keys(contextKeys)) ?? sentence`available: ${Object.keys(contextKeys).join(', ')}`
      throw wrong(`[${name}] has an unknown key: ${key}`, hint)
    }
    if (isOfKind(value, kind)) continue
    const written = wayToWrite(value, kind)
    const toCorrect = sentence`to correct it: vearchctl context edit`
    const hint = written === null ? toCorrect : joined([written, toCorrect], '\n')
    throw wrong(`${key} in [${name}] must be ${kindWords[kind]}`, hint)
  }
  return table as Context
}

const kindWords: Readonly<Record<ContextKeyKind, string>> = {
  text: 'a string',
  list: 'a list of strings',
  switch: 'true or false',
}

/** A value that only has quotes or brackets too many or too few, as it should be; null for any other one. */
function wayToWrite(value: unknown, kind: ContextKeyKind): Text | null {
  if (kind === 'switch') return value === 'true' || value === 'false' ? sentence`write ${value} without quotes` : null
  if (kind === 'list')
    return typeof value === 'string' ? sentence`write ${JSON.stringify(value.split(/[\s,]+/))}` : null
  return typeof value === 'number' || typeof value === 'boolean'
    ? sentence`write ${JSON.stringify(String(value))}`
    : null
}

function isOfKind(value: unknown, kind: ContextKeyKind): boolean {
  if (kind === 'switch') return typeof value === 'boolean'
  if (kind === 'text') return typeof value === 'string'
  return Array.isArray(value) && value.every((item) => typeof item === 'string')
}
