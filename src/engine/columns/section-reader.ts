/** Reads values from a section. It keeps the last blocks, and reads further ahead while its caller moves forward. */
import type {Disk} from '../../env/disk.js'
import {type BlockFile, type FileSection, readSection} from '../files/block-file.js'
import {damagedFile} from '../files/block-format.js'
import type {Steps} from '../runtime/steps.js'

/** Must not keep `bytes`, which the next read overwrites. */
export type ValueDecoder<Value> = (bytes: Buffer, from: number, to: number) => Value

export const windowBytesMax = 32 * 1024
const loadStepBytes = 256 * 1024
/** Node allocates no larger array. */
const loadBytesMax = 2 ** 32 - 1

export class SectionReader {
  /** Holds the content from `#from` up to `#to`. */
  #window = Buffer.alloc(0)
  #from = 0
  #to = 0

  constructor(
    private readonly disk: Disk,
    readonly section: FileSection,
  ) {}

  /** Decodes the content from `from` up to `to`. Errors: DATA_CORRUPT, also if the section has no such range. */
  read<Value>(from: number, to: number, decode: ValueDecoder<Value>): Value {
    if (!(Number.isInteger(from) && Number.isInteger(to) && from >= 0 && from <= to && to <= this.section.bytes))
      throw damagedFile(this.section.path, `a section has no bytes ${from} to ${to}`)
    if (from === to) return decode(this.#window, 0, 0)
    if (from < this.#from || to > this.#to) {
      if (to - from > windowBytesMax) return decode(this.#readAlone(from, to), 0, to - from)
      this.#moveWindow(from, to)
    }
    return decode(this.#window, from - this.#from, to - this.#from)
  }

  #readAlone(from: number, to: number): Buffer {
    const bytes = Buffer.allocUnsafe(to - from)
    readSection(this.disk, this.section, from, bytes)
    return bytes
  }

  #moveWindow(from: number, to: number): void {
    const {blockBytes, bytes} = this.section
    const held = this.#to - this.#from
    const isSequential = from >= this.#from && from < this.#to + blockBytes
    const start = from - (from % blockBytes)
    const wanted = Math.max(to, start + (isSequential ? Math.min(2 * held, windowBytesMax) : 0))
    const end = Math.min(bytes, Math.ceil(wanted / blockBytes) * blockBytes)
    if (this.#window.length < end - start) this.#window = Buffer.allocUnsafeSlow(end - start)
    // The window is empty if the read fails.
    this.#from = start
    this.#to = start
    readSection(this.disk, this.section, start, this.#window.subarray(0, end - start))
    this.#to = end
  }
}

/** Returns a whole section, in a buffer of its own. Errors: DATA_CORRUPT. */
export function* loadSection(file: BlockFile, name: string): Steps<ArrayBuffer> {
  const section = file.section(name)
  if (section.bytes > loadBytesMax) throw damagedFile(file.path, `section ${name} is too large`)
  const content = new Uint8Array(section.bytes)
  for (let from = 0; from < content.length; from += loadStepBytes) {
    if (from > 0) yield
    readSection(file.disk, section, from, content.subarray(from, from + loadStepBytes))
  }
  return content.buffer
}
