/**
 * A node identifies itself in its first frame after the handshake. Its address is not enough, because restarted servers can swap
 * addresses. Nor does the key identify the cluster, because several clusters may share one.
 *
 * Every listener introduces itself, except those of earlier versions, whose first frame is a ping. On raft connections, the
 * dialling side does so too.
 */
import type {Buffer} from 'node:buffer'
import {type NodeId, nodeId} from '../../entity/ids.js'
import {encodeJson, isObject, jsonOrNull} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import type {Address} from './network.js'

export interface Introduction {
  readonly cluster: string
  readonly node: NodeId
}

/** The address of a partition server, and the node that is expected there. */
export interface NodePlace extends Address {
  /** Absent only if a node of an earlier version has passed the address on. */
  readonly node?: NodeId | undefined
}

export function encodeIntroduction({cluster, node}: Introduction): Uint8Array {
  return encodeJson({cluster, node})
}

/** Throws AUTHENTICATION_FAILED if the payload is not an introduction. */
export function decodeIntroduction(payload: Buffer): Introduction {
  const introduction = jsonOrNull(payload)
  if (!isObject(introduction) || typeof introduction.cluster !== 'string' || typeof introduction.node !== 'number')
    throw new CodedError('AUTHENTICATION_FAILED', 'the other node did not identify itself')
  return {cluster: introduction.cluster, node: nodeId(introduction.node)}
}

/**
 * Throws CALL_RPCCLIENT_FAILED if `found` is not the expected node. That node is unreachable now, and may reappear at this address
 * or another.
 */
export function assertMeant(found: Introduction, {host, port, node}: NodePlace, cluster: string): void {
  if (found.cluster === cluster && (node === undefined || found.node === node)) return
  throw new CodedError(
    'CALL_RPCCLIENT_FAILED',
    sentence`${host}:${port}: node ${found.node} of cluster ${found.cluster} answers instead`,
    {
      retryable: true,
      facts: {stranger: found},
      hint: sentence`a server that has moved is found again when it has started; see which ones are up: vearchctl node list`,
    },
  )
}

/** Returns the node that answered instead, if the error came from `assertMeant`; otherwise null. */
export function strangerIn({facts: {stranger}}: CodedError): Introduction | null {
  return isObject(stranger) ? {cluster: String(stranger.cluster), node: nodeId(Number(stranger.node))} : null
}
