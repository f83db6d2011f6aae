/**
 * Starts copies of this program as worker processes, and hands them connections that this process has accepted. (`node:cluster`
 * does the same, but if a worker has just crashed, its client waits for ever.)
 *
 * A worker exits when its parent does. It does not receive signals from the terminal.
 */

import {fork} from 'node:child_process'
import {readFile} from 'node:fs/promises'
import {createServer, type Socket} from 'node:net'
import type {Readable} from 'node:stream'
import {listenAt} from '../net/network.js'
import {childEnvironment} from './child-environment.js'
import {pipeVariable, tellProgress, wordFrom} from './detached.js'
import {environmentOf} from './process-info.js'

/** The variable that tells a process its number, counted from 0. */
const variable = 'VEARCHCTL_PROCESS'
/** The file descriptor of the pipe for the message of `tellStarter`. */
const pipe = 4

/** A connection that may have been accepted by one process and be served by another. */
export type AcceptedConnection = Socket

export interface WorkerProcess {
  readonly pid: number
  /** What it sent with `tellStarter`; null if it ended without a message. */
  readonly word: Promise<string | null>
  /** Its exit code, or the name of the signal that ended it. */
  readonly ended: Promise<number | string>
  /** The connection must come from `acceptConnections`. */
  give(connection: Socket): void
  signal(name: 'SIGTERM' | 'SIGKILL'): void
}

/** `onReturned` is called with each connection that the process did not get before it ended. */
export function startWorker(
  words: readonly string[],
  number: number,
  onReturned: (connection: Socket) => void,
): WorkerProcess {
  const child = fork(process.argv[1] ?? '', words, {
    detached: true,
    stdio: ['ignore', 'ignore', 'inherit', 'ipc', 'pipe'],
    env: {...childEnvironment(), [variable]: String(number), [pipeVariable]: String(pipe)},
  })
  const given = new Map<number, Socket>()
  let lastId = 0
  child.on('message', (id: number) => {
    // Closes only this process's descriptor; the worker keeps the connection open.
    given.get(id)?.destroy()
    given.delete(id)
  })
  const ended = new Promise<number | string>((resolve) =>
    child.on('exit', (code, signal) => resolve(signal ?? code ?? 0)),
  )
  void ended.then(() => {
    for (const connection of given.values()) onReturned(connection)
  })
  return {
    pid: child.pid ?? 0,
    word: wordFrom(child, child.stdio[pipe] as Readable, (line) => tellProgress(process.env, line)),
    ended,
    give: (connection) => {
      given.set(++lastId, connection)
      // A failure means that the worker has exited, which the `exit` event reports.
      child.send(lastId, connection, {keepOpen: true}, () => {})
      // Node drops a message with a socket if the worker has no free descriptor. The id alone always arrives, and the worker's
      // acknowledgement lets this process close its descriptor.
      child.send(lastId, () => {})
    },
    signal: (name) => void child.kill(name),
  }
}

/** The number of this process, if `startWorker` started it; otherwise null. */
export function workerNumber(environment: NodeJS.ProcessEnv): number | null {
  const number = environment[variable]
  return number === undefined ? null : Number(number)
}

/** The ids of the workers that a process has started. Empty unless this is Linux and this user may inspect them. */
export async function workersOf(pid: number): Promise<readonly number[]> {
  const text = await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8').catch(() => '')
  const children = text.match(/\d+/g)?.map(Number) ?? []
  const environments = await Promise.all(children.map(environmentOf))
  return children.filter((_, at) => environments[at]?.[variable] !== undefined)
}

/** Accepts connections until `close` is called. Throws PORT_TAKEN. */
export async function acceptConnections(
  address: {readonly host: string; readonly port: number},
  take: (connection: Socket) => void,
): Promise<{close(): void}> {
  const server = createServer({pauseOnConnect: true}, take)
  await listenAt(server, address)
  return server
}

/** Calls `accept` with each connection that this process gets. */
export function takeConnections(accept: (connection: Socket) => void): void {
  process.on('message', (id, connection) => {
    process.send?.(id)
    // The socket is absent in the second message of `give`, or if the client has closed the connection meanwhile.
    if (connection !== undefined) accept(connection as Socket)
  })
}

export function endWithStarter(): void {
  process.once('disconnect', () => process.exit())
}
