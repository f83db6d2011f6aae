/** Reads a file in the format of `block-format.ts`. Every function throws DATA_CORRUPT instead of returning a damaged byte. */
import {join} from 'node:path'
import type {Disk, DiskFile} from '../../env/disk.js'
import {crc32} from '../../env/files/crc32.js'
import type {FileSummary} from '../../env/files/file-summary.js'
import {tooNew} from '../../errors/too-new.js'
import {
  type BlockDirectory,
  blockChecksum,
  blockChecksumBytes,
  blockFileFormat,
  blockFileMagic,
  blockTrailerBytes,
  bytesOfArray,
  damagedFile,
  type SectionPlace,
} from './block-format.js'
import {copyShared} from './copy-shared.js'

/** A section of an open file, as plain data that any thread can read with. */
export interface FileSection extends SectionPlace {
  readonly path: string
  readonly descriptor: number
}

/** One read of the disk takes as many blocks as fit into this size, and at least one. Requests wait while they are verified and copied. */
const readBytes = 256 * 1024

export class BlockFile {
  private constructor(
    readonly disk: Disk,
    readonly path: string,
    readonly summary: FileSummary,
    private readonly file: DiskFile,
    private readonly directory: BlockDirectory,
  ) {}

  /**
   * Opens a file by its name, or by its summary, which it must then match. It reads only the directory. Errors:
   * DATA_CORRUPT, DATA_TOO_NEW.
   */
  static async open(disk: Disk, folder: string, wanted: FileSummary | string): Promise<BlockFile> {
    const name = typeof wanted === 'string' ? wanted : wanted.path
    const path = join(folder, name)
    const file = await disk.open(path, {readOnly: true}).catch((thrown: NodeJS.ErrnoException) => {
      throw thrown.code === 'ENOENT' ? damagedFile(path, 'it is missing') : thrown
    })
    try {
      const {directory, bytes, crc} = await readDirectory(file, path)
      if (typeof wanted !== 'string' && (bytes !== wanted.bytes || crc !== wanted.crc))
        throw damagedFile(path, 'another file has taken its place')
      return new BlockFile(disk, path, {path: name, bytes, crc}, file, directory)
    } catch (thrown) {
      await file.close()
      throw thrown
    }
  }

  has(section: string): boolean {
    return Object.hasOwn(this.directory.sections, section)
  }

  section(name: string): FileSection {
    const place = this.has(name) ? this.directory.sections[name] : undefined
    if (place === undefined) throw damagedFile(this.path, `it has no section ${name}`)
    return {...place, path: this.path, descriptor: this.file.descriptor}
  }

  /** Returns what the writer noted under this name, or undefined. */
  note<T>(name: string): T | undefined {
    return Object.hasOwn(this.directory.notes, name) ? (this.directory.notes[name] as T) : undefined
  }

  /** Reads a whole section into `target`, which has its size, without blocking the thread. */
  async loadInto(name: string, target: ArrayBufferView): Promise<void> {
    const section = this.section(name)
    if (target.byteLength !== section.bytes) throw damagedFile(this.path, `section ${name} has the wrong size`)
    const step = blocksWithin(section, readBytes) * section.blockBytes
    const stored = Buffer.allocUnsafe(storedRange(section, 0, Math.min(step, section.bytes)).bytes)
    for (let offset = 0; offset < section.bytes; offset += step) {
      const part = bytesOfArray(target).subarray(offset, offset + step)
      const {position, bytes} = storedRange(section, offset, part.length)
      const read = await this.file.read(stored.subarray(0, bytes), position)
      if (read !== bytes) throw damagedFile(this.path, 'it is too short')
      unpack(section, stored, offset, part)
    }
  }

  /** Returns a whole section, in a buffer of its own that any typed array can view. */
  async load(name: string): Promise<ArrayBuffer> {
    const content = new Uint8Array(this.section(name).bytes)
    await this.loadInto(name, content)
    return content.buffer
  }

  close(): Promise<void> {
    return this.file.close()
  }
}

let threadBuffer = Buffer.alloc(0)
/** Views of `threadBuffer` for one block, with and without its checksum. They are reused, because a search reads many blocks of one size. */
let single = {stored: threadBuffer, content: threadBuffer}

