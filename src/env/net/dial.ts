/**
 * Opens a connection and performs the client's side of the handshake, in which both ends prove that they have the
 * cluster's key. Then the listener says which node it is.
 */
import {CodedError} from '../../errors/coded-error.js'
import type {Env} from '../env.js'
import {Connection, type ConnectionEvents} from './connection.js'
import {type Frame, FrameKind} from './frame.js'
import {decodeGreeting, decodeRefusal, encodeAnswer, type Nonces, newNonce, verifyConclusion} from './handshake.js'
import {assertMeant, decodeIntroduction, type NodePlace} from './introduction.js'
import type {Address, TlsDialOptions} from './network.js'

export interface DialOptions {
  /** The cluster's key (`signkey`). Each end proves to the other that it knows the key. */
  readonly authKey: string
  /** The cluster of the nodes that are dialled. Without it, any node that has the key is accepted. */
  readonly cluster?: string | undefined
  /** Timeout for the connection and the handshake together. */
  readonly connectTimeoutMs: number
  readonly tls?: TlsDialOptions | undefined
}

export type DialEnv = Pick<Env, 'clock' | 'random' | 'network'>

export interface Dialled {
  readonly connection: Connection
  /** False for a listener of an earlier version, which may be any node that has the key. */
  readonly isIdentified: boolean
}

/**
 * Resolves with an authenticated connection; `events` is not called before that. Errors, all `rejected` because no
 * request was sent yet: CALL_RPCCLIENT_FAILED, also if another node answers; AUTHENTICATION_FAILED.
 */
export function dial(
  env: DialEnv,
  address: NodePlace,
  options: DialOptions,
  events: ConnectionEvents,
): Promise<Dialled> {
  const {authKey, cluster, connectTimeoutMs, tls} = options
  return new Promise((resolve, reject) => {
    let phase: 'handshake' | 'introduction' | 'open' = 'handshake'
    let nonces: Nonces | null = null
    const fail = (error: unknown): void => {
      timer.cancel()
      connection.destroy()
      reject(error)
    }
    const shakeHands = ({kind, payload}: Frame): void => {
      if (kind === FrameKind.error) throw decodeRefusal(payload)
      if (kind !== FrameKind.hello)
        throw new CodedError('AUTHENTICATION_FAILED', 'the other node did not authenticate itself')
      if (nonces === null) {
        nonces = {server: decodeGreeting(payload), client: newNonce(env.random)}
        connection.send(0, FrameKind.hello, encodeAnswer(authKey, nonces))
        return
      }
      verifyConclusion(authKey, nonces, payload)
      phase = 'introduction'
      connection.trust()
    }
    const identify = ({kind, payload}: Frame): void => {
      const isIdentified = kind === FrameKind.hello
      if (isIdentified && cluster !== undefined) assertMeant(decodeIntroduction(payload), address, cluster)
      phase = 'open'
      timer.cancel()
      resolve({connection, isIdentified})
    }
    const connection = new Connection(env.network.dial({host: address.host, port: address.port}, tls), env.clock, {
      frame(frame) {
        if (phase === 'open') return events.frame(frame)
        try {
          if (phase === 'handshake') shakeHands(frame)
          else identify(frame)
        } catch (thrown) {
          fail(thrown)
        }
      },
      closed(cause) {
        if (phase === 'open') return events.closed(cause)
        const advice = tls?.cert === undefined ? '' : '; check that cert_file is valid and signed by ca_file'
        fail(notSent(address, cause?.message ?? `the connection was closed during authentication${advice}`, cause))
      },
    })
    const timer = env.clock.after(connectTimeoutMs, () =>
      fail(notSent(address, `no connection within ${connectTimeoutMs} ms`)),
    )
  })
}

export function notSent({host, port}: Address, why: string, cause?: unknown): CodedError {
  return new CodedError('CALL_RPCCLIENT_FAILED', `${host}:${port}: ${why}`, {retryable: true, cause})
}
