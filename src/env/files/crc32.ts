/** CRC-32 for bulk data. On x64, `@node-rs/crc32` is up to three times as fast as the zlib of Node.js. */
import {createRequire} from 'node:module'
import {crc32 as zlibCrc32} from 'node:zlib'

/** Below this length, zlib is faster, because it has less overhead per call. */
const longBytesMin = 512

let crc32OfLong: ((bytes: Uint8Array, initial: number) => number) | undefined

/** Returns the same as `zlib.crc32`. The package takes milliseconds to load, so that is done on first use. */
export function crc32(bytes: Uint8Array, initial = 0): number {
  if (bytes.length < longBytesMin) return zlibCrc32(bytes, initial)
  try {
    crc32OfLong ??= (createRequire(import.meta.url)('@node-rs/crc32') as typeof import('@node-rs/crc32')).crc32
  } catch {
    // Its compiled part is not installed, or cannot be loaded on this machine.
    crc32OfLong = zlibCrc32
  }
  return crc32OfLong(bytes, initial)
}
