import {Buffer} from 'node:buffer'

/**
 * As `target.set(source, at)`, where either may be shared memory. V8 copies that word by word, and byte by byte if the two are not
 * aligned alike. `fill` is a memcpy, but its call costs as much as some kilobytes of words.
 */
export function copyShared(source: Uint8Array, target: Uint8Array, at = 0): void {
  const offset = target.byteOffset + at
  const isShort = source.length < ((offset - source.byteOffset) % 8 === 0 ? 8_192 : 512)
  // Only `set` knows where the target ends, and throws.
  if (isShort || at + source.length > target.length) target.set(source, at)
  else Buffer.from(target.buffer, offset, source.length).fill(source)
}
