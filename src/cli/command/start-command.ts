/** The command line that starts a node again from anywhere on its machine, for the advice of other commands. */
import {resolve} from 'node:path'
import {shellWord} from '../../entity/shell-word.js'
import type {StartedWith} from '../../env/process/own-process.js'

/** Flags of `node start` that make it another node, with their values. */
const valued = new Set(
  `master name api-port ps processes data-dir rpc-port raft-heartbeat-port raft-replicate-port resource zone rack port
  pid-file`.split(/\s+/),
)
const switches = new Set(['private', 'no-private'])
const paths = new Set(['data-dir', 'pid-file'])

/**
 * `words` are the command line after `node start`; `conf` is its configuration file, wherever that was named. A process in the
 * background does not have `--detach` among its words. `processes` is the value of `--processes`, whose word may be `auto`.
 */
export function startCommandOf(
  words: readonly string[],
  {roles, conf, isDetached}: Readonly<{roles: readonly string[]; conf: string | null; isDetached: boolean}>,
  processes = 1,
): StartedWith {
  const kept = ['node', 'start', ...roles]
  const file = conf === null ? null : resolve(conf)
  if (file !== null) kept.push('--conf', file)
  for (const [at, word] of words.entries()) {
    const [, name = '', given] = /^--([\w-]+)(?:=(.*))?$/s.exec(word) ?? []
    if (switches.has(name)) kept.push(word)
    if (!valued.has(name)) continue
    const value = name === 'processes' ? String(processes) : (given ?? words[at + 1] ?? '')
    kept.push(`--${name}`, paths.has(name) ? resolve(value) : value)
  }
  if (isDetached) kept.push('--detach')
  return {command: kept.map(shellWord).join(' '), ...(file === null ? {} : {conf: file})}
}

/** The command line without some of its flags, for the process that does the rest. */
export function withoutFlags(
  words: readonly string[],
  {switches, valued}: {readonly switches: readonly string[]; readonly valued: readonly string[]},
): string[] {
  return words.filter((word, at) => {
    const before = words[at - 1]
    const isValue = before?.startsWith('--') === true && valued.includes(before.slice(2))
    const name = word.startsWith('--') ? word.slice(2).replace(/=.*$/s, '') : ''
    return !isValue && !switches.includes(name) && !valued.includes(name)
  })
}
