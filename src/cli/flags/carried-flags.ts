/**
 * Flags given to `repl` or `run` apply to each line as if they were typed there. A flag on the line itself has precedence. If a
 * line selects a cluster, no target flag is carried over, so that two clusters are never mixed.
 */
import {isObject} from '../../entity/json.js'
import {globalFlags} from './global-flags.js'

/** The typed flags by name, each as words of a command line. */
export type CarriedFlags = ReadonlyMap<string, readonly string[]>

const clusterSelectors = ['context', 'conf', 'etcd', 'master', 'snapshot']
const formats = ['output', 'json', 'quiet']

/** Target flags to which a command gives another meaning, by command id. */
export const redefinedFlags: Readonly<Record<string, string>> = {
  'backup:restore': 'at',
  'node:start': 'master',
  'partitions:locate': 'key',
}

export function carriedFlags(globals: Readonly<Record<string, unknown>>, typed: ReadonlySet<string>): CarriedFlags {
  const names = [...typed].filter((name) => Object.hasOwn(globalFlags, name))
  return new Map(names.map((name) => [name, wordsOf(name, globals[name])]))
}

function wordsOf(name: string, value: unknown): string[] {
  if (typeof value === 'boolean') return value ? [`--${name}`] : []
  if (name === 'output' && isObject(value)) return [`--${name}=${value.format}${value.path && `=${value.path}`}`]
  if (name === 'force' && Array.isArray(value)) return value.map((guard) => `--${name}=${guard}`)
  const isDuration = name.endsWith('timeout') || name === 'watch'
  return [`--${name}=${Array.isArray(value) ? value.join(',') : `${value}${isDuration ? 'ms' : ''}`}`]
}

/** `command` is the id of the command in `words`. */
export function withCarried(words: readonly string[], carried: CarriedFlags, command = ''): string[] {
  const end = words.indexOf('--')
  const own = new Set(words.slice(0, end < 0 ? words.length : end).flatMap(namesIn))
  const redefined = redefinedFlags[command]
  const hasAny = (names: readonly string[]) => names.some((name) => name !== redefined && own.has(name))
  const isReplaced = (name: string) =>
    own.has(name) ||
    name === redefined ||
    (isOfTarget(name) && hasAny(clusterSelectors)) ||
    (formats.includes(name) && hasAny(formats))
  return [...[...carried].flatMap(([name, flag]) => (isReplaced(name) ? [] : flag)), ...words]
}

export function isOfTarget(name: string): boolean {
  return Object.entries(globalFlags).some(([each, {helpGroup}]) => each === name && helpGroup === 'TARGET')
}

/** The flags that a word sets: none for the name of a command or a value, several for `-yq`. */
function namesIn(word: string): string[] {
  if (word.startsWith('--')) return [word.slice(2).replace(/=.*$/s, '')]
  const [name, flag] =
    Object.entries(globalFlags).find(([, each]) => 'char' in each && word.startsWith(`-${each.char}`)) ?? []
  if (name === undefined) return []
  return flag?.type === 'boolean' ? [name, ...namesIn(`-${word.slice(2)}`)] : [name]
}
