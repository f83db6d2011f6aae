/** Finds fields that a record should not have (`docs/metadata.md`). */

import {nearestName} from '../../../config/nearest.js'
import {isObject} from '../../../entity/json.js'
import type {ParsedKey} from '../../../meta/keys.js'
import type {Fields} from '../../session/records/record-fields.js'
import {fieldsOfKind} from '../../session/records/record-kinds.js'

/**
 * `v3.5`: the fields that Vearch itself writes. `vearchctl`: those and the fields that this program's masters and
 * servers add.
 */
export const schemas = ['vearchctl', 'v3.5'] as const
export type Schema = (typeof schemas)[number]

export interface UnknownField {
  /** For example `partitions[2].replcas`. */
  readonly path: string
  /** The known field with the most similar name, if there is one. */
  readonly nearest: string | null
}

export function unknownFields(kind: ParsedKey['kind'], value: unknown, schema: Schema): UnknownField[] {
  const among = (withOwn: boolean) => {
    const fields = fieldsOfKind(kind, {withOwn})
    return fields === null ? [] : search(value, fields, '')
  }
  const unknown = among(true)
  if (schema === 'vearchctl') return unknown
  // A field that this program writes is no typing error, although Vearch does not know it.
  const paths = new Set(unknown.map(({path}) => path))
  return among(false).map(({path, nearest}) => ({path, nearest: paths.has(path) ? nearest : null}))
}

function search(value: unknown, fields: Fields, path: string): UnknownField[] {
  const {'[]': ofElement, '*': ofEach} = fields
  if (ofElement != null) {
    return Array.isArray(value) ? value.flatMap((element, at) => search(element, ofElement, `${path}[${at}]`)) : []
  }
  if (!isObject(value)) return []
  return Object.entries(value).flatMap(([name, inner]) => {
    const at = path === '' ? name : `${path}.${name}`
    if (ofEach != null) return search(inner, ofEach, at)
    if (!Object.hasOwn(fields, name)) return [{path: at, nearest: nearestName(name, Object.keys(fields))}]
    const known = fields[name]
    return known == null ? [] : search(inner, known, at)
  })
}
