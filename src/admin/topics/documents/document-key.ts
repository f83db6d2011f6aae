import {readDate} from '../../../entity/field-number.js'
import type {DocumentSchema} from './document-schema.js'

/**
 * Is the same for two writes if they change the same document. In a space with date ranges, each range has ids of its own, and
 * `date` is the value of the field that chooses the range.
 */
export function documentKey({ranges}: Pick<DocumentSchema, 'ranges'>, id: string, date: unknown): string {
  if (ranges === undefined) return id
  try {
    const nanos = readDate(date)
    return `${ranges.upperBounds.findIndex((bound) => nanos < bound)} ${id}`
  } catch {
    // The router refuses such a document.
    return id
  }
}
