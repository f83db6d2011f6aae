/**
 * `explain`: describes a configuration key, a column or state of a command's output, or a doctor check, by its name
 * alone. No cluster is needed.
 */

import type {ConfigKey} from '../../config/key.js'
import {didYouMean} from '../../config/nearest.js'
import {deadAnywhere, deadKeys, type SectionName, schema} from '../../config/schema.js'
import {sentence} from '../../entity/sentence.js'
import {notFound} from '../../errors/coded-error.js'
import {catalogue as checks} from '../diagnosis/diagnose.js'
import {type Catalogue, type Message, messageText, texts} from '../messages/message.js'
import {fieldMeanings} from './field-meanings.js'

const say = texts({
  'key.expects': 'must be {expects}',
  'key.needed': 'required',
  'key.empty': 'default: empty',
  'key.fallback': 'default: {value}',
  'key.readers': 'used by {roles}',
  'key.dead': 'no effect',
})

export interface Explanation {
  /** For example `ps.raft_retain_logs`, `lag` or `VC104`. */
  readonly word: string
  readonly of: 'configuration' | 'answer' | 'check'
  readonly means: string
  /**
   * For a configuration key: the accepted values, the default and the roles that read it. For a check: its severity.
   */
  readonly more: string | null
  /** The command that shows the value, if there is one. */
  readonly next: string | null
}

/** Returns the explanations of a word, or of every word if `word` is null. Errors: NOT_FOUND. */
export function explain(word: string | null, catalogue: Catalogue): Explanation[] {
  const all = [...explanations(catalogue)]
  if (word === null) return all
  const wanted = normal(word)
  const found = all.filter((one) => normal(one.word) === wanted || normal(lastPart(one.word)) === wanted)
  if (found.length > 0) return found
  const names = all.flatMap(({word: one}) => [one, lastPart(one)])
  throw notFound(
    sentence`unknown word: ${word}`,
    didYouMean(word, names) ?? sentence`to list all words: vearchctl explain`,
  )
}

function* explanations(catalogue: Catalogue): Iterable<Explanation> {
  const note = (text: string) => catalogue[text] ?? text
  const joined = (...messages: Message[]) => messages.map((message) => messageText(message, catalogue)).join('; ')
  for (const section of Object.keys(schema) as SectionName[]) {
    for (const [name, key] of Object.entries(schema[section]) as [string, ConfigKey<unknown>][]) {
      const word = `${section}.${name}`
      const expects = say('key.expects', {expects: note(key.expects)})
      const more = joined(expects, fallback(key), say('key.readers', {roles: key.usedBy}))
      yield {word, of: 'configuration', means: note(key.note), more, next: `vearchctl config show ${word}`}
    }
  }
  const deadInSections = Object.entries(deadKeys).flatMap(([section, keys]) =>
    Object.entries(keys).map(([name, why]) => [`${section}.${name}`, why] as const),
  )
  for (const [word, why] of [...deadInSections, ...Object.entries(deadAnywhere)])
    yield {word, of: 'configuration', means: note(why), more: joined(say('key.dead')), next: null}
  for (const [word, meaning] of Object.entries(fieldMeanings))
    yield {word, of: 'answer', means: note(meaning), more: null, next: null}
  for (const {code, title, severity} of checks)
    yield {word: code, of: 'check', means: joined(title), more: severity, next: `vearchctl doctor explain ${code}`}
}

function fallback({fallback: value, isSecret}: ConfigKey<unknown>): Message {
  if (value === undefined) return say('key.needed')
  if (isSecret || value === '') return say('key.empty')
  return say('key.fallback', {value: JSON.stringify(value)})
}

/** Treats `-` and `_` as equal, and ignores case because column headers are in capitals. */
function normal(word: string): string {
  return word.toLowerCase().replaceAll('-', '_')
}

function lastPart(word: string): string {
  return word.slice(word.lastIndexOf('.') + 1)
}
