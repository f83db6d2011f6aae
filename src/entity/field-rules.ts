/** Checks `fields` of a space (`docs/schema.md`). */
import {type FieldSpec, FieldType, fieldTypeByName, type IndexSpec, isScalarIndexType, isVectorField} from './field.js'
import {indexFitFault} from './index-fit.js'
import {indexFault, textFault} from './index-rules.js'
import {asText, isAbsent, isGiven, isObject, type JsonObject} from './json.js'
import {limits} from './limits.js'

const {max: dimensionMax} = limits.dimension
/** Each vector field has a file of its own in every segment. */
const vectorFieldsMax = 64
const scalarFieldsMax = 1_022
const reservedNames = ['_id', '_score', '__proto__']
const vectorFormats = ['normalization', 'normal', 'no']
const storeTypes = ['RocksDB', 'MemoryOnly']

/** The names of the types in error messages, by `FieldType`. */
export const fieldTypeNames = [
  'INT',
  'LONG',
  'FLOAT',
  'DOUBLE',
  'STRING',
  'VECTOR',
  'BOOL',
  'DATE',
  'STRINGARRAY',
  'JSON',
]

/** Returns why the fields are not allowed, or null, which means that they are a `FieldSpec[]`. */
export function fieldsFault(fields: unknown): string | null {
  if (!Array.isArray(fields) || fields.length === 0) return 'fields should be a list of at least one field'
  const names = new Set<string>()
  const indexNames = new Set<string>()
  for (const [position, field] of fields.entries()) {
    if (!isObject(field)) return `fields[${position}] should be an object`
    const fault = fieldFault(field, position)
    if (fault !== null) return fault
    const {name, index} = field as FieldSpec
    if (names.has(name)) return `field name [${name}] can not be duplicate`
    names.add(name)
    // Indexes without a name are named later, so any number of them is allowed.
    if (!index?.name) continue
    if (indexNames.has(index.name)) return `index name can not be duplicate: ${index.name}`
    indexNames.add(index.name)
  }
  return countFault(fields as readonly FieldSpec[])
}

function countFault(fields: readonly FieldSpec[]): string | null {
  const vectors = fields.filter(isVectorField).length
  const scalars = fields.length - vectors
  if (fields.filter(({dynamic}) => dynamic === true).length > 1) return 'only one field can be dynamic'
  if (vectors > vectorFieldsMax) return `${vectors} vector fields, but a space has at most ${vectorFieldsMax}`
  return scalars > scalarFieldsMax ? `${scalars} scalar fields, but a space has at most ${scalarFieldsMax}` : null
}

function fieldFault(field: JsonObject, position: number): string | null {
  const {name, type, index} = field
  if (typeof name !== 'string' || name === '') return `fields[${position}] name can not be empty`
  if (reservedNames.includes(name)) return `field name [${name}] is reserved`
  if (/\p{Cs}/u.test(name)) return `field name [${name}] is not valid text`
  if (typeof type !== 'string') return `field [${name}] type should be a string`
  const fieldType = fieldTypeByName.get(type)
  if (fieldType === undefined) return `space invalid field type: ${type}`
  const {nullable, dynamic} = field
  if (isGiven(nullable) && typeof nullable !== 'boolean') return `field [${name}] nullable should be true or false`
  if (isGiven(dynamic) && typeof dynamic !== 'boolean') return `field [${name}] dynamic should be true or false`
  if (dynamic === true && fieldType !== FieldType.json) return `field [${name}] can not be dynamic: only type json can`
  const fault = fieldType === FieldType.vector ? vectorFault(field, name) : scalarFault(field, name, fieldType)
  if (fault !== null || isAbsent(index)) return fault
  if (!isObject(index)) return `field [${name}] index should be an object`
  const indexType = asText(index.type)
  return (
    indexFault(index) ??
    inlineIndexFault(name, fieldType, indexType) ??
    textFault(indexType, field as FieldSpec) ??
    (fieldType === FieldType.vector ? indexFitFault(index as unknown as IndexSpec, field as FieldSpec) : null)
  )
}

function inlineIndexFault(name: string, fieldType: FieldType, indexType: string): string | null {
  if (indexType === 'COMPOSITE') return `field [${name}] index type COMPOSITE can only be set in indexes`
  const isVector = fieldType === FieldType.vector
  if (isVector && isScalarIndexType(indexType)) {
    return `field [${name}] is a vector field, scalar index type [${indexType}] is not allowed`
  }
  if (!isVector && !isScalarIndexType(indexType)) {
    return `field [${name}] is a scalar field, index type [${indexType}] is not allowed`
  }
  return null
}

function vectorFault(field: JsonObject, name: string): string | null {
  const {dimension, store_type, store_param, format} = field
  if (typeof dimension !== 'number' || !Number.isInteger(dimension) || dimension <= 0) {
    return `vector field [${name}] dimension should be an integer larger than 0`
  }
  if (dimension > dimensionMax)
    return `vector field [${name}] dimension:[${dimension}] should not exceed ${dimensionMax}`
  if (isGiven(store_type) && !storeTypes.includes(asText(store_type))) {
    return `vector field [${name}] store_type:[${asText(store_type)}] should be RocksDB or MemoryOnly`
  }
  if (isGiven(store_param) && !isObject(store_param)) return `vector field [${name}] store_param should be an object`
  if (isGiven(format) && !vectorFormats.includes(asText(format))) {
    return `vector field [${name}] format:[${asText(format)}] should be normalization, normal or no`
  }
  return null
}

function scalarFault(field: JsonObject, name: string, fieldType: FieldType): string | null {
  const typeName = fieldTypeNames[fieldType]
  if (isGiven(field.dimension) && field.dimension !== 0) return `type:[${typeName}] can not set dimension`
  if (!isGiven(field.format)) return null
  if (fieldType !== FieldType.date) return `type:[${typeName}] can not set format`
  return typeof field.format === 'string' ? null : `field [${name}] format should be a string`
}
