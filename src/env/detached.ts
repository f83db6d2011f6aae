/**
 * Starts this program again in the background. The new process sends one message to the one that started it, over a
 * separate pipe: that it is ready, or why it failed.
 */
import {type ChildProcess, spawn} from 'node:child_process'
import {closeSync, openSync, writeSync} from 'node:fs'
import type {Readable} from 'node:stream'

/** The variable that tells the new process the pipe's file descriptor. */
export const pipeVariable = 'VEARCHCTL_READY_FD'
const pipe = 3
/** Set in the environment of such a process, and of those that it starts. */
const detachedVariable = 'VEARCHCTL_DETACHED'

export interface Detached {
  readonly pid: number
  /** The message; null if the process ended without one. */
  readonly word: Promise<string | null>
  /** Stops waiting for the message; the process continues. */
  leave(): void
}

/** Starts a process that continues after this one ends. Its output is appended to the file `output`, or discarded. */
export function startDetached(words: readonly string[], output: string | null = null): Detached {
  const [, program = ''] = process.argv
  const file = output === null ? 'ignore' : openSync(output, 'a', 0o600)
  const child = spawn(process.execPath, [program, ...words], {
    detached: true,
    stdio: ['ignore', file, file, 'pipe'],
    env: {...process.env, [pipeVariable]: String(pipe), [detachedVariable]: '1'},
  })
  if (file !== 'ignore') closeSync(file)
  const line = child.stdio[pipe] as Readable
  const word = wordFrom(child, line)
  const leave = () => {
    line.destroy()
    child.unref()
  }
  return {pid: child.pid ?? 0, word, leave}
}

/** Whether this process was started in the background. */
export function isDetached(environment: NodeJS.ProcessEnv): boolean {
  return environment[detachedVariable] !== undefined
}

/** The message that the process sends over this pipe; null if it ends without one, or could not be started. */
export function wordFrom(child: ChildProcess, line: Readable): Promise<string | null> {
  return new Promise((resolve) => {
    let text = ''
    line.setEncoding('utf8').on('data', (piece: string) => {
      text += piece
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
  const fd = Number(environment[pipeVariable])
  delete environment[pipeVariable]
  if (!(fd > 0)) return
  try {
    writeSync(fd, word)
    closeSync(fd)
  } catch {
    // the other process no longer reads the pipe
  }
}
