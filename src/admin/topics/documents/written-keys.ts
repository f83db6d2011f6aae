/**
 * Finds the rows of an import that a later row has replaced, with bounded memory and across interruptions.
 *
 * Each row that the cluster took leaves a fingerprint of its document's key in a file, in the order of the rows. At the end, these
 * files are read once for each share of the fingerprints that fits a hash table.
 */
import {Buffer} from 'node:buffer'
import {hash} from 'node:crypto'
import type {Disk} from '../../../env/disk.js'

/** 96 bits of SHA-256: that two of a billion keys have the same is less likely than one in 10^11. */
export const fingerprintBytes = 12
/** A slot of the table has 16 bytes, and half of the slots stay free: 64 MiB. */
const keysInTableMax = 2 ** 21
const readBytes = fingerprintBytes * 2 ** 16

export interface KeyFile {
  readonly path: string
  readonly bytes: number
}

export function fingerprints(keys: readonly string[]): Buffer {
  const bytes = Buffer.allocUnsafe(keys.length * fingerprintBytes)
  for (const [at, key] of keys.entries())
    bytes.write(hash('sha256', key), at * fingerprintBytes, fingerprintBytes, 'hex')
  return bytes
}

/** For each file, how many of its keys come again later, in it or in a later file. */
export async function countReplaced(
  disk: Disk,
  files: readonly KeyFile[],
  keysAtOnce = keysInTableMax,
): Promise<number[]> {
  const keys = files.reduce((sum, {bytes}) => sum + bytes / fingerprintBytes, 0)
  const passes = Math.ceil(keys / keysAtOnce)
  const table = new KeyTable(Math.min(keys, keysAtOnce))
  const replaced = files.map(() => 0)
  for (let pass = 0; pass < passes; pass++) {
    table.clear()
    for (const [index, file] of files.entries()) {
      for await (const words of wordsOf(disk, file)) {
        for (let at = 0; at < words.length; at += 3) {
          if (((words[at] ?? 0) >>> 1) % passes !== pass) continue
          const earlier = table.put(words, at, index)
          if (earlier >= 0) replaced[earlier] = (replaced[earlier] ?? 0) + 1
        }
      }
    }
  }
  return replaced
}

/** Each piece is valid until the next one is read. */
async function* wordsOf(disk: Disk, {path, bytes}: KeyFile): AsyncGenerator<Int32Array> {
  if (bytes === 0) return
  const piece = new Uint8Array(Math.min(bytes, readBytes))
  const file = await disk.open(path, {readOnly: true})
  try {
    for (let position = 0; position < bytes; position += piece.length) {
      const length = await file.read(piece.subarray(0, bytes - position), position)
      yield new Int32Array(piece.buffer, 0, length / 4)
    }
  } finally {
    await file.close()
  }
}

/** Open addressing. A slot has the three words of a fingerprint, and the number of its last file from 1; 0 if it is free. */
class KeyTable {
  readonly #words: Int32Array

  /** The shares are not all equal, so a small table has more spare slots. */
  constructor(keys: number) {
    this.#words = new Int32Array(4 * Math.max(1_024, 2 * keys))
  }

  clear(): void {
    this.#words.fill(0)
  }

  /** Returns the file that had the fingerprint at `at` last; -1 if it is new. */
  put(fingerprints: Int32Array, at: number, file: number): number {
    const words = this.#words
    const [a, b, c] = [fingerprints[at] ?? 0, fingerprints[at + 1] ?? 0, fingerprints[at + 2] ?? 0]
    const first = ((b >>> 1) % (words.length / 4)) * 4
    for (let step = 0; step < words.length; step += 4) {
      const slot = (first + step) % words.length
      const earlier = (words[slot + 3] ?? 0) - 1
      if (earlier >= 0 && (words[slot] !== a || words[slot + 1] !== b || words[slot + 2] !== c)) continue
      words[slot] = a
      words[slot + 1] = b
      words[slot + 2] = c
      words[slot + 3] = file + 1
      return earlier
    }
    throw new Error('the table of written ids is full')
  }
}
