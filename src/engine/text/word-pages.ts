import type {Disk} from '../../env/disk.js'
import {type FileSection, readSection} from '../files/block-file.js'
import {damagedFile} from '../files/block-format.js'
import {TextBytesReader} from './text-bytes.js'

/** Limit on what one read takes beyond the bytes that are asked for. */
const aheadBytesMax = 32 * 1024

/** Reads parts of a section through a buffer of whole pages. It reads further ahead while one read follows the other. */
export class WordPages {
  #buffer = new Uint8Array(0)
  /** The part of the section that the buffer has. */
  #from = 0
  #to = 0

  constructor(
    private readonly disk: Disk,
    private readonly section: FileSection,
  ) {}

  /** Returns a reader of the same section with a buffer of its own. */
  fork(): WordPages {
    return new WordPages(this.disk, this.section)
  }

  /** The result is valid until the next call. Errors: DATA_CORRUPT. */
  read(position: number, bytes: number): TextBytesReader {
    if (position < this.#from || position + bytes > this.#to) this.#load(position, position + bytes)
    const at = position - this.#from
    return new TextBytesReader(this.section.path, this.#buffer, at, at + bytes)
  }

  #load(first: number, end: number): void {
    const {path, bytes, blockBytes} = this.section
    if (first < 0 || end > bytes) throw damagedFile(path, `its words have no bytes ${first} to ${end}`)
    const isSequel = first >= this.#from && first <= this.#to
    const ahead = isSequel ? Math.min(aheadBytesMax, this.#to - this.#from) : 0
    const from = first - (first % blockBytes)
    const to = Math.min(bytes, Math.ceil((end + ahead) / blockBytes) * blockBytes)
    if (this.#buffer.length < to - from) this.#buffer = new Uint8Array(to - from)
    // A read that fails leaves nothing that could be taken for content.
    this.#to = this.#from
    readSection(this.disk, this.section, from, this.#buffer.subarray(0, to - from))
    this.#from = from
    this.#to = to
  }
}
