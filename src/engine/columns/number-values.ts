/** The values of a column of numbers: a typed array in the file. */
import type {FieldValue} from '../../entity/document.js'
import {assert} from '../../errors/assert.js'
import type {Steps} from '../runtime/steps.js'
import {type ColumnPlace, type NumberEncoding, sectionOfItems} from './column-format.js'
import {loadSection, SectionReader, type ValueDecoder} from './section-reader.js'

export type ColumnNumbers = Int32Array | BigInt64Array | Float32Array | Float64Array

interface Layout {
  readonly array: {new (buffer: ArrayBuffer): ColumnNumbers; readonly BYTES_PER_ELEMENT: number}
  readonly decode: ValueDecoder<number | bigint>
}

const layouts: Readonly<Record<NumberEncoding, Layout>> = {
  int32: {array: Int32Array, decode: (bytes, at) => bytes.readInt32LE(at)},
  int64: {array: BigInt64Array, decode: (bytes, at) => bytes.readBigInt64LE(at)},
  float32: {array: Float32Array, decode: (bytes, at) => bytes.readFloatLE(at)},
  float64: {array: Float64Array, decode: (bytes, at) => bytes.readDoubleLE(at)},
}

const stepRows = 4096

/** Asks for each value once, in ascending rows. */
export function* collectNumbers(
  encoding: NumberEncoding,
  count: number,
  valueAt: (row: number) => FieldValue,
): Steps<ColumnNumbers> {
  const {array} = layouts[encoding]
  const values = new array(new ArrayBuffer(count * array.BYTES_PER_ELEMENT))
  for (let row = 0; row < count; row++) {
    const value = valueAt(row)
    assert(typeof value === 'number' || typeof value === 'bigint' || value === null, 'a column of numbers gets numbers')
    if (value !== null) values[row] = value
    if (row % stepRows === stepRows - 1) yield
  }
  return values
}

export class NumberValues {
  readonly #layout: Layout
  readonly #width: number
  readonly #reader: SectionReader

  /** Errors: DATA_CORRUPT. */
  constructor(
    private readonly place: ColumnPlace,
    private readonly encoding: NumberEncoding,
    /** The encoding of the field, which is wider than that of the file if it was widened since. */
    private readonly wanted: NumberEncoding,
  ) {
    const {file, prefix, count} = place
    this.#layout = layouts[encoding]
    this.#width = this.#layout.array.BYTES_PER_ELEMENT
    this.#reader = new SectionReader(file.disk, sectionOfItems(file, `${prefix}.values`, count, this.#width))
  }

  at(row: number): number | bigint {
    const value = this.#reader.read(row * this.#width, (row + 1) * this.#width, this.#layout.decode)
    return this.wanted === this.encoding ? value : this.wanted === 'int64' ? BigInt(value) : Number(value)
  }

  *all(): Steps<ColumnNumbers> {
    const {file, prefix, count} = this.place
    if (this.wanted !== this.encoding) return yield* collectNumbers(this.wanted, count, (row) => this.at(row))
    return new this.#layout.array(yield* loadSection(file, `${prefix}.values`))
  }
}
