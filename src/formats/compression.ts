/** The compression of an exported file. Each part becomes a gzip member or a zstd frame, so that the file can be continued. */
import {Buffer} from 'node:buffer'
import {constants, gzipSync, zstdCompressSync} from 'node:zlib'

export interface Compression {
  pack(bytes: Uint8Array): Uint8Array
  /** Does not compress, so the length of the result depends only on that of `bytes`, which is at most 255. */
  store(bytes: Uint8Array): Uint8Array
}

const gzip: Compression = {pack: (bytes) => gzipSync(bytes), store: (bytes) => gzipSync(bytes, {level: 0})}

const zstd: Compression = {
  pack: (bytes) => zstdCompressSync(bytes, {params: {[constants.ZSTD_c_checksumFlag]: 1}}),
  // zstd has no compression level that only stores. RFC 8878: magic number, a single segment and its size, the header of a raw last block.
  store: (bytes) =>
    Buffer.from([0x28, 0xb5, 0x2f, 0xfd, 0x20, bytes.length, (bytes.length << 3) | 1, bytes.length >> 5, 0, ...bytes]),
}

export function compressionOf(path: string): Compression {
  return /\.gz$/i.test(path) ? gzip : /\.zst$/i.test(path) ? zstd : {pack: (bytes) => bytes, store: (bytes) => bytes}
}
