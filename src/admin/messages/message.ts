/**
 * A message for people, as an id and its parameters. Both are the same in every language, so programs can rely on them, and messages
 * can be stored. The English text stands in the module that makes the message:
 *
 *     const say = texts({'state.lag': 'node {node} is {lag} log {lag|entry|entries} behind'})
 *     … say('state.lag', {node: 3, lag: 12})
 *
 * Translations are in `src/chinese`. How a text is written (the compiler checks that a message has
 * exactly the parameters that its text names):
 *
 * - `node {node} is down` names a parameter. A list is shown with commas, a missing value as a dash.
 * - `{count|partition|partitions}` is a word that depends on a number, or on the length of a list.
 * - `3 replicas[ on {nodes}]`: the part in brackets is left out if one of its parameters is missing or an empty list.
 *   Brackets without a parameter, as in `[tls]`, are text.
 * - A message with the parameter `state` may have a text of its own for one state: `health.node.failed` for `health.node`.
 */
export type Plain = string | number | bigint | boolean | null | readonly (string | number)[]

type ParametersIn<Text extends string> = Text extends `${string}{${infer Place}}${infer Rest}`
  ? NameIn<Place> | ParametersIn<Rest>
  : never
type NameIn<Place extends string> = Place extends `${infer Name}|${string}` ? Name : Place
type ParametersOf<Text extends string> = Readonly<Record<ParametersIn<Text>, Plain>>

export interface Message {
  readonly id: string
  readonly parameters: Readonly<Record<string, Plain>>
}

/** The texts of one language, by their English text. A text without an entry is shown in English. */
export type Catalogue = Readonly<Record<string, string>>

/** The English texts of all loaded modules. They are kept here because a stored message has only its id. */
const english = new Map<string, string>()

/** Makes messages with these texts. */
export type MessageMaker<Texts extends Catalogue> = <Id extends keyof Texts & string>(
  id: Id,
  ...parameters: keyof ParametersOf<Texts[Id]> extends never ? [] : [ParametersOf<Texts[Id]>]
) => Message

export function texts<const Texts extends Catalogue>(own: Texts): MessageMaker<Texts> {
  for (const [id, text] of Object.entries(own)) english.set(id, text)
  return (id, ...[parameters]) => ({id, parameters: parameters ?? {}})
}

/** The English texts of all messages whose modules are loaded, by id. */
export const messageTemplates: ReadonlyMap<string, string> = english

export function messageText({id, parameters}: Message, catalogue: Catalogue = {}): string {
  const own = english.get(`${id}.${parameters.state}`) ?? english.get(id) ?? id
  const text = catalogue[own] ?? own
  const parameter = (name: string) => parameters[name] ?? null
  const complete = text.replaceAll(optional, (_, part: string) =>
    [...part.matchAll(place)].some(([, name = '']) => isNothing(parameter(name))) ? '' : part,
  )
  return complete.replaceAll(place, (_, name: string, one?: string, many?: string) => {
    const value = parameter(name)
    if (one === undefined || many === undefined) return plainText(value)
    return String(Array.isArray(value) ? value.length : value) === '1' ? one : many
  })
}

const optional = /\[([^\]{]*\{[^\]]*)\]/g
const place = /\{(\w+)(?:\|([^|}]*)\|([^|}]*))?\}/g

function isNothing(value: Plain): boolean {
  return value === null || value === '' || (Array.isArray(value) && value.length === 0)
}

export function plainText(value: Plain): string {
  if (value === null) return '–'
  return Array.isArray(value) ? (value.length === 0 ? '–' : value.join(', ')) : String(value)
}

/** Returns a share between 0 and 1 as messages show it. */
export function percent(share: number): string {
  return `${Math.round(share * 100)}%`
}

/** A time that has passed, in the largest unit of which it has two: `12 s`, `5 min`, `36 h`, `9 d`. */
export function elapsedText(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1_000))
  if (seconds < 120) return `${seconds} s`
  if (seconds < 7_200) return `${Math.round(seconds / 60)} min`
  return seconds < 172_800 ? `${Math.round(seconds / 3_600)} h` : `${Math.round(seconds / 86_400)} d`
}

/** `1 partition`, `2 partitions`: for texts that exist in English only. */
export function counted(count: number | string, one: string, many = `${one}s`): string {
  return `${count} ${Number(count) === 1 ? one : many}`
}

export interface Examples<Item> {
  readonly examples: readonly Item[]
  /** Null if none is left out. */
  readonly more: number | null
}

/** The parameters for a text that ends with `{examples}[ and {more} more]`, so that no cut list looks complete. */
export function firstExamples<Item>(items: readonly Item[], max: number): Examples<Item> {
  return {examples: items.slice(0, max), more: items.length > max ? items.length - max : null}
}
