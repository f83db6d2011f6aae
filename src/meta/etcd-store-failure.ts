/**
 * Interprets the failure of a call to etcd: whether etcd refused it or could not be reached, and whether it may have
 * been executed.
 */
import {
  ClientClosedError,
  castGrpcError,
  GRPCAbortedError,
  GRPCCancelledError,
  GRPCDeadlineExceededError,
  GRPCInternalError,
  GRPCUnavailableError,
  GRPCUnknownError,
} from 'etcd3'
import type {CodedError} from '../errors/coded-error.js'
import {etcdRefusal, isDenial, isStaleToken} from './etcd-refusal.js'

export type EtcdFailure =
  /** etcd answered, and repeating the call would not change the answer. */
  | {readonly kind: 'refused'; readonly error: CodedError}
  /** etcd did not execute the call, because the client's token is no longer valid. */
  | {readonly kind: 'staleToken'; readonly error: CodedError}
  /**
   * There was no answer. If `executed` is false, the call was certainly not executed, and may be repeated even if it
   * writes.
   */
  | {readonly kind: 'unreachable'; readonly executed: boolean; readonly reason: string}

/** Failures of the transport or of a member. All others are etcd's answer. */
const transportFailures = [
  GRPCAbortedError,
  GRPCCancelledError,
  GRPCDeadlineExceededError,
  GRPCInternalError,
  GRPCUnavailableError,
  GRPCUnknownError,
]

/**
 * Texts which prove that the request was not executed. The first six come from grpc-js: the call was still waiting for
 * a connection. The others come from etcd, before it proposes anything: no leader is known (the `hasleader` header asks
 * for this check), raft dropped the proposal, too many requests are pending, or the members have not been connected for
 * long enough to be changed.
 */
const notExecuted =
  /No connection established|Name resolution failed|waiting for name resolution|waiting for metadata filters|Channel closed before call started|Waiting for LB pick|etcdserver: no leader|raft proposal dropped|etcdserver: too many requests|etcdserver: unhealthy cluster/

export function etcdFailure(thrown: unknown): EtcdFailure {
  const error = castGrpcError(thrown instanceof Error ? thrown : new Error(String(thrown)))
  const {message} = error
  if (isStaleToken(message)) return {kind: 'staleToken', error: etcdRefusal(message, thrown)}
  if (isDenial(message)) return {kind: 'refused', error: etcdRefusal(message, thrown)}
  const reason = withoutGrpcTerms(message)
  if (error instanceof ClientClosedError) return {kind: 'unreachable', executed: false, reason}
  if (notExecuted.test(message)) return {kind: 'unreachable', executed: false, reason}
  if (transportFailures.some((type) => error instanceof type)) return {kind: 'unreachable', executed: true, reason}
  return {kind: 'refused', error: etcdRefusal(message, thrown)}
}

/** Replaces the texts of grpc-js, which speak of its inner workings. */
function withoutGrpcTerms(message: string): string {
  const text = message.replace(/^\d+ [A-Z_]+: /, '').replace(/ Resolution note: .*$/, '')
  const [, seconds, steps = ''] = /^Deadline exceeded after ([\d.]+)s(.*)$/.exec(text) ?? []
  if (seconds !== undefined) {
    const waited = Number(Number(seconds).toFixed(1))
    const within = `within ${waited} s`
    const [, address] = /remote_addr=([^,]+)/.exec(steps) ?? []
    if (address !== undefined) return `no answer from ${address} ${within}`
    // The step at which such a call stopped is not to blame.
    if (waited === 0) return 'the timeout expired before a call could be made'
    return /waiting for name resolution/i.test(steps)
      ? `its name was not resolved ${within}`
      : `no connection ${within}`
  }
  const [isUnconnected, cause = 'null'] =
    /^No connection established\.?(?: Last error: (?:Error: )?(.*?)\.?)?$/.exec(text) ?? []
  if (isUnconnected !== undefined) return cause === 'null' ? 'no connection' : `no connection: ${cause}`
  return text === 'context deadline exceeded' ? 'no answer in time' : text
}
