/**
 * One field of a segment. Its values stay in the file. Its index is loaded by the first filter that needs it, or built
 * if the field had none when the segment was written, and then stays in memory.
 */
import type {Condition, FieldValue} from '../../entity/document.js'
import type {FieldType} from '../../entity/field.js'
import {assert} from '../../errors/assert.js'
import {type Bitmap, emptyBitmap, fullBitmap, hasRow, rowsInBoth} from '../bitmap.js'
import {type BlockFile, readSection} from '../files/block-file.js'
import {bytesOfArray} from '../files/block-format.js'
import {boundOf, isNullTest, isTerms, type RangeCondition, type TermCondition} from '../filter/bound.js'
import {conditionTest} from '../filter/evaluate.js'
import {itemsPerStep, SharedSteps, type Steps} from '../runtime/steps.js'
import {type ColumnEncoding, isTextEncoding, type NumberEncoding, type TextEncoding} from './column-format.js'
import {type ColumnSpec, defaultValueOf} from './column-spec.js'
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
}

export interface ColumnPlace {
  readonly file: BlockFile
  readonly prefix: string
  readonly count: number
}

/** Errors: DATA_CORRUPT. */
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
  /** As `addRows`, but it adds no row that is null. */
  protected abstract addValues(target: Bitmap, condition: RangeCondition | TermCondition, isMet: boolean): Steps

  *addRows(target: Bitmap, condition: Condition, isMet: boolean): Steps {
    const {nulls, place} = this
    const areNullsAdded = isMet === (condition.operator === 'IS NULL')
    if (areNullsAdded && nulls !== null) addAllRows(target, nulls)
    if (!isNullTest(condition)) yield* this.addValues(target, condition, isMet)
    else if (!areNullsAdded) addOtherRows(target, place.count, nulls ?? emptyBitmap(place.count))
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
    this.#values = new NumberValues(place.file, place.prefix, place.count, encoding)
  }

  value(row: number): FieldValue {
    return this.isNull(row) ? null : this.#values.at(row)
  }

  *prepareIndex(): Steps<boolean> {
    yield* this.#index.result()
    return true
  }

  protected *addValues(target: Bitmap, condition: RangeCondition | TermCondition, isMet: boolean): Steps {
    assert(!isTerms(condition), 'a condition on numbers is a range')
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

  protected *addValues(target: Bitmap, condition: RangeCondition | TermCondition, isMet: boolean): Steps {
    const index = yield* this.#index.result()
    assert(isTerms(condition) && index !== null, 'a condition on texts has terms, and the column an index')
    if (isMet === (condition.operator === 'IN')) return yield* index.addRows(target, condition.value)
    const excluded = this.nulls?.slice() ?? emptyBitmap(this.place.count)
    yield* index.addRows(excluded, condition.value)
    addOtherRows(target, this.place.count, excluded)
  }

  *#loadIndex(): Steps<StringIndex | null> {
    const {file, prefix, count} = this.place
    if (StringIndex.isStored(file, prefix)) return yield* StringIndex.load(file, prefix, count)
    const builder = new StringIndexBuilder(count)
    for (let row = 0, items = 0; row < count && !builder.isTooLarge; row++) {
      const value = this.value(row)
      builder.add(value)
      items += readingCost(value)
      if (items < itemsPerStep) continue
      items = 0
      yield
    }
    return yield* builder.finish()
  }
}

/** Returns about how many items of a simple loop take as long as reading the value. */
export function readingCost(value: FieldValue): number {
  if (typeof value === 'string') return 16 + value.length / 8
  return typeof value === 'object' && value !== null ? value.reduce((sum, text) => sum + readingCost(text), 16) : 16
}
