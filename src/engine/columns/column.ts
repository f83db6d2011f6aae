/**
 * One field of a segment. Its values stay in the file. Its index is loaded by the first filter that needs it, or built
 * if the field had none when the segment was written, and then stays in memory.
 */
import type {Condition, ElementCondition, FieldValue} from '../../entity/document.js'
import type {FieldType} from '../../entity/field.js'
import {assert} from '../../errors/assert.js'
import {addRow, type Bitmap, emptyBitmap, fullBitmap, hasRow, nextRow, rowsInBoth} from '../bitmap.js'
import {readSection} from '../files/block-file.js'
import {bytesOfArray} from '../files/block-format.js'
import {boundOf, isNullTest, isTerms, isWords, type RangeCondition, type TermCondition} from '../filter/bound.js'
import {conditionTest, elementTest} from '../filter/evaluate.js'
import {filteredValue, type Scalar, scalarReader} from '../filter/json-terms.js'
import {itemsPerStep, SharedSteps, type Steps} from '../runtime/steps.js'
import {
  type ColumnEncoding,
  type ColumnPlace,
  columnEncodingOf,
  isTextEncoding,
  type NumberEncoding,
  type TextEncoding,
} from './column-format.js'
import {type ColumnSpec, defaultValueOf} from './column-spec.js'
import {isAbridged} from './dictionary.js'
import {NumberIndex} from './number-index.js'
import {NumberValues} from './number-values.js'
import {addAllRows, addOtherRows, loadRowList} from './row-lists.js'
import {rowsByValue} from './sort-rows.js'
import {StringIndex, StringIndexBuilder} from './string-index.js'
import {type TextValue, TextValues} from './text-values.js'

export interface SegmentColumn {
  readonly type: FieldType
  value(row: number): FieldValue
  /** Gets the index ready, and returns whether the column has one. */
  prepareIndex(): Steps<boolean>
  /** Adds the rows that meet the condition or, if `isMet` is false, all others. The column must have an index. */
  addRows(target: Bitmap, condition: Condition, isMet: boolean): Steps
  /** Counts the values of the accepted rows by the index, or returns false if there is none. Null accepts all rows. */
  countValues?(path: string | undefined, accepted: Bitmap | null, add: AddCount): Steps<boolean>
  /** The different scalars of a column of texts with their rows, and the rows that may have others. Null if there are very many. */
  scalars?(path: string | undefined): Steps<ListedScalars | null>
  /** Only a column of numbers knows the order of its rows. `nulls` are in no order. */
  ordered?(): Steps<{readonly index: NumberIndex; readonly nulls: Bitmap | null}>
}

export interface ListedScalars {
  readonly listed: {readonly value: Scalar; readonly rows: Uint32Array}[]
  readonly withLong: Bitmap
}

/** They are sorted in one step. */
const listedMax = 10_000

/** A value may be added several times. */
export type AddCount = (value: Scalar, count: number) => void

/** `encoding` is that of the file. Errors: DATA_CORRUPT. */
export function storedColumn(place: ColumnPlace, type: FieldType, encoding: ColumnEncoding): SegmentColumn {
  return isTextEncoding(encoding) ? new TextColumn(place, type, encoding) : new NumberColumn(place, type, encoding)
}

/** A field that was added after the segment was written. */
export class AbsentColumn implements SegmentColumn {
  readonly type: FieldType

  constructor(
    private readonly spec: ColumnSpec,
    private readonly count: number,
  ) {
    this.type = spec.type
  }

  value(): FieldValue {
    return defaultValueOf(this.spec)
  }

  // biome-ignore lint/correctness/useYield: there is nothing to load
  *prepareIndex(): Steps<boolean> {
    return true
  }

  // biome-ignore lint/correctness/useYield: one value decides for all rows
  *addRows(target: Bitmap, condition: Condition, isMet: boolean): Steps {
    if (conditionTest(condition, this.type)(this.value()) === isMet) target.set(fullBitmap(this.count))
  }
}

/** What columns of numbers and of texts share: null meets no condition but `IS NULL`. */
abstract class NullableColumn implements SegmentColumn {
  #nulls: Bitmap | null | undefined

