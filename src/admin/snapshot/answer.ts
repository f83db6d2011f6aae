/**
 * The answer to a request, or the reason why there is none. A missing answer is a fact of its own and never means that
 * all is well.
 */

import type {NodeId} from '../../entity/ids.js'
import {strangerIn} from '../../env/net/introduction.js'
import type {PortState} from '../../env/net/port-state.js'
import {type CodedError, toCodedError} from '../../errors/coded-error.js'

/** The source of a fact. It is shown beside the fact, so that an operator can check it. */
export type Source =
  | {readonly from: 'metadata'; readonly key: string; readonly revision: number}
  | {readonly from: 'store'; readonly question: string}
  | {readonly from: 'node'; readonly node: NodeId; readonly question: string}
  | {readonly from: 'master'; readonly master: string; readonly question: string}
  | {readonly from: 'router'; readonly router: string; readonly question: string}
  | {readonly from: 'disk'; readonly path: string}
  | {readonly from: 'config'; readonly path: string; readonly line: number | null}
  | {readonly from: 'journal'; readonly path: string}

/**
 * The same in every language, for example `/vearch/partition/3@17`, `node 3 partitionInfo` or `http://m1:8817 GET
 * /servers`.
 */
export function sourceText(source: Source): string {
  switch (source.from) {
    case 'metadata':
      return `${source.key}@${source.revision}`
    case 'store':
      return `etcd ${source.question}`
    case 'node':
      return `node ${source.node} ${source.question}`
    case 'master':
      return `${source.master} ${source.question}`
    case 'router':
      return `${source.router} ${source.question}`
    case 'config':
      return source.line === null ? source.path : `${source.path}:${source.line}`
    default:
      return source.path
  }
}

export type Answer<T> =
  | {readonly answered: true; readonly value: T; readonly source: Source}
  | {readonly answered: false; readonly noAnswer: NoAnswer; readonly source: Source}

export interface NoAnswer {
  /**
   * - `notAsked`: there was no way to ask, as with a snapshot file or a source that is not configured.
   * - `late`: no answer arrived in time.
   * - `unreachable`: no connection could be made.
   * - `refused`: the server answered with an error.
   * - `impostor`: another server answered at the address.
   */
  readonly reason: 'notAsked' | 'late' | 'unreachable' | 'refused' | 'impostor'
  readonly detail: string
  /** The state of each port that was probed, by `host:port`. Absent if that was not tried. */
  readonly ports?: Readonly<Record<string, PortState>>
  /** Set if another program listens at the address. What should be there has ended, and cannot start until the port is free. */
  readonly isTaken?: boolean
  /** Set if a partition server listens at its ports for raft, and not yet at this one. */
  readonly isStarting?: boolean
  /** Set if it did not answer a second time either, when it had more time. Only then may the advice be to kill it. */
  readonly wasAskedAgain?: boolean
}

/** Whether a process accepts connections where the answer is missing. It is then busy or frozen, and not down. */
export function isThere({ports = {}, isTaken = false}: NoAnswer): boolean {
  return !isTaken && Object.values(ports).includes('open')
}

/** Whether the process is certainly not running: its port is closed, or another program has it. */
export function hasEnded({ports = {}, isTaken = false}: NoAnswer): boolean {
  return isTaken || Object.values(ports).includes('closed')
}

/** The detail of a missing answer if no server accepts the signkey of this client, which therefore cannot ask any. */
export const otherSignkey = 'your signkey is not the cluster’s'

/** A process that refuses the request, for example because of the password, is responding. */
export function isNotResponding({reason, detail}: NoAnswer): boolean {
  return reason === 'late' || (reason === 'unreachable' && !detail.includes(expiredCertificate))
}

/** Node's text for this TLS failure. The process is running, so commands must not advise a restart; VC152 reports the certificate. */
export const expiredCertificate = 'certificate has expired'

const tlsMismatch = 'its TLS settings and those of this command do not match'

/** For a process that takes part in a TLS handshake, but not in this command's. Either side may be wrong, so its state is unknown. */
export function withTlsMismatch({detail}: NoAnswer, source: Source): Answer<never> {
  return unanswered('late', detail.includes('certificate') ? `${tlsMismatch}: ${detail}` : tlsMismatch, source)
}

export function isTlsMismatch({detail}: NoAnswer): boolean {
  return detail.startsWith(tlsMismatch)
}

/** The URL at which a master was asked. */
export function masterUrlOf({source}: Answer<unknown>): string {
  return source.from === 'master' ? source.master : ''
}

/** The address at which the router with this name was asked. */
export function routerAddressOf(name: string, {source}: Answer<unknown>): string {
  return source.from === 'router' ? source.router : name
}

export function answered<T>(value: T, source: Source): Answer<T> {
  return {answered: true, value, source}
}

export function unanswered(reason: NoAnswer['reason'], detail: string, source: Source): Answer<never> {
  return {answered: false, noAnswer: {reason, detail}, source}
}

export function failed(thrown: unknown, source: Source): Answer<never> {
  const error = toCodedError(thrown)
  const stranger = strangerIn(error)
  if (stranger !== null) return unanswered('impostor', `node ${stranger.node} of cluster ${stranger.cluster}`, source)
  return unanswered(reasons[error.errorName] ?? 'refused', error.detail || error.message, source)
}

/** Turns the result of a read into an answer, and its failure into a missing one. */
export function settled<T>(read: Promise<T>, source: Source): Promise<Answer<T>> {
  return read.then(
    (value) => answered(value, source),
    (thrown: unknown) => failed(thrown, source),
  )
}

const reasons: Readonly<Partial<Record<CodedError['errorName'], NoAnswer['reason']>>> = {
  TIMEOUT: 'late',
  CALL_RPCCLIENT_FAILED: 'unreachable',
  CREATE_RPCCLIENT_FAILED: 'unreachable',
  META_UNREACHABLE: 'unreachable',
  SERVICE_UNAVAILABLE: 'unreachable',
}
