/**
 * The handshake in which two nodes prove to each other that they know the cluster's key, without sending it.
 *
 * The server sends a nonce; the client answers with its own nonce and a proof over both; the server ends with its own
 * proof. An unauthenticated client therefore learns nothing against which it could test guesses of the key. The two
 * roles sign different data, so a proof cannot be reflected. The handshake authenticates the peer, not the data that
 * follows: use TLS on a network where data may be modified.
 */

import {createHmac, timingSafeEqual} from 'node:crypto'
import {jsonOrNull} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import {type ErrorName, errorCodes} from '../../errors/codes.js'

const magic = Buffer.from('VRPC')
const version = 1
const nonceBytes = 16
const proofBytes = 32
const greetingBytes = magic.length + 1 + nonceBytes

/** Limit on the frames before a peer is authenticated, with room for the text of a refusal. */
export const helloBytesMax = 1024

export interface Nonces {
  readonly server: Uint8Array
  readonly client: Uint8Array
}

export function newNonce(random: {bytes(count: number): Uint8Array}): Uint8Array {
  return random.bytes(nonceBytes)
}

export function encodeGreeting(serverNonce: Uint8Array): Buffer {
  return Buffer.concat([magic, [version], serverNonce].map((part) => Buffer.from(part)))
}

/** Returns the server's nonce. */
export function decodeGreeting(payload: Buffer): Uint8Array {
  if (payload.length !== greetingBytes || !payload.subarray(0, magic.length).equals(magic))
    throw new CodedError('AUTHENTICATION_FAILED', 'the other side does not use the protocol of vearchctl nodes')
  const theirs = payload[magic.length]
  if (theirs !== version) {
    throw new CodedError(
      'AUTHENTICATION_FAILED',
      `the other node uses protocol version ${theirs}, this one version ${version}`,
    )
  }
  return Buffer.from(payload.subarray(magic.length + 1))
}

export function encodeAnswer(key: string, nonces: Nonces): Buffer {
  return Buffer.concat([nonces.client, proof(key, 'client', nonces)])
}

/** Returns the client's nonce from an answer whose proof is valid for one of the keys, and that key. */
export function verifyAnswer(
  keys: readonly string[],
  serverNonce: Uint8Array,
  payload: Buffer,
): {readonly client: Uint8Array; readonly key: string} {
  const client = Buffer.from(payload.subarray(0, nonceBytes))
  const claimed = payload.subarray(nonceBytes)
  const key = keys.find((each) => isProof(each, 'client', {server: serverNonce, client}, claimed))
  if (key === undefined) throw otherKey('client')
  return {client, key}
}

export function encodeConclusion(key: string, nonces: Nonces): Buffer {
  return proof(key, 'server', nonces)
}

export function verifyConclusion(key: string, nonces: Nonces, payload: Buffer): void {
  if (!isProof(key, 'server', nonces, payload)) throw otherKey('server')
}

/** Encodes the reason for refusing a peer. It is JSON, so that a peer with another protocol version can read it too. */
export function encodeRefusal({errorName, detail, hint}: CodedError): Buffer {
  return Buffer.from(JSON.stringify({error: errorName, detail, hint}))
}

export function decodeRefusal(payload: Buffer): CodedError {
  const {error, detail, hint} = Object(jsonOrNull(payload)) as Record<string, unknown>
  const errorName = typeof error === 'string' && Object.hasOwn(errorCodes, error) ? error : 'AUTHENTICATION_FAILED'
  const options = typeof hint === 'string' ? {hint} : {}
  return new CodedError(
    errorName as ErrorName,
    typeof detail === 'string' ? detail : 'the connection was refused without a reason',
    options,
  )
}

function isProof(key: string, role: 'client' | 'server', nonces: Nonces, claimed: Buffer): boolean {
  return claimed.length === proofBytes && timingSafeEqual(claimed, proof(key, role, nonces))
}

function otherKey(role: 'client' | 'server'): CodedError {
  return new CodedError('AUTHENTICATION_FAILED', `the ${role} has a different signkey`, {
    hint: sentence`Set the same global.signkey on all nodes of the cluster.`,
  })
}

function proof(key: string, role: 'client' | 'server', {server, client}: Nonces): Buffer {
  return createHmac('sha256', key).update(`vearchctl rpc ${role}`).update(server).update(client).digest()
}
