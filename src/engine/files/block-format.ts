/**
 * The container of all the engine's files. A file is written once, from beginning to end, and never changes.
 *
 *     file      │ section │ section │ … │ directory (JSON) │ trailer │
 *     section   │ block │ checksum │ block │ checksum │ … │ shorter last block │ checksum │
 *     trailer   │ bytes of the directory │ checksum of the directory │ format │ "VSEG" │      4 bytes each
 *
 * Numbers are little-endian. A reader verifies each block before it uses a byte of it, so a section's blocks are as
 * large as its usual read: one vector, or a few KiB of a column.
 */
import {crc32} from '../../env/files/crc32.js'
import {type CodedError, dataCorrupt} from '../../errors/coded-error.js'

export const blockFileFormat = 1
export const blockFileMagic = 0x47455356
export const blockTrailerBytes = 16
export const blockChecksumBytes = 4

export interface SectionPlace {
  /** Where the first block begins in the file. */
  readonly position: number
  /** The size of the content, without checksums. */
  readonly bytes: number
  readonly blockBytes: number
}

export interface BlockDirectory {
  readonly sections: Readonly<Record<string, SectionPlace>>
  /** Small facts about the sections, by name. */
  readonly notes: Readonly<Record<string, unknown>>
  /** CRC-32 of everything before the directory. With it, a reader knows the checksum of the file without reading the file. */
  readonly crc: number
}

/**
 * The checksum depends on the position, so that a block in the wrong place is found. It is multiplied, because the CRC of
 * bytes that end with their own CRC is a constant: all files of one size would have the same.
 */
export function blockChecksum(block: Uint8Array, position: number): number {
  return Math.imul(crc32(block, position >>> 0), 0x9e3779b1) >>> 0
}

/** The error for a file whose bytes are not those that were written, or make no sense. */
export function damagedFile(path: string, fault: string): CodedError {
  return dataCorrupt(`${path} is damaged: ${fault}`)
}

export function bytesOfArray(array: ArrayBufferView): Uint8Array {
  return new Uint8Array(array.buffer, array.byteOffset, array.byteLength)
}
