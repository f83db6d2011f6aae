/**
 * Finds the rows whose number is in a range, without looking at each of them.
 *
 * The section `order` lists the rows that are not null by their values, so a range of values is a range of positions in
 * it, which two binary searches find. In memory the list is cut into bins, and for each border a bitmap has all rows
 * before it. The whole bins of a range are the difference of two bitmaps; only the rows at its edges are added one by one.
 *
 *     order    │ bin 0 │ bin 1 │ bin 2 │ bin 3 │ bin 4 │
 *     range         ├──┼───────────────────────┼───┤
 *                  edge   before[4] − before[1]  edge
 */

import {firstReached} from '../../entity/first-at-least.js'
import {type Bitmap, emptyBitmap, hasRow} from '../bitmap.js'
import type {Bound} from '../filter/bound.js'
import {inSteps, itemsPerStep, type Steps} from '../runtime/steps.js'
import type {ColumnNumbers} from './number-values.js'
import {addListedRows} from './row-lists.js'

/** With this many bins, the bitmaps take as much memory as the list. */
const binsMax = 32
const binRowsMin = 64

/**
 * The rows before a border. Its words before `fullEnd` are full, and those from `usedEnd` on are empty. Where values grow
 * with the rows, as times do, few words lie between the two.
 */
interface Border {
  readonly rows: Bitmap
  readonly fullEnd: number
  readonly usedEnd: number
}

export class NumberIndex {
  private constructor(
    private readonly values: ColumnNumbers,
    private readonly order: Uint32Array,
    private readonly binRows: number,
    private readonly before: readonly Border[],
  ) {}

  static *of(values: ColumnNumbers, order: Uint32Array): Steps<NumberIndex> {
    const binRows = Math.max(binRowsMin, Math.ceil(order.length / binsMax))
    let rows = emptyBitmap(values.length)
    const before = [borderOf(rows)]
    for (let from = 0; from < order.length; from += binRows) {
      rows = rows.slice()
      addListedRows(rows, order, from, Math.min(order.length, from + binRows))
      before.push(borderOf(rows))
      if (order.length > itemsPerStep) yield
    }
    return new NumberIndex(values, order, binRows, before)
  }

  /** Adds the rows whose value meets the bound or, if `isMet` is false, fails it. Null does neither. */
  addRows(target: Bitmap, bound: Bound, isMet: boolean): void {
    const end = this.order.length
    if (typeof bound === 'boolean') {
      if (bound === isMet) this.#addPositions(target, 0, end)
      return
    }
    const {operator, value} = bound
    const firstEqual = this.#firstPosition((other) => other >= value)
    const firstAbove = this.#firstPosition((other) => other > value)
    const from = operator === '<' || operator === '<=' ? 0 : operator === '>' ? firstAbove : firstEqual
    const to = operator === '>' || operator === '>=' ? end : operator === '<' ? firstEqual : firstAbove
    if (isMet === (operator !== '!=')) this.#addPositions(target, from, to)
    else {
      this.#addPositions(target, 0, from)
      this.#addPositions(target, to, end)
    }
  }

  /** Yields the rows by their values, beginning with those that have `from` or would follow it. */
  *rowsInOrder(from: number | bigint | null, isDescending: boolean): Generator<number> {
    const {order} = this
    if (isDescending) {
      const end = from === null ? order.length : this.#firstPosition((other) => other > from)
      for (let at = end - 1; at >= 0; at--) yield order[at] ?? 0
    } else {
      const first = from === null ? 0 : this.#firstPosition((other) => other >= from)
      for (let at = first; at < order.length; at++) yield order[at] ?? 0
    }
  }

  /** Calls `add` with values and numbers of accepted rows that have them; null accepts all. A value may come several times. */
  *countValues(accepted: Bitmap | null, add: (value: number | bigint, count: number) => void): Steps {
    const {order, values} = this
    yield* inSteps(order.length, (from, to) => {
      for (let at = from; at < to;) {
        const value = values[order[at] ?? 0] ?? 0
        let count = 0
        do if (accepted === null || hasRow(accepted, order[at] ?? 0)) count++
        while (++at < to && values[order[at] ?? 0] === value)
        if (count > 0) add(value, count)
      }
    })
  }

  #firstPosition(isReached: (value: number | bigint) => boolean): number {
    return firstReached(this.order.length, (at) => isReached(this.values[this.order[at] ?? 0] ?? 0))
  }

  #addPositions(target: Bitmap, from: number, to: number): void {
    const {order, binRows, before} = this
    const first = Math.ceil(from / binRows)
    // The last bin may be shorter than the others.
    const last = to === order.length ? before.length - 1 : Math.floor(to / binRows)
    const [excluded, included] = [before[first], before[last]]
    if (first >= last || excluded === undefined || included === undefined) addListedRows(target, order, from, to)
    else {
      addListedRows(target, order, from, first * binRows)
      addRowsBetween(target, excluded, included)
      addListedRows(target, order, last * binRows, to)
    }
  }
}

function borderOf(rows: Bitmap): Border {
  let [fullEnd, usedEnd] = [0, rows.length]
  while (fullEnd < usedEnd && rows[fullEnd] === 0xffff_ffff) fullEnd++
  while (usedEnd > fullEnd && rows[usedEnd - 1] === 0) usedEnd--
  return {rows, fullEnd, usedEnd}
}

function addRowsBetween(target: Bitmap, lower: Border, upper: Border): void {
  const fullEnd = Math.max(lower.usedEnd, upper.fullEnd)
  addDifference(target, upper.rows, lower.rows, lower.fullEnd, lower.usedEnd)
  target.fill(0xffff_ffff, lower.usedEnd, fullEnd)
  addDifference(target, upper.rows, lower.rows, fullEnd, upper.usedEnd)
}

/** `from` and `to` count words. */
function addDifference(target: Bitmap, rows: Bitmap, except: Bitmap, from: number, to: number): void {
  for (let at = from; at < to; at++) target[at] = (target[at] ?? 0) | ((rows[at] ?? 0) & ~(except[at] ?? 0))
}
