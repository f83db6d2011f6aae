import type {StoredDocument} from '../../entity/document.js'
import {encodeStored} from '../../rpc/document-codec.js'

/** The bytes of which a checksum of documents is made. They do not depend on the order in which an engine returns fields. */
export function digestedBytes(documents: readonly StoredDocument[]): Uint8Array {
  return encodeStored(documents.map(inOrder))
}

function inOrder({id, docid, fields, vectors}: StoredDocument): StoredDocument {
  return {id, docid, fields: sorted(fields), vectors: sorted(vectors)}
}

function sorted<T>(of: Readonly<Record<string, T>>): Record<string, T> {
  return Object.fromEntries(Object.entries(of).sort(([a], [b]) => (a < b ? -1 : 1)))
}
