/**
 * Documents in an answer are sent as one block of bytes (`document-codec.ts`). They are encoded and decoded here, at the
 * two ends of a connection, so an answer that stays in its process is never encoded.
 */
import type {Hit} from '../engine/engine.js'
import type {StoredDocument} from '../entity/document.js'
import {decodeHits, decodeStored, encodeHits, encodeStored} from './document-codec.js'
import type {PsMethod} from './ps-api.js'

type Answer = Readonly<Record<string, unknown>>

/** The methods whose answers have documents under the key `documents`. */
const withDocuments: ReadonlySet<string> = new Set<PsMethod>([
  'get',
  'getByDocid',
  'query',
  'scroll',
  'sorted',
  'searchText',
])
const withHits: PsMethod = 'search'

export function answerToWire(method: string, answer: unknown): unknown {
  if (method === withHits) {
    const {hits, ...others} = answer as Answer
    return {hits: encodeHits(hits as readonly (readonly Hit[])[]), ...others}
  }
  if (!withDocuments.has(method)) return answer
  const {documents, ...others} = answer as Answer
  return {documents: encodeStored(documents as readonly StoredDocument[]), ...others}
}

/** Throws RPC_PARAM_ERROR. */
export function answerFromWire(method: string, answer: unknown): unknown {
  if (method === withHits) {
    const {hits, ...others} = answer as Answer
    return {hits: decodeHits(hits as Uint8Array), ...others}
  }
  if (!withDocuments.has(method)) return answer
  const {documents, ...others} = answer as Answer
  return {documents: decodeStored(documents as Uint8Array), ...others}
}
