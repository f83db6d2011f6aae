/**
 * Starts a node as several processes, so that it uses several cores: one JavaScript thread answers all requests of a process.
 * Each has a partition server and a router of its own. This process accepts the connections for the routers, and the others take
 * turns to get them.
 *
 * A process that crashes is started again, while the others continue. One that an operator stops stays stopped.
 */

import type {Env} from '../../../env/env.js'
import {askToStop} from '../../../env/process/directory-lock.js'
import {
  type AcceptedConnection,
  acceptConnections,
  startWorker,
  type WorkerProcess,
} from '../../../env/process/worker-process.js'
import {toCodedError} from '../../../errors/coded-error.js'
import {listenHost} from '../../../node/listen-host.js'
import {readyIn} from './start-detached.js'
import {effectiveConfig, type ReadyNode, type StartedNode, type StartHooks, type StartRequest} from './start-node.js'

const restartMs = {first: 1_000, max: 30_000}

export interface ProcessesRequest {
  /** What a single process would be asked to start. */
  readonly node: StartRequest
  /** The words of the command line that starts one of the processes. */
  readonly words: readonly string[]
  readonly count: number
}

/** A process that has ended and is started again after a pause. */
export interface RestartedProcess {
  /** Counted from 0. */
  readonly number: number
  /** Its exit code, the signal that ended it, or the error of its last start. */
  readonly end: string
  readonly pauseMs: number
}

export interface ProcessHooks extends Pick<StartHooks, 'onFinding'> {
  onRestart(process: RestartedProcess): void
}

/** Errors: CONFIG_ERROR, PORT_TAKEN, and those of a process that cannot start. None runs afterwards. */
export async function startProcesses(
  env: Env,
  {node, words, count}: ProcessesRequest,
  hooks: ProcessHooks,
): Promise<StartedNode> {
  const startedAtMs = env.clock.nowMs()
  const {config} = await effectiveConfig(env, node, hooks)
  const processes = new Processes(env, words, hooks)
  try {
    // The first one may have the metadata, which the others need.
    const first = await processes.start(0)
    const others = await Promise.all(Array.from({length: count - 1}, (_, at) => processes.start(at + 1)))
    if (node.roles.includes('router')) await processes.listen({host: listenHost(config), port: config.router.port})
    const addresses = [...new Set([first, ...others].flatMap((ready) => ready.addresses))]
    const warnings = [first, ...others].flatMap((ready) => ready.warnings ?? [])
    const startMs = Math.round(env.clock.nowMs() - startedAtMs)
    return {
      ready: {pid: process.pid, roles: node.roles, addresses, logFile: first.logFile, startMs, warnings},
      failed: new Promise(() => {}),
      stop: () => processes.stop(),
    }
  } catch (thrown) {
    await processes.stop()
    throw thrown
  }
}

class Processes {
  /** By number, from their start to their end. */
  readonly #all = new Map<number, WorkerProcess>()
  /** The numbers of those that can get connections. */
  readonly #ready = new Set<number>()
  #lastTurn = -1
  #accepting: {close(): void} | null = null
  readonly #stopping = new AbortController()

  constructor(
    private readonly env: Env,
    private readonly words: readonly string[],
    private readonly hooks: ProcessHooks,
  ) {}

  async start(number: number): Promise<ReadyNode> {
    const worker = startWorker(this.words, number, (connection) => {
      this.#ready.delete(number)
      this.#pass(connection)
    })
    this.#all.set(number, worker)
    const ended = worker.ended.then((end) => {
      this.#ready.delete(number)
      this.#all.delete(number)
      return end
    })
    try {
      const ready = readyIn(await worker.word, worker.pid, null) as ReadyNode
      this.#ready.add(number)
      void ended.then((end) => this.#replace(number, end))
      return ready
    } catch (thrown) {
      await ended
      throw thrown
    }
  }

  /** Throws PORT_TAKEN. */
  async listen(address: {readonly host: string; readonly port: number}): Promise<void> {
    this.#accepting = await acceptConnections(address, (connection) => this.#pass(connection))
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    this.#accepting?.close()
    const workers = [...this.#all.values()]
    for (const worker of workers) worker.signal('SIGTERM')
    // If this process gives up waiting, a worker that hangs would keep its ports.
    process.once('exit', () => {
      for (const worker of workers) worker.signal('SIGKILL')
    })
    await Promise.all(workers.map(({ended}) => ended))
  }

  #pass(connection: AcceptedConnection): void {
    const numbers = [...this.#ready].sort((a, b) => a - b)
    this.#lastTurn = numbers.find((number) => number > this.#lastTurn) ?? numbers[0] ?? -1
    const worker = this.#all.get(this.#lastTurn)
    if (worker === undefined) connection.destroy()
    else worker.give(connection)
  }

  async #replace(number: number, end: number | string): Promise<void> {
    const {signal} = this.#stopping
    if (signal.aborted) return
    if (end === 0) {
      if (this.#all.size === 0) askToStop(process.pid)
      return
    }
    let reason = typeof end === 'number' ? `exit code ${end}` : end
    for (let pauseMs = restartMs.first; ; pauseMs = Math.min(2 * pauseMs, restartMs.max)) {
      this.hooks.onRestart({number, end: reason, pauseMs})
      try {
        await this.env.clock.sleep(pauseMs, signal)
        await this.start(number)
        return
      } catch (thrown) {
        if (signal.aborted) return
        reason = toCodedError(thrown).message
      }
    }
  }
}
