/** What the bytes at a key are, if they cannot be trusted to be a record. */
import {Buffer} from 'node:buffer'

/** Null if the bytes are not text. */
export function exactText(bytes: Uint8Array): string | null {
  const text = new TextDecoder().decode(bytes)
  return Buffer.from(text).equals(bytes) ? text : null
}

export function textOrBase64(bytes: Uint8Array): string {
  return exactText(bytes) ?? `base64:${Buffer.from(bytes).toString('base64')}`
}
