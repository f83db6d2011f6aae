/** What the engine knows of a vector field, as plain data that can go to any thread. */

import {FieldType, isNormalised} from '../../entity/field.js'
import {oncePer} from '../../entity/maps.js'
import {fieldSince, type Space} from '../../entity/space.js'
import type {Effort, Params, Structure} from '../index-types/index-type.js'
import {vectorIndexType} from '../index-types/registry.js'
import {indexMetric} from '../metric.js'
import {vectorIndexOf} from '../space-indexes.js'
import type {VectorShape} from './stored-vectors.js'

export interface VectorField extends VectorShape {
  readonly name: string
  /** Whether routers scale the vectors and the queries to length 1. */
  readonly isNormalised: boolean
  /** The type of the index; FLAT for a field without one. */
  readonly type: string
  readonly params: Params
  readonly structure: Structure
  /** Whether a document may lack the vector. Its row then has zeros. */
  readonly isNullable?: boolean
  /** The version of the space's fields that added it; absent or 0 for an original one. */
  readonly since?: number
}

type Schema = Pick<Space, 'fields' | 'indexes' | 'space_properties' | 'field_changes'>

/** Records of spaces do not change, and every search asks for the fields. */
export const vectorFields = oncePer((space: Schema): readonly VectorField[] =>
  Object.entries(space.space_properties)
    .filter(([, {field_type}]) => field_type === FieldType.vector)
    .map(([name, {dimension = 0}]) => described(space, name, dimension)),
)

function described(space: Schema, name: string, dimension: number): VectorField {
  const index = vectorIndexOf(space, name)
  const {type, params} = index
  const metric = indexMetric(index)
  const isBinary = metric === 'Hamming'
  return {
    name,
    length: isBinary ? dimension / 8 : dimension,
    metric,
    isNormalised: !isBinary && isNormalised(space.space_properties[name]?.format),
    isNullable: space.space_properties[name]?.nullable === true,
    since: fieldSince(space, name),
    type,
    params,
    structure: vectorIndexType(type).structure(params),
  }
}

/** What the status of the field's index says about its structure. */
export function indexNote({type}: VectorField): string | undefined {
  return vectorIndexType(type).note
}

/** `request` holds the parameters of the search, such as `efSearch`. */
export function searchEffort({type, params}: VectorField, request: Params): Effort {
  return vectorIndexType(type).effort(request, params)
}
