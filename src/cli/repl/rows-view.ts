import type {Listing} from '../../admin/session/listing.js'
import {isObject} from '../../entity/json.js'
import {jsonText} from '../output/output.js'
import {type Result, shown, type View} from '../output/view.js'

/** A result from values that did not come from a command. Objects get a column for each field. */
export function resultOf(
  values: readonly unknown[],
  {fields = fieldsOf(values), ...listing}: Partial<Listing<unknown>> & {readonly fields?: readonly string[]} = {},
): Result<unknown> {
  return shown({source: null, warnings: [], ...listing, rows: values}, viewOf(fields))
}

function fieldsOf(values: readonly unknown[]): string[] {
  return [...new Set(values.flatMap((value) => (isObject(value) ? Object.keys(value) : [])))]
}

function viewOf(fields: readonly string[]): View<unknown> {
  if (fields.length === 0) return {columns: {value: {get: (value) => value}}, name: valueText}
  const naming = ['id', 'name'].find((field) => fields.includes(field)) ?? fields[0] ?? ''
  const get = (value: unknown, field: string) => (isObject(value) ? value[field] : undefined)
  return {
    columns: Object.fromEntries(
      fields.map((field) => [field.toLowerCase(), {get: (value) => get(value, field), narrow: 'cut'}]),
    ),
    name: (value) => valueText(get(value, naming)),
  }
}

export function valueText(value: unknown): string {
  return typeof value === 'object' && value !== null ? jsonText(value) : String(value ?? '')
}
