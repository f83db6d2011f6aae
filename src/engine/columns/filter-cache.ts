/**
 * The rows of the filters that a segment has met last, and more than once. A segment never changes, so no entry becomes wrong.
 *
 * Many filters never come again, such as those with the present time. Cached, their bitmaps would be promoted to the heap's
 * old generation, and stay in memory long after their eviction.
 */

import {createHash} from 'node:crypto'
import {type Condition, type Filter, isGroup} from '../../entity/document.js'
import {oncePer} from '../../entity/maps.js'
import type {RowSet} from '../bitmap.js'

const entriesMax = 64
const bytesMax = 4 * 1024 * 1024
/** A longer key is replaced by its digest. */
const keyUnitsMax = 256

export class FilterCache {
  /** The entry that was used longest ago comes first. A filter that was met once has no rows. */
  readonly #entries = new Map<string, RowSet | undefined>()
  #lastKey = ''

  get(filter: Filter): RowSet | undefined {
    const key = keyOf(filter)
    const rows = this.#entries.get(key)
    if (rows === undefined || key === this.#lastKey) return rows
    this.#entries.delete(key)
    this.#set(key, rows)
    return rows
  }

  /** Returns `rows`, or those of an equal filter that were kept meanwhile. */
  keep(filter: Filter, rows: RowSet): RowSet {
    const known = this.get(filter)
    if (known !== undefined) return known
    const isRepeated = this.#entries.delete(keyOf(filter))
    // All bitmaps of a segment have the same size.
    const capacity = Math.min(entriesMax, bytesMax / rows.bitmap.byteLength)
    for (const key of this.#entries.keys()) {
      if (this.#entries.size + 1 <= capacity) break
      this.#entries.delete(key)
    }
    this.#set(keyOf(filter), isRepeated ? rows : undefined)
    return rows
  }

  #set(key: string, rows: RowSet | undefined): void {
    this.#entries.set(key, rows)
    this.#lastKey = key
  }
}

/** One filter meets many segments. */
const keyOf = oncePer((filter: Filter) => {
  const text = textOf(filter)
  return text.length > keyUnitsMax ? createHash('sha256').update(text).digest('base64') : text
})

/** A number and a bigint that are printed alike may differ, so the type is part of the text. */
function textOf(part: Filter | Condition): string {
  if (isGroup(part)) return `${part.operator}(${part.conditions.map(textOf).join()})`
  const {field, operator, value} = part
  const typed = (one: unknown) => (typeof one === 'string' ? JSON.stringify(one) : typeof one + one)
  const test = operator === 'SOME' ? JSON.stringify([part.path, part.test]) : ''
  return `${JSON.stringify(field)}${operator}${test}${typeof value === 'object' ? `[${value.map(typed)}]` : typed(value)}`
}
