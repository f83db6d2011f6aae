/**
 * A child process that holds vector engines. zvec writes and seals on the thread that calls it, and some inputs crash it.
 * In a process of its own, neither stops raft, the log or the answers of the server.
 *
 * Reading order: `engine-calls.ts`, this file, `remote-engine.ts`, `remote-engines.ts`; in the child, `main.ts` and
 * `engine-server.ts`.
 *
 * - The child holds nothing that the log and the checkpoints do not have, so it always ends by SIGKILL.
 * - Calls fail only after the child has ended. Whoever sees such a failure may therefore replace its files.
 * - The child ends with this process, and keeps this process alive only while a call is under way.
 */

import {type ChildProcess, spawn} from 'node:child_process'
import type {Socket} from 'node:net'
import {join} from 'node:path'
import {PassThrough} from 'node:stream'
import type {Caller} from '../engine/read-turns.js'
import {childEnvironment} from '../env/child-environment.js'
import type {Clock} from '../env/clock.js'
import {FrameKind} from '../env/net/frame.js'
import {packageRoot} from '../env/package-root.js'
import {threadShare} from '../env/thread-share.js'
import {CodedError} from '../errors/coded-error.js'
import {channelDescriptor, channelVersion, EngineChannel, thrownFromMessage} from './channel.js'
import type {EngineArgument, EngineMethod, EngineRequest, EngineResult} from './engine-calls.js'

const program = join(packageRoot, 'dist', 'src', 'engine-process', 'bundle.js')

/** While calls are under way, their callers and the child are checked at this interval. */
const checkMs = 50
/** A child that has sent nothing for this long is asked for a sign of life. */
const pingMs = 500
const unresponsiveMs = 3_000
/** A child that has sent nothing for this long is killed. */
const hungMs = 60_000
/** zvec blocks during these calls for a time that grows with the partition, so they have no limit. */
const unbounded: ReadonlySet<EngineMethod> = new Set(['open', 'changeIndexes'])
/** The end of what the child wrote to standard error is kept for the report of its end. */
const outputLengthMax = 2_000

interface Call {
  readonly method: EngineMethod
  readonly engine: number
  /** Null if the call cannot be cancelled, or was cancelled. */
  caller: Caller | null
  resolve(result: unknown): void
  reject(error: Error): void
}

export interface EngineLoss {
  /** The signal or the exit code, or why this process killed the child. */
  readonly cause: string
  readonly output: string
  /** The engines that had a call under way. */
  readonly busy: ReadonlySet<number>
}

export class EngineProcess {
  /** Resolves when the child has ended. */
  readonly ended: Promise<EngineLoss>
  readonly #child: ChildProcess
  readonly #channel: EngineChannel
  readonly #calls = new Map<number, Call>()
  #lastId = 0
  #isChecking = false
  /** Counted in checks, so that the time in which this process itself stood still does not count. */
  #silentMs = 0
  #killedFor: string | null = null
  #failure: CodedError | null = null

  constructor(private readonly clock: Clock) {
    const child = spawn(process.execPath, [program, channelVersion], {
      stdio: ['pipe', 'ignore', 'pipe', 'pipe'],
      env: childEnvironment(),
      windowsHide: true,
    })
    this.#child = child
    let output = ''
    this.ended = new Promise<string>((resolve) => {
      child.on('error', ({message}) => resolve(message))
      child.on('exit', (code, signal) => resolve(signal ?? `exit code ${code}`))
    }).then((cause) => this.#lose(this.#killedFor ?? cause, output))
    // Without a free file descriptor there are no pipes, and an error event follows.
    const pipes = (child.stdio ?? []) as (Socket | null)[]
    for (const pipe of pipes) pipe?.unref()
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-outputLengthMax)
    })
    this.#channel = new EngineChannel(pipes[channelDescriptor] ?? new PassThrough(), (id, kind, message) =>
      this.#receive(id, kind, message),
    )
  }

  get pid(): number | undefined {
    return this.#child.pid
  }

  /** The error of all calls after the child has ended; null while it runs. */
  get failure(): CodedError | null {
    return this.#failure
  }

  get isUnresponsive(): boolean {
    return this.#silentMs >= unresponsiveMs
  }

  /** Errors: those of the engine; CALL_RPCCLIENT_FAILED if the child has ended, which routers treat as a lost server. */
  call<M extends EngineMethod>(
    method: M,
    engine: number,
    argument: EngineArgument<M>,
    caller: Caller | null = null,
  ): Promise<EngineResult<M>> {
    return new Promise((resolve, reject) => {
      if (this.#failure !== null) throw this.#failure
      this.#lastId = (this.#lastId + 1) >>> 0
      const id = this.#lastId
      const isContended = threadShare(this.clock).hasSmallRequests
      const request: EngineRequest = [method, engine, argument, caller?.share !== undefined, isContended]
      this.#channel.send(id, FrameKind.request, request)
      this.#calls.set(id, {method, engine, caller, resolve, reject})
      if (!this.#isChecking) this.#check()
    })
  }

  kill(reason: string): void {
    this.#killedFor = reason
    this.#child.ref()
    this.#child.kill('SIGKILL')
  }

  #receive(id: number, kind: number, message: unknown): void {
    this.#silentMs = 0
    const call = kind === FrameKind.ping ? undefined : this.#calls.get(id)
    if (call === undefined) return
    this.#calls.delete(id)
    if (kind === FrameKind.response) call.resolve(message)
    else call.reject(thrownFromMessage(message))
  }

  /** One timer serves all calls, so that a call needs neither a timer nor a listener of its own. */
  #check(): void {
    this.#isChecking = this.#calls.size > 0
    if (!this.#isChecking) {
      if (this.#killedFor === null) this.#child.unref()
      return
    }
    this.#child.ref()
    this.clock.after(checkMs, () => {
      this.#cancelAbandoned()
      if (this.#calls.size > 0) this.#countSilence()
      this.#check()
    })
  }

  #cancelAbandoned(): void {
    for (const [id, call] of this.#calls) {
      if (!call.caller?.aborted) continue
      call.caller = null
      this.#channel.send(id, FrameKind.cancel, null)
    }
  }

  #countSilence(): void {
    this.#silentMs += checkMs
    if (this.#silentMs === pingMs) this.#channel.send(0, FrameKind.ping, null)
    if (this.#silentMs < hungMs || [...this.#calls.values()].some(({method}) => unbounded.has(method))) return
    this.kill(`killed after ${hungMs / 1_000} s without an answer`)
  }

  #lose(cause: string, output: string): EngineLoss {
    const calls = [...this.#calls.values()]
    this.#calls.clear()
    const thrown = /^\w*Error\b.*/m.exec(output)?.[0]
    const detail = `the process of the vector engine has ended: ${thrown ?? cause}`
    this.#failure = new CodedError('CALL_RPCCLIENT_FAILED', detail, {outcome: 'unknown', retryable: true})
    for (const {reject} of calls) reject(this.#failure)
    return {cause, output, busy: new Set(calls.map(({engine}) => engine))}
  }
}
