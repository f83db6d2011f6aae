/**
 * Derives the kind of a value from the name of its flag or argument, so that new commands complete without extra code. An
 * argument `id` or `name` is of the kind that a word of its command names: `node show`, `why partition`.
 */

/** Kinds that a word of a command can name. */
const topicKinds = ['node', 'partition', 'db', 'space', 'alias', 'user', 'role', 'context'] as const
/** Kinds that the name of an argument can name. */
const argumentKinds = ['node', 'partition', 'db', 'space', 'alias', 'user', 'key', 'context', 'plan', 'file'] as const

export type ValueKind = (typeof topicKinds)[number] | (typeof argumentKinds)[number] | 'replica' | 'field'

const flagNames: readonly (readonly [ValueKind, readonly string[]])[] = [
  ['node', ['node', 'to', 'target']],
  // only nodes that have a replica to remove
  ['replica', ['from']],
  ['partition', ['partition']],
  ['db', ['db']],
  ['space', ['space', 'into']],
  ['field', ['field', 'fields']],
  ['context', ['context']],
  ['role', ['role']],
  ['plan', ['since-plan']],
  ['file', ['conf', 'snapshot', 'cacert', 'cert', 'key', 'encrypt-to']],
  ['file', ['password-file', 'etcd-password-file', 'passphrase-file', 'vector-file', 'pid-file', 'log-file']],
]

/** `command` is an id such as `node:show`. */
export function valueKind({command, name, isFlag}: {command: string; name: string; isFlag: boolean}): ValueKind | null {
  // elsewhere, a filter is about the rows of the output
  if (isFlag && name === 'filter') return command.startsWith('documents:') ? 'field' : null
  if (isFlag) return flagNames.find(([, names]) => names.includes(name))?.[0] ?? null
  if (name === 'prefix') return 'key'
  if (!/^(?:ids?|names?)$/.test(name)) return argumentKinds.find((kind) => kind === name) ?? null
  const words = command.split(':').map((word) => (word === 'partitions' ? 'partition' : word))
  return words.flatMap((word) => topicKinds.filter((kind) => kind === word))[0] ?? null
}
