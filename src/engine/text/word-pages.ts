import type {Disk} from '../../env/disk.js'
import {SectionReader} from '../columns/section-reader.js'
import type {FileSection} from '../files/block-file.js'
import {TextCodeReader} from './text-codes.js'

/** Reads the section `words`. Whoever walks forwards through a part of it has a fork, which reads ahead there. */
export class WordPages {
  readonly #reader: SectionReader

  constructor(
    private readonly disk: Disk,
    readonly section: FileSection,
  ) {
    this.#reader = new SectionReader(disk, section)
  }

  fork(): WordPages {
    return new WordPages(this.disk, this.section)
  }

  /** The result is valid until the next call. Errors: DATA_CORRUPT. */
  read(position: number, bytes: number): TextCodeReader {
    const {path} = this.section
    return this.#reader.read(
      position,
      position + bytes,
      (buffer, from, to) => new TextCodeReader(path, buffer, from, to),
    )
  }
}
