/**
 * Starts this program again in the background. The child reports to its parent over a separate pipe: progress lines, then one final
 * message without a newline, which says that it is ready or why it failed.
 */

import {type ChildProcess, execFile, spawn} from 'node:child_process'
import {closeSync, openSync, writeSync} from 'node:fs'
import type {Readable} from 'node:stream'
import {promisify} from 'node:util'
import {childEnvironment} from './child-environment.js'

/** The variable that tells the new process the pipe's file descriptor. */
export const pipeVariable = 'VEARCHCTL_READY_FD'
const pipe = 3
/** Set in the environment of a detached process, and inherited by its children. */
const detachedVariable = 'VEARCHCTL_DETACHED'

export type OnProgress = (line: string) => void

export interface Detached {
  readonly pid: number
  /** The message; null if the process ended without one. */
  readonly word: Promise<string | null>
  /** Stops waiting for the message; the process continues. */
  leave(): void
}

/** Starts a process that continues after this one ends. Its output is appended to a file, by its path or descriptor, or discarded. */
export function startDetached(
  words: readonly string[],
  output: string | number | null = null,
  onProgress: OnProgress = () => {},
  defaults: NodeJS.ProcessEnv = {},
): Detached {
  const [, program = ''] = process.argv
  const file = typeof output === 'string' ? openSync(output, 'a', 0o600) : (output ?? 'ignore')
  const child = spawn(process.execPath, [program, ...words], {
    detached: true,
    stdio: ['ignore', file, file, 'pipe'],
    env: {...childEnvironment(defaults), ...childEnvironment(), [pipeVariable]: String(pipe), [detachedVariable]: '1'},
  })
  if (typeof output === 'string') closeSync(file as number)
  const line = child.stdio[pipe] as Readable
  const word = wordFrom(child, line, onProgress)
  const leave = () => {
    line.destroy()
    child.unref()
  }
  return {pid: child.pid ?? 0, word, leave}
}

/** Rejects if this program cannot be started again: its Node.js, its files or its packages are gone, or the installed version needs a newer Node.js. */
export async function requireStartable(): Promise<void> {
  // See `bin/run.cjs`. An earlier version ignores the variable, and prints its help.
  const env = {...childEnvironment(), VEARCHCTL_START_CHECK: '1'}
  await promisify(execFile)(process.execPath, [process.argv[1] ?? '', '--help'], {env, timeout: 60_000})
}

/** Whether this process was started in the background. */
export function isDetached(environment: NodeJS.ProcessEnv): boolean {
  return environment[detachedVariable] !== undefined
}

/** The message that the process sends over this pipe; null if it ends without one, or could not be started. */
export function wordFrom(child: ChildProcess, line: Readable, onProgress: OnProgress): Promise<string | null> {
  return new Promise((resolve) => {
    let text = ''
    line.setEncoding('utf8').on('data', (piece: string) => {
      const lines = (text + piece).split('\n')
      text = lines.pop() ?? ''
      for (const progress of lines) onProgress(progress)
    })
    line.on('close', () => resolve(text === '' ? null : text))
    line.on('error', () => {})
    child.on('error', () => resolve(null))
  })
}

/**
 * Sends the message to the process that started this one with `startDetached`, at most once. Nothing happens if that
 * process has ended.
 */
export function tellStarter(environment: NodeJS.ProcessEnv, word: string): void {
  withPipe(environment, (fd) => {
    writeSync(fd, word)
    closeSync(fd)
  })
  delete environment[pipeVariable]
}

/** Nothing happens after `tellStarter`. */
export function tellProgress(environment: NodeJS.ProcessEnv, lines: string): void {
  withPipe(environment, (fd) => writeSync(fd, `${lines}\n`))
}

function withPipe(environment: NodeJS.ProcessEnv, use: (fd: number) => void): void {
  const fd = Number(environment[pipeVariable])
  try {
    if (fd > 0) use(fd)
  } catch {
    // the other process no longer reads the pipe
  }
}