/** Fills `target` with the content of the section from `offset` on. It blocks the thread. */
export function readSection(disk: Disk, section: FileSection, offset: number, target: Uint8Array): void {
  if (!(offset >= 0 && offset + target.length <= section.bytes))
    throw damagedFile(section.path, `a section has no bytes ${offset} to ${offset + target.length}`)
  const {blockBytes} = section
  if (target.length === blockBytes && offset % blockBytes === 0 && blockBytes <= readBytes) {
    readBlock(disk, section, section.position + (offset / blockBytes) * (blockBytes + blockChecksumBytes), target)
    return
  }
  const step = blocksWithin(section, readBytes) * blockBytes
  for (let done = 0; done < target.length;) {
    const from = offset + done
    const count = Math.min(target.length - done, step - (from % blockBytes))
    const {position, bytes} = storedRange(section, from, count)
    if (threadBuffer.length < bytes) threadBuffer = Buffer.allocUnsafe(Math.max(bytes, 2 * readBytes))
    const read = disk.readNow(section.descriptor, threadBuffer.subarray(0, bytes), position)
    if (read !== bytes) throw damagedFile(section.path, 'it is too short')
    unpack(section, threadBuffer, from, count === target.length ? target : target.subarray(done, done + count))
    done += count
  }
}

function readBlock(disk: Disk, section: FileSection, position: number, target: Uint8Array): void {
  if (single.content.length !== target.length) {
    if (threadBuffer.length === 0) threadBuffer = Buffer.allocUnsafe(2 * readBytes)
    const stored = threadBuffer.subarray(0, target.length + blockChecksumBytes)
    single = {stored, content: stored.subarray(0, target.length)}
  }
  const {stored, content} = single
  if (disk.readNow(section.descriptor, stored, position) !== stored.length)
    throw damagedFile(section.path, 'it is too short')
  verify(section, content, stored.readUInt32LE(content.length), position)
  target.set(content)
}

function verify(section: FileSection, block: Uint8Array, checksum: number, position: number): void {
  if (checksum === blockChecksum(block, position)) return
  throw damagedFile(section.path, `the block at byte ${position} has changed since it was written`)
}

function blocksWithin({blockBytes}: SectionPlace, bytes: number): number {
  return Math.max(1, Math.floor(bytes / blockBytes))
}

/** Returns the part of the file with the blocks that hold `count` bytes of the content from `offset` on. */
function storedRange({position, bytes, blockBytes}: SectionPlace, offset: number, count: number) {
  const first = Math.floor(offset / blockBytes)
  const end = Math.ceil((offset + count) / blockBytes)
  return {
    position: position + first * (blockBytes + blockChecksumBytes),
    bytes: Math.min(bytes, end * blockBytes) - first * blockBytes + (end - first) * blockChecksumBytes,
  }
}

/** Verifies the blocks of a `storedRange`, and copies their content from `offset` on to `target`. */
function unpack(section: FileSection, stored: Buffer, offset: number, target: Uint8Array): void {
  const {blockBytes} = section
  const {position} = storedRange(section, offset, target.length)
  let skipped = offset % blockBytes
  for (let at = 0, done = 0; done < target.length; at += blockBytes + blockChecksumBytes) {
    const block = stored.subarray(at, at + Math.min(blockBytes, section.bytes - (offset + done - skipped)))
    verify(section, block, stored.readUInt32LE(at + block.length), position + at)
    const count = Math.min(block.length - skipped, target.length - done)
    copyShared(count === block.length ? block : block.subarray(skipped, skipped + count), target, done)
    done += count
    skipped = 0
  }
}

/** Also returns the size and the checksum of the whole file. */
async function readDirectory(file: DiskFile, path: string) {
  const size = await file.size()
  if (size < blockTrailerBytes) throw damagedFile(path, 'it is too short')
  const trailer = Buffer.alloc(blockTrailerBytes)
  await file.read(trailer, size - blockTrailerBytes)
  const [length, format] = [trailer.readUInt32LE(0), trailer.readUInt32LE(8)]
  const changed = () => damagedFile(path, 'its directory has changed since it was written')
  if (trailer.readUInt32LE(12) !== blockFileMagic || length > size - blockTrailerBytes) throw changed()
  const text = Buffer.alloc(length)
  await file.read(text, size - blockTrailerBytes - length)
  if (trailer.readUInt32LE(4) !== blockChecksum(text, format)) throw changed()
  if (format > blockFileFormat) throw tooNew(path, format, blockFileFormat)
  const directory = parseDirectory(text, size - blockTrailerBytes - length)
  if (directory === null) throw damagedFile(path, 'its directory is malformed')
  return {directory, bytes: size, crc: crc32(trailer, crc32(text, directory.crc))}
}

/** Returns null unless every section ends before byte `end`, so that the size of the file bounds what readers allocate. */
function parseDirectory(text: Buffer, end: number): BlockDirectory | null {
  const isWhole = (value: number) => Number.isSafeInteger(value) && value >= 0
  const isPlace = (place: SectionPlace) =>
    [place.position, place.bytes, place.blockBytes - 1, place.blockBytes].every(isWhole) &&
    place.position + storedRange(place, 0, place.bytes).bytes <= end
  try {
    const directory = JSON.parse(text.toString()) as BlockDirectory
    const {sections, notes, crc} = directory
    return Object.values(sections).every(isPlace) && notes instanceof Object && crc >>> 0 === crc ? directory : null
  } catch {
    return null
  }
}
