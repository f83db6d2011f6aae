/** Writes vectors as `.npy`, `.fvecs` or `.ivecs`, of 32-bit numbers, plain or compressed. */

import {Buffer} from 'node:buffer'
import {sentence} from '../entity/sentence.js'
import {misuse} from '../errors/coded-error.js'
import {type Compression, compressionOf} from './compression.js'
import {formatNamed} from './open-rows.js'

const headerBytes = 128

export class VectorEncoder {
  readonly #format: 'npy' | 'fvecs' | 'ivecs'
  readonly #compression: Compression

  /** Errors: USAGE if the name has another ending. */
  constructor(
    path: string,
    private readonly dimension: number,
  ) {
    const format = formatNamed(path)
    if (format !== 'npy' && format !== 'fvecs' && format !== 'ivecs')
      throw misuse(sentence`--vectors ${path} does not end with .npy, .fvecs or .ivecs`)
    this.#format = format
    this.#compression = compressionOf(path)
  }

  /** The beginning of the file. It is written again at the end, when the number of vectors is known. */
  header(vectors: number): Uint8Array {
    if (this.#format !== 'npy') return Buffer.alloc(0)
    const text = `{'descr': '<f4', 'fortran_order': False, 'shape': (${vectors}, ${this.dimension}), }`
    const start = Buffer.from([0x93, ...Buffer.from('NUMPY'), 1, 0, headerBytes - 10, 0])
    return this.#compression.store(Buffer.concat([start, Buffer.from(`${text.padEnd(headerBytes - 11)}\n`)]))
  }

  add(vectors: readonly (readonly number[])[]): Uint8Array {
    const before = this.#format === 'npy' ? 0 : 4
    const width = before + this.dimension * 4
    const bytes = Buffer.alloc(vectors.length * width)
    for (const [row, vector] of vectors.entries()) {
      const start = row * width
      if (this.#format !== 'npy') bytes.writeInt32LE(this.dimension, start)
      for (const [index, element] of vector.entries()) this.#write(bytes, Number(element), start + before + index * 4)
    }
    return this.#compression.pack(bytes)
  }

  #write(bytes: Buffer, element: number, at: number): void {
    if (this.#format !== 'ivecs') bytes.writeFloatLE(element, at)
    else if ((element | 0) === element) bytes.writeInt32LE(element, at)
    else throw misuse(sentence`ivecs takes whole numbers of 32 bits, not ${element}`, sentence`write .fvecs or .npy`)
  }
}