  constructor(
    protected readonly place: ColumnPlace,
    readonly type: FieldType,
  ) {}

  abstract value(row: number): FieldValue
  abstract prepareIndex(): Steps<boolean>
  /** Adds the rows with an element that is in the list, or that passes the test. */
  protected abstract addElements(target: Bitmap, condition: TermCondition | ElementCondition): Steps
  /** As `addRows`, but it adds no row that is null. */
  protected abstract addRange(target: Bitmap, condition: RangeCondition, isMet: boolean): Steps

  *addRows(target: Bitmap, condition: Condition, isMet: boolean): Steps {
    const {nulls, place} = this
    const areNullsAdded = isMet === (condition.operator === 'IS NULL')
    if (areNullsAdded && nulls !== null) addAllRows(target, nulls)
    assert(!isWords(condition), 'words are looked up in the full-text index')
    if (isNullTest(condition)) {
      if (!areNullsAdded) addOtherRows(target, place.count, nulls ?? emptyBitmap(place.count))
    } else if (!isTerms(condition) && condition.operator !== 'SOME') yield* this.addRange(target, condition, isMet)
    else if (isMet === (condition.operator !== 'NOT IN')) yield* this.addElements(target, condition)
    else {
      const excluded = nulls?.slice() ?? emptyBitmap(place.count)
      yield* this.addElements(excluded, condition)
      addOtherRows(target, place.count, excluded)
    }
  }

  protected isNull(row: number): boolean {
    const {nulls} = this
    return nulls !== null && hasRow(nulls, row)
  }

  /** Null if every row has a value. */
  protected get nulls(): Bitmap | null {
    if (this.#nulls === undefined) this.#nulls = readNulls(this.place)
    return this.#nulls
  }
}

function readNulls({file, prefix, count}: ColumnPlace): Bitmap | null {
  if (!file.has(`${prefix}.nulls`)) return null
  const nulls = emptyBitmap(count)
  readSection(file.disk, file.section(`${prefix}.nulls`), 0, bytesOfArray(nulls))
  return rowsInBoth(nulls, fullBitmap(count))
}

class NumberColumn extends NullableColumn {
  readonly #values: NumberValues
  readonly #index = new SharedSteps(() => this.#loadIndex())

  constructor(place: ColumnPlace, type: FieldType, encoding: NumberEncoding) {
    super(place, type)
    this.#values = new NumberValues(place, encoding, columnEncodingOf(type) as NumberEncoding)
  }

  value(row: number): FieldValue {
    return this.isNull(row) ? null : this.#values.at(row)
  }

  *prepareIndex(): Steps<boolean> {
    yield* this.#index.result()
    return true
  }

  *countValues(_path: string | undefined, accepted: Bitmap | null, add: AddCount): Steps<boolean> {
    yield* (yield* this.#index.result()).countValues(accepted, add)
    return true
  }

  *ordered() {
    return {index: yield* this.#index.result(), nulls: this.nulls}
  }

  protected *addElements(target: Bitmap, condition: TermCondition | ElementCondition): Steps {
    assert(isTerms(condition), 'numbers have no prefixes')
    for (const [at, value] of condition.value.entries()) {
      assert(typeof value !== 'string', 'numbers are compared with numbers')
      yield* this.addRange(target, {field: condition.field, operator: '=', value}, true)
      if (at % 128 === 127) yield
    }
  }

  protected *addRange(target: Bitmap, condition: RangeCondition, isMet: boolean): Steps {
    const index = yield* this.#index.result()
    index.addRows(target, boundOf(this.type, condition.operator, condition.value), isMet)
  }

  *#loadIndex(): Steps<NumberIndex> {
    const {file, prefix, count} = this.place
    const values = yield* this.#values.all()
    const name = `${prefix}.order`
    const order = yield* file.has(name) ? loadRowList(file, name, count) : rowsByValue(values, this.nulls)
    return yield* NumberIndex.of(values, order)
  }
}

class TextColumn extends NullableColumn {
  readonly #values: TextValues
  readonly #index = new SharedSteps(() => this.#loadIndex())

