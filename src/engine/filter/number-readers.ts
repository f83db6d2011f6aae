import {FieldType} from '../../entity/field.js'
import {readDate, readDouble, readFloat, readInt, readLong} from '../../entity/field-number.js'

/** The parser for a number in a condition, and the name that Vearch's error uses for the type. */
export const numberReaders = new Map<
  FieldType,
  {readonly label: string; readonly read: (value: unknown) => number | bigint}
>([
  [FieldType.int, {label: 'INT', read: readInt}],
  [FieldType.long, {label: 'LONG', read: readLong}],
  [FieldType.float, {label: 'FLOAT', read: readFloat}],
  [FieldType.double, {label: 'FLOAT64', read: readDouble}],
  [FieldType.date, {label: 'date', read: readDate}],
])
