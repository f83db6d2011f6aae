/** Writes a file in the format of `block-format.ts`, one section after the other. It does not fsync: a checkpoint does. */
import {basename} from 'node:path'
import type {Disk, DiskFile} from '../../env/disk.js'
import {crc32} from '../../env/files/crc32.js'
import type {FileSummary} from '../../env/files/file-summary.js'
import {assert} from '../../errors/assert.js'
import {
  type BlockDirectory,
  blockChecksum,
  blockChecksumBytes,
  blockFileFormat,
  blockFileMagic,
  blockTrailerBytes,
  bytesOfArray,
  type SectionPlace,
} from './block-format.js'

/** Bytes are collected up to this size for one write, during which a request may wait for the core. */
const writeBytes = 256 * 1024
/** For sections that are read whole. */
const largeBlockBytes = 64 * 1024

/**
 * Creates the file with what `fill` writes, and returns its summary, which has the file's name as its path. No file
 * remains after an error.
 */
export async function writeBlockFile(
  disk: Disk,
  path: string,
  fill: (writer: BlockFileWriter) => Promise<void>,
): Promise<FileSummary> {
  // An existing file may be linked from a checkpoint, so it must not be overwritten.
  await disk.remove(path)
  try {
    const file = await disk.open(path, {create: true})
    const writer = new BlockFileWriter(file)
    try {
      await fill(writer)
      return {path: basename(path), ...(await writer.finish())}
    } finally {
      await writer.settled()
      await file.close()
    }
  } catch (thrown) {
    await disk.remove(path)
    throw thrown
  }
}

export class BlockFileWriter {
  readonly #sections: Record<string, SectionPlace> = {}
  readonly #notes: Record<string, unknown> = {}
  #section = {position: 0, bytes: 0, blockBytes: 0}
  /** The bytes that are not written yet. They end with `#blockFill` bytes of a block that has no checksum yet. */
  #buffer = Buffer.allocUnsafe(4096)
  /** The disk takes the bytes of this buffer while the other one is filled. */
  #spare = Buffer.alloc(0)
  #writing: Promise<unknown> = Promise.resolve()
  #buffered = 0
  #blockFill = 0
  #written = 0
  #crc = 0

  constructor(private readonly file: DiskFile) {}

  /** Whether the caller should await `drain` before it appends more. */
  get isFull(): boolean {
    return this.#buffered >= writeBytes
  }

  /** Stores a value that JSON can hold. */
  note(name: string, value: unknown): void {
    this.#notes[name] = value
  }

  /** Ends the current section and begins another. */
  begin(name: string, blockBytes = largeBlockBytes): void {
    assert(!Object.hasOwn(this.#sections, name) && blockBytes > 0, `${name} is a new section`)
    this.#endBlock()
    this.#section = {position: this.#written + this.#buffered, bytes: 0, blockBytes}
    this.#sections[name] = this.#section
  }

  /** Copies the bytes to the end of the current section. */
  append(bytes: Uint8Array): void {
    const {blockBytes} = this.#section
    assert(blockBytes > 0, 'a section has begun')
    this.#section.bytes += bytes.length
    for (let from = 0; from < bytes.length;) {
      const count = Math.min(bytes.length - from, blockBytes - this.#blockFill)
      this.#put(count === bytes.length ? bytes : bytes.subarray(from, from + count))
      this.#blockFill += count
      from += count
      if (this.#blockFill === blockBytes) this.#endBlock()
    }
  }

  /** Writes a whole section. */
  async section(name: string, content: ArrayBufferView, blockBytes?: number): Promise<void> {
    const bytes = bytesOfArray(content)
    this.begin(name, blockBytes)
    for (let from = 0; from < bytes.length; from += writeBytes) {
      this.append(bytes.subarray(from, from + writeBytes))
      if (this.isFull) await this.drain()
    }
  }

  /** Waits for the previous write, throws its error, and starts to write the complete blocks in the background. */
  async drain(): Promise<void> {
    const full = this.#buffer
    const complete = full.subarray(0, this.#buffered - this.#blockFill)
    this.#crc = crc32(complete, this.#crc)
    await this.#writing
    this.#writing = this.file.write(complete, this.#written)
    // A failure is thrown by the next `drain` or by `finish`, so it is no unhandled rejection.
    void this.settled()
    this.#written += complete.length
    this.#buffer = this.#spare.length < full.length ? Buffer.allocUnsafe(full.length) : this.#spare
    this.#spare = full
    this.#buffered = full.copy(this.#buffer, 0, complete.length, this.#buffered)
  }

  /** Resolves when no write is running, whether or not the last one has failed. */
  async settled(): Promise<void> {
    await this.#writing.catch(() => {})
  }

  async finish(): Promise<Omit<FileSummary, 'path'>> {
    this.#endBlock()
    const crc = crc32(this.#buffer.subarray(0, this.#buffered), this.#crc)
    const content: BlockDirectory = {sections: this.#sections, notes: this.#notes, crc}
    const directory = Buffer.from(JSON.stringify(content))
    const trailer = Buffer.alloc(blockTrailerBytes)
    trailer.writeUInt32LE(directory.length, 0)
    trailer.writeUInt32LE(blockChecksum(directory, blockFileFormat), 4)
    trailer.writeUInt32LE(blockFileFormat, 8)
    trailer.writeUInt32LE(blockFileMagic, 12)
    this.#put(directory)
    this.#put(trailer)
    await this.drain()
    await this.#writing
    return {bytes: this.#written, crc: this.#crc}
  }

  #endBlock(): void {
    if (this.#blockFill === 0) return
    const start = this.#buffered - this.#blockFill
    const checksum = blockChecksum(this.#buffer.subarray(start, this.#buffered), this.#written + start)
    this.#buffered = this.#buffer.writeUInt32LE(checksum, this.#buffered)
    this.#blockFill = 0
  }

  /** Leaves room for a checksum after the bytes. */
  #put(bytes: Uint8Array): void {
    const needed = this.#buffered + bytes.length + blockChecksumBytes
    if (needed > this.#buffer.length) {
      const larger = Buffer.allocUnsafe(Math.max(needed, 2 * this.#buffer.length))
      this.#buffer.copy(larger, 0, 0, this.#buffered)
      this.#buffer = larger
    }
    this.#buffer.set(bytes, this.#buffered)
    this.#buffered += bytes.length
  }
}
