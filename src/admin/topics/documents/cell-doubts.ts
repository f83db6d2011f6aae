/** Finds the cells that a field takes, but perhaps not as they were meant. The first rows of a file do not show all of them. Pure. */
import {FieldType} from '../../../entity/field.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {isCode} from './column-type.js'
import {numberTypes} from './conventions.js'
import {epochUnit} from './written-date.js'
import {currencyIn} from './written-number.js'

/** Returns the check for the cells of one column, in their order; null if its type leaves no doubt. */
export function doubtsAbout(type: FieldType): ((cell: unknown) => Text | null) | null {
  const isDate = type === FieldType.date
  if (!isDate && !numberTypes.includes(type)) return null
  let first: {readonly unit: unknown; readonly text: string} | undefined
  return (cell) => {
    if (!isDate && isCode(cell)) return sentence`it looks like a code, but only its number is stored`
    const text = String(cell)
    const unit = isDate ? /^-?\d+$/.test(text) && epochUnit(text) : currencyIn(text)
    if (!unit) return null
    first ??= {unit, text}
    if (unit === first.unit) return null
    return isDate
      ? sentence`by its size, it is read in another unit of time than ${first.text}`
      : sentence`it has another currency than ${first.text}, but only its number is stored`
  }
}
