/** Vectors as text: base64 of 32-bit floats, in little-endian order. */
import {Buffer} from 'node:buffer'

const floatBytes = Float32Array.BYTES_PER_ELEMENT

/** Null if the text is anything else. Padding may be left out. The numbers are not checked. */
export function floatsOfBase64(text: string): Float32Array | null {
  const bytes = Buffer.from(text, 'base64')
  if (bytes.length === 0 || bytes.length % floatBytes !== 0) return null
  if (!isEncodingOf(text, bytes)) return null
  // Node aligns the buffers of its pool, and a view costs much less than a buffer of its own.
  return new Float32Array(bytes.buffer, bytes.byteOffset, bytes.length / floatBytes)
}

/**
 * Node's decoder skips what is not base64, which leaves fewer bytes. It also takes the alphabet for URLs, and the low byte of any
 * character. Encoding all bytes again would tell the same, and double the garbage of an upsert.
 */
function isEncodingOf(text: string, bytes: Buffer): boolean {
  const groups = Math.floor(bytes.length / 3)
  const [end, encodedEnd] = [text.slice(4 * groups), bytes.toString('base64', 3 * groups)]
  if (end !== encodedEnd && end !== encodedEnd.replaceAll('=', '')) return false
  return Buffer.byteLength(text) === text.length && !text.includes('-') && !text.includes('_')
}

export function base64OfFloats(floats: Float32Array): string {
  return Buffer.from(floats.buffer, floats.byteOffset, floats.byteLength).toString('base64')
}
