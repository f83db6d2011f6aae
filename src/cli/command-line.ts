/** Parses the words of a command line before any command is loaded. Pure. */
import {distance} from '../config/nearest.js'
import {globalFlags, globalSwitches, watchDefault} from './flags/global-flags.js'
import {topicNamed} from './topic-name.js'

export type Meaning =
  | {readonly type: 'command'; readonly id: string; readonly argv: readonly string[]}
  | {readonly type: 'help'; readonly id: string | null}
  | {readonly type: 'unknown'; readonly words: string; readonly nearest: string | null}

export interface KnownCommands {
  /** Ids such as `partitions:list`, including aliases. */
  readonly commands: ReadonlySet<string>
  /** Ids that may be suggested for a mistyped command, without aliases. */
  readonly suggestions: readonly string[]
}

/** `help flags` shows the flags that every command has. */
export const globalFlagsPage = 'flags'

export function understand(argv: readonly string[], known: KnownCommands): Meaning {
  const options = beforeDashes(argv).map(withDefaultValue)
  const [typed = '', ...rest] = hoistGlobals([...options, ...argv.slice(options.length)])
  const first = topicNamed(typed, known.suggestions)
  const words = [first, ...rest]
  const asked = leadingWords(words)
  const wantsHelp = beforeDashes(words).some((word) => word === '--help' || word === '-h')
  if (asked.length === 0) return {type: 'help', id: null}
  if (first === 'help' && asked[1] === globalFlagsPage) return {type: 'help', id: globalFlagsPage}
  if (first === 'help' && !known.commands.has(asked.slice(0, 2).join(':'))) {
    return understand([...rest, '--help'], known)
  }
  for (let length = asked.length; length > 0; length--) {
    const id = asked.slice(0, length).join(':')
    if (!known.commands.has(id)) continue
    return wantsHelp ? {type: 'help', id} : {type: 'command', id, argv: words.slice(length)}
  }
  const topic = asked.join(':')
  if (known.suggestions.some((id) => id.startsWith(`${topic}:`))) return {type: 'help', id: topic}
  return {type: 'unknown', words: asked.join(' '), nearest: nearestCommand(asked, known.suggestions)}
}

/** Moves global flags from before the command to behind it: `--json partitions list` becomes `partitions list --json`. */
export function hoistGlobals(argv: readonly string[]): string[] {
  let at = 0
  for (let word = argv[0]; word?.startsWith('-') && word !== '--'; word = argv[at]) {
    const takesValue = !word.includes('=') && !globalSwitches.has(longName(word))
    at += takesValue ? 2 : 1
  }
  const rest = argv.slice(at)
  return rest.toSpliced(beforeDashes(rest).length, 0, ...argv.slice(0, at))
}

/** Adds the default value of `--watch`: the command line library does not support flags with an optional value. */
function withDefaultValue(word: string, at: number, words: readonly string[]): string {
  const hasValue = /^[\d.]+(?:ms|[smhd])$/.test(words[at + 1] ?? '')
  return (word === '--watch' || word === '-w') && !hasValue ? `--watch=${watchDefault}` : word
}

function longName(word: string): string {
  if (word.startsWith('--')) return word.slice(2)
  const named = Object.entries(globalFlags).find(([, flag]) => 'char' in flag && flag.char === word.slice(1))
  return word === '-h' ? 'help' : (named?.[0] ?? '')
}

function leadingWords(argv: readonly string[]): string[] {
  const end = argv.findIndex((word) => word.startsWith('-'))
  return argv.slice(0, end < 0 ? argv.length : end).filter((word) => word !== '')
}

/** The words before `--`, which ends the flags. */
function beforeDashes(argv: readonly string[]): readonly string[] {
  return argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv
}

/** Compares only as many words as the command has, so that a wrong argument does not matter. */
function nearestCommand(words: readonly string[], suggestions: readonly string[]): string | null {
  const ranked = suggestions
    .map((id) => {
      const name = id.replaceAll(':', ' ')
      const asked = words.slice(0, name.split(' ').length).join(' ')
      return {name, off: distance(asked, name) / name.length}
    })
    .sort((a, b) => a.off - b.off)
  const [best] = ranked
  return best !== undefined && best.off <= 0.4 ? best.name : null
}
