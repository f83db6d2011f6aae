/** The calling end of one authenticated connection. It sends requests, and matches each answer with its request by id. */

import {sentence} from '../entity/sentence.js'
import type {Clock, Timer} from '../env/clock.js'
import {type Connection, type ConnectionEvents, callFailed, outgoingBytesMax} from '../env/net/connection.js'
import {type DialEnv, type DialOptions, dial, notSent} from '../env/net/dial.js'
import {type Frame, FrameKind, frameBytesMax, frameHeaderBytes} from '../env/net/frame.js'
import {assertMeant, type NodePlace} from '../env/net/introduction.js'
import type {Address} from '../env/net/network.js'
import {InFlight} from '../env/tasks/in-flight.js'
import {CodedError, toCodedError} from '../errors/coded-error.js'
import {decodeBody, decodeError, encodeRequest} from './message.js'
import type {PsCallOptions, PsResponse} from './ps-api.js'

interface OpenCall {
  resolve(answer: unknown): void
  reject(error: CodedError): void
}

type OnClosed = (link: Link) => void

const requestIdMax = 0xffffffff
const noBytes = new Uint8Array(0)

export class Link implements ConnectionEvents {
  readonly #calls = new InFlight<OpenCall>()
  #connection: Connection | null = null
  #lastId = 0
  #closed = false

  /** Throws the errors of `dial`. */
  static async open(env: DialEnv, address: NodePlace, options: DialOptions, onClosed: OnClosed): Promise<Link> {
    const link = new Link(env.clock, address, onClosed)
    const {connection, isIdentified} = await dial(env, address, options, link)
    link.#connection = connection
    if (!isIdentified && options.cluster !== undefined) await link.#askWho(options.cluster, options.connectTimeoutMs)
    return link
  }

  private constructor(
    private readonly clock: Clock,
    private readonly address: NodePlace,
    private readonly onClosed: OnClosed,
  ) {}

  /** Rejects with the errors that `PsCaller.call` lists. */
  request(method: string, body: unknown, {timeoutMs, signal}: PsCallOptions): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const connection = this.#connection
      if (connection === null || this.#closed) throw notSent(this.address, 'the connection is closed')
      if (connection.outgoingBytes > outgoingBytesMax)
        throw notSent(this.address, 'the server does not read its requests fast enough')
      const payload = encodeRequest({method, timeoutMs, body})
      if (payload.length + frameHeaderBytes > frameBytesMax) {
        throw new CodedError(
          'RPC_PARAM_ERROR',
          `the request has ${payload.length} bytes, but at most ${frameBytesMax} are allowed`,
        )
      }
      const id = this.#newId()
      const abandon = (error: CodedError): void => {
        connection.send(id, FrameKind.cancel, noBytes)
        this.#calls.get(id)?.reject(error)
      }
      const onAbort = (): void => abandon(canceled(method, 'unknown', signal?.reason))
      const timer: Timer = this.clock.after(timeoutMs, () => abandon(timedOut(method, timeoutMs, 'unknown')))
      signal?.addEventListener('abort', onAbort, {once: true})
      const forget = (): void => {
        this.#calls.take(id)
        timer.cancel()
        signal?.removeEventListener('abort', onAbort)
      }
      this.#calls.add(id, {
        resolve: (answer) => {
          forget()
          resolve(answer)
        },
        reject: (error) => {
          forget()
          reject(error)
        },
      })
      connection.sendSoon(id, FrameKind.request, payload)
    })
  }

  close(): void {
    this.#connection?.destroy()
  }

  /** An answer to a call that was abandoned in the meantime is dropped. */
  frame({id, kind, payload}: Frame): void {
    const call = this.#calls.get(id)
    if (call === undefined) return
    try {
      if (kind === FrameKind.response) call.resolve(decodeBody(payload))
      else if (kind === FrameKind.error) call.reject(decodeError(payload))
    } catch (thrown) {
      call.reject(lost(this.address, 'invalid response: not msgpack', thrown))
    }
  }

  closed(cause: Error | null): void {
    this.#closed = true
    const why = cause === null ? 'the server closed the connection' : toCodedError(cause).detail
    for (const call of this.#calls.values()) call.reject(lost(this.address, why))
    this.onClosed(this)
  }

  /** A server of an earlier version does not introduce itself, but names itself in its answer to a ping. */
  async #askWho(cluster: string, timeoutMs: number): Promise<void> {
    try {
      const pong = (await this.request('ping', {}, {timeoutMs}).catch((thrown: unknown) => {
        throw notSent(this.address, `the server did not identify itself: ${toCodedError(thrown).detail}`, thrown)
      })) as PsResponse<'ping'>
      assertMeant({cluster: pong.cluster, node: pong.nodeId}, this.address, cluster)
    } catch (thrown) {
      this.close()
      throw thrown
    }
  }

  #newId(): number {
    do {
      this.#lastId = this.#lastId === requestIdMax ? 1 : this.#lastId + 1
    } while (this.#calls.get(this.#lastId) !== undefined)
    return this.#lastId
  }
}

function lost({host, port}: Address, why: string, cause?: unknown): CodedError {
  return callFailed(`${host}:${port}: ${why}`, cause)
}

export function timedOut(method: string, timeoutMs: number, outcome: 'rejected' | 'unknown'): CodedError {
  return new CodedError('TIMEOUT', sentence`${method} took more than ${Math.round(timeoutMs)} ms`, {
    outcome,
    retryable: true,
  })
}

export function canceled(method: string, outcome: 'rejected' | 'unknown', cause: unknown): CodedError {
  return new CodedError('CANCELED', method, {outcome, cause})
}