  constructor(
    place: ColumnPlace,
    type: FieldType,
    private readonly encoding: TextEncoding,
  ) {
    super(place, type)
    this.#values = new TextValues(place.file, place.prefix, place.count)
  }

  value(row: number): TextValue | null {
    if (this.isNull(row)) return null
    return this.encoding === 'text' ? this.#values.text(row) : this.#values.texts(row)
  }

  *prepareIndex(): Steps<boolean> {
    return (yield* this.#index.result()) !== null
  }

  *countValues(path: string | undefined, accepted: Bitmap | null, add: AddCount): Steps<boolean> {
    const index = yield* this.#index.result()
    if (index === null) return false
    const scalarOf = scalarReader(path)
    const withLong = yield* index.visitTerms(path, (text, term) => {
      const scalar = scalarOf(text)
      const count = scalar === null ? 0 : index.countOf(term, accepted)
      if (scalar !== null && count > 0) add(scalar, count)
      return count
    })
    yield* this.#visitElements(accepted === null ? withLong : rowsInBoth(withLong, accepted), (element) => {
      const scalar = isAbridged(element) ? scalarOf(element) : null
      if (scalar !== null) add(scalar, 1)
    })
    return true
  }

  *scalars(path: string | undefined): Steps<ListedScalars | null> {
    const index = yield* this.#index.result()
    if (index === null) return null
    const [scalarOf, listed]: [ReturnType<typeof scalarReader>, ListedScalars['listed']] = [scalarReader(path), []]
    const withLong = yield* index.visitTerms(path, (text, term) => {
      const value = listed.length > listedMax ? null : scalarOf(text)
      if (value !== null) listed.push({value, rows: index.rowsOf(term)})
      return 0
    })
    return listed.length > listedMax ? null : {listed, withLong}
  }

  protected *addElements(target: Bitmap, condition: TermCondition | ElementCondition): Steps {
    const index = yield* this.#index.result()
    assert(index !== null, 'the column has an index')
    if (isTerms(condition)) return yield* index.addRows(target, condition.value as readonly string[])
    const passes = elementTest(condition)
    const withLong = yield* index.visitTerms(condition.path, (text, term) =>
      passes(text) ? index.addTerm(target, term) : 0,
    )
    yield* this.#visitElements(withLong, (element, row) => passes(element) && addRow(target, row))
  }

  protected addRange(): never {
    assert(false, 'a range is over numbers')
  }

  /** Reads the rows, and visits the different elements of each. */
  *#visitElements(rows: Bitmap, visit: (element: string, row: number) => void): Steps {
    for (let row = nextRow(rows, 0), items = 0; row >= 0; row = nextRow(rows, row + 1)) {
      const elements = this.#elements(row) ?? []
      for (const element of typeof elements === 'string' ? [elements] : new Set(elements)) visit(element, row)
      items += readingCost(elements)
      if (items < itemsPerStep) continue
      items = 0
      yield
    }
  }

  #elements(row: number): TextValue | null {
    return filteredValue(this.value(row), this.type) as TextValue | null
  }

  *#loadIndex(): Steps<StringIndex | null> {
    const {file, prefix, count} = this.place
    if (StringIndex.isStored(file, prefix)) return yield* StringIndex.load(file, prefix, count)
    const builder = new StringIndexBuilder(count)
    for (let row = 0, items = 0; row < count && !builder.isTooLarge; row++) {
      const value = this.#elements(row)
      builder.add(value)
      items += readingCost(value)
      if (items < itemsPerStep) continue
      items = 0
      yield
    }
    return yield* builder.finish()
  }
}

/** As `readingCost`, for the scalars at a path. JSON must be parsed for them. */
export function scalarsCost(value: FieldValue, path: string | undefined): number {
  return readingCost(value) * (path === undefined ? 1 : 16)
}

/** Returns about how many items of a simple loop take as long as reading the value. */
export function readingCost(value: FieldValue): number {
  if (typeof value === 'string') return 16 + value.length / 8
  return typeof value === 'object' && value !== null ? value.reduce((sum, text) => sum + readingCost(text), 16) : 16
}
