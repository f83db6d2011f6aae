/** The values of a column of strings or of string arrays, which stay in the file. */
import type {FieldValue} from '../../entity/document.js'
import {assert} from '../../errors/assert.js'
import type {BlockFile} from '../files/block-file.js'
import type {BlockFileWriter} from '../files/block-file-writer.js'
import {damagedFile} from '../files/block-format.js'
import type {TaskPause} from '../runtime/runtime.js'
import {narrowestArray, sectionOfItems, type TextEncoding, valueBlockBytes} from './column-format.js'
import {SectionReader, type ValueDecoder} from './section-reader.js'
import {TextBuffer, textAt, textsAt} from './text-bytes.js'

export type TextValue = string | readonly string[]

/** Far more than a request can carry, and less than the longest string of V8. */
const valueBytesMax = 256 * 1024 * 1024
const stepBytes = 64 * 1024
const stepRows = 1024

/** Asks for each value once, in ascending rows, and holds only a few of them at a time. */
export async function writeTextValues(
  writer: BlockFileWriter,
  {prefix, encoding, count}: {readonly prefix: string; readonly encoding: TextEncoding; readonly count: number},
  valueAt: (row: number) => FieldValue,
  pause: TaskPause,
): Promise<void> {
  const ends = new Float64Array(count)
  const buffer = new TextBuffer()
  let written = 0
  writer.begin(`${prefix}.values`, valueBlockBytes)
  for (let row = 0; row < count;) {
    for (const last = Math.min(count, row + stepRows); row < last && buffer.length < stepBytes; row++) {
      const value = valueAt(row)
      if (value !== null) encode(value, encoding, buffer)
      ends[row] = written + buffer.length
    }
    assert(buffer.length <= valueBytesMax, 'a value is within the limit of a request')
    writer.append(buffer.content)
    written += buffer.length
    buffer.length = 0
    if (writer.isFull) await writer.drain()
    await pause()
  }
  await writer.section(`${prefix}.ends`, narrowestArray(ends), valueBlockBytes)
}

function encode(value: NonNullable<FieldValue>, encoding: TextEncoding, buffer: TextBuffer): void {
  if (encoding === 'text') {
    assert(typeof value === 'string', 'a column of strings gets strings')
    buffer.text(value)
  } else {
    assert(typeof value === 'object', 'a column of string arrays gets arrays')
    buffer.texts(value)
  }
}

export class TextValues {
  readonly #values: SectionReader
  readonly #ends: SectionReader
  readonly #endBytes: number
  readonly #decodeEnd: ValueDecoder<number>

  /** Errors: DATA_CORRUPT. */
  constructor(file: BlockFile, prefix: string, count: number) {
    this.#values = new SectionReader(file.disk, file.section(`${prefix}.values`))
    this.#ends = new SectionReader(file.disk, sectionOfItems(file, `${prefix}.ends`, count, 4, 8))
    this.#endBytes = this.#ends.section.bytes / count
    this.#decodeEnd = this.#endBytes === 4 ? narrowEnd : wideEnd
  }

  text(row: number): string {
    return this.#read(row, textAt)
  }

  texts(row: number): readonly string[] {
    const texts = this.#read(row, textsAt)
    if (texts === null) throw damagedFile(this.#values.section.path, `row ${row} has no list of strings`)
    return texts
  }

  #read<Value>(row: number, decode: ValueDecoder<Value>): Value {
    const from = row === 0 ? 0 : this.#endOf(row - 1)
    const to = this.#endOf(row)
    if (to - from > valueBytesMax) throw damagedFile(this.#values.section.path, `a value of row ${row} is too long`)
    return this.#values.read(from, to, decode)
  }

  #endOf(row: number): number {
    return this.#ends.read(row * this.#endBytes, (row + 1) * this.#endBytes, this.#decodeEnd)
  }
}

const narrowEnd: ValueDecoder<number> = (bytes, at) => bytes.readUInt32LE(at)
const wideEnd: ValueDecoder<number> = (bytes, at) => bytes.readDoubleLE(at)
