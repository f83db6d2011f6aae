/**
 * Completion candidates for the next word. Pure: commands and flags come from the manifest, values from `ValuesOf`, so the REPL
 * and the shells complete alike.
 *
 * A flag or an argument completes to its options, or to values of the kind that its name implies (`value-kinds.ts`).
 */
import type {ManifestCommand, ManifestFlag, ManifestParameter} from '../manifest.js'
import {topicNamed} from '../topic-name.js'
import {type ValueKind, valueKind} from './value-kinds.js'

export interface Candidate {
  readonly value: string
  readonly description: string
}

/** More candidates do not help on a screen, and describing them all would take longer than a keypress may. */
export const candidatesMax = 500

/** Values of a kind that match the typed text. `among` are the words before it on the line. */
export type ValuesOf = (kind: ValueKind, typed: string, among: readonly string[]) => Iterable<Candidate>

export interface Completable {
  readonly commands: readonly ManifestCommand[]
  readonly topics: ReadonlyMap<string, string>
  readonly values: ValuesOf
}

/** `words` are the words before the `typed` one. */
export function completeWords(words: readonly string[], typed: string, completable: Completable): Candidate[] {
  const visible = completable.commands.filter(({hidden}) => hidden !== true)
  const globals = withGlobalFlags(visible)
  const [first = '', ...more] = hoisted(words, Object.values(globals.flags))
  const ids = visible.map(({id}) => id)
  const line = [topicNamed(first, ids), ...more].filter((word) => word !== '')
  const command = longestCommand(line, visible) ?? globals
  const flagsFrom = line.findIndex((word) => word.startsWith('-'))
  const leading = flagsFrom < 0 ? line : line.slice(0, flagsFrom)
  const isValue = flagAwaiting(line.at(-1), Object.values(command.flags)) !== undefined
  const deeper = isValue ? [] : nextWords(leading, visible, completable.topics)
  return matching([...deeper, ...parameterCandidates(command, line, typed, completable)], typed)
}

/** Stands for the command while none is named: it has no arguments, and only the flags that every command has. */
function withGlobalFlags(commands: readonly ManifestCommand[]): ManifestCommand {
  const ofAll = Object.entries(commands[0]?.flags ?? {}).filter(
    ([name, {helpGroup}]) => helpGroup !== undefined && commands.every(({flags}) => name in flags),
  )
  return {id: '', flags: Object.fromEntries(ofAll), args: {}}
}

/** Moves flags from before the command to behind its words, but keeps them before the word that is being typed. */
function hoisted(words: readonly string[], flags: readonly ManifestFlag[]): string[] {
  let at = 0
  while (words[at]?.startsWith('-')) at += flagAwaiting(words[at], flags) === undefined ? 1 : 2
  const rest = words.slice(at)
  const end = rest.findIndex((word) => word.startsWith('-'))
  return rest.toSpliced(end < 0 ? rest.length : end, 0, ...words.slice(0, at))
}

/** Candidates that start with the typed text; if there are none, those that contain its letters in this order. */
export function matching(candidates: readonly Candidate[], typed: string): Candidate[] {
  const beginning = candidates.filter(({value}) => value.startsWith(typed))
  if (beginning.length > 0 || typed.length < 2 || typed.startsWith('-')) return beginning
  return candidates.filter(({value}) => hasSubsequence(value.toLowerCase(), typed.toLowerCase()))
}

export function hasSubsequence(value: string, letters: string): boolean {
  let at = 0
  for (const letter of letters) {
    at = value.indexOf(letter, at) + 1
    if (at === 0) return false
  }
  return true
}

function longestCommand(line: readonly string[], commands: readonly ManifestCommand[]): ManifestCommand | null {
  for (let length = line.length; length > 0; length--) {
    const id = line.slice(0, length).join(':')
    const found = commands.find((each) => each.id === id)
    if (found !== undefined) return found
  }
  return null
}

function nextWords(
  line: readonly string[],
  commands: readonly ManifestCommand[],
  topics: ReadonlyMap<string, string>,
): Candidate[] {
  const prefix = line.map((word) => `${word}:`).join('')
  const found = new Map<string, string>()
  for (const {id, summary = ''} of commands) {
    if (!id.startsWith(prefix)) continue
    const [word = '', ...deeper] = id.slice(prefix.length).split(':')
    if (!found.has(word)) found.set(word, deeper.length === 0 ? summary : (topics.get([...line, word].join(' ')) ?? ''))
  }
  return [...found].map(([value, description]) => ({value, description})).sort((a, b) => (a.value < b.value ? -1 : 1))
}

function parameterCandidates(
  command: ManifestCommand,
  line: readonly string[],
  typed: string,
  {values}: Completable,
): Iterable<Candidate> {
  const given = command.id === '' ? line : line.slice(command.id.split(':').length)
  const flags = Object.values(command.flags)
  // The words on the line that do not belong to a flag.
  const words = given.filter((word, at) => !word.startsWith('-') && flagAwaiting(given[at - 1], flags) === undefined)
  const valuesOf = (parameter: ManifestParameter, isFlag: boolean, text: string): Iterable<Candidate> => {
    if (parameter.options !== undefined) return parameter.options.map((value) => ({value, description: ''}))
    const kind = valueKind({command: command.id, name: parameter.name, isFlag})
    return kind === null ? [] : values(kind, text, words)
  }
  const [, name, value = ''] = /^--([\w-]+)=(.*)$/s.exec(typed) ?? []
  if (name !== undefined) {
    const flag = flags.find((each) => each.name === name)
    const found = flag === undefined ? [] : valuesOf(flag, true, value)
    return matching([...found], value).map((each) => ({...each, value: `--${name}=${each.value}`}))
  }
  const flag = flagAwaiting(given.at(-1), flags)
  if (flag !== undefined) return valuesOf(flag, true, typed)
  if (typed.startsWith('-')) return flagCandidates(flags, given)
  const args = Object.values(command.args)
  const argument = args[words.length] ?? (args.at(-1)?.multiple ? args.at(-1) : undefined)
  return argument === undefined ? [] : valuesOf(argument, false, typed)
}

function flagCandidates(flags: readonly ManifestFlag[], given: readonly string[]): Candidate[] {
  const isGiven = (flag: ManifestFlag) => given.some((word) => isName(flag, word) || word.startsWith(`--${flag.name}=`))
  return flags
    .filter((flag) => flag.hidden !== true && (flag.multiple === true || !isGiven(flag)))
    .map(({name, description = ''}) => ({value: `--${name}`, description}))
    .sort((a, b) => (a.value < b.value ? -1 : 1))
}

function flagAwaiting(word: string | undefined, flags: readonly ManifestFlag[]): ManifestFlag | undefined {
  return flags.find((flag) => flag.type === 'option' && word !== undefined && isName(flag, word))
}

function isName({name, char}: ManifestFlag, word: string): boolean {
  return word === `--${name}` || (char !== undefined && word === `-${char}`)
}
