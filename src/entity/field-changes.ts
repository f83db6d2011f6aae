/** Adds, drops and widens the fields of a space. Each function returns the next record, or why that is not allowed. Pure. */
import {type FieldSpec, fieldTypeByName, fieldTypeOf, type IndexSpec, isVectorField, widerTypes} from './field.js'
import {fieldsFault} from './field-rules.js'
import {indexesFault, inlineIndexes, withCosineFormats, withoutIndex} from './index-rules.js'
import {type FieldChanges, fieldsVersionMax, fieldsVersionOf, type Space} from './space.js'
import {spaceProperties} from './space-request.js'

/** Documents that exist lack an added vector, so it is nullable. */
export function withFields(space: Space, given: unknown): Space | string {
  const fault = fieldsFault(given) ?? fieldsFault([...space.fields.map(withoutIndex), ...(given as FieldSpec[])])
  if (fault !== null) return fault
  const specs = (given as FieldSpec[]).map((field) => (isVectorField(field) ? {...field, nullable: true} : field))
  const [existing, added] = [space.indexes ?? [], inlineIndexes(specs)]
  const fields = [...space.fields, ...withCosineFormats(specs, added)]
  const indexes = [...existing, ...added]
  const since = specs.map(({name}) => [name, fieldsVersionOf(space) + 1])
  return (
    indexesFault(fields.map(withoutIndex), indexes, existing.length) ??
    changed(space, fields, indexes, {added: {...space.field_changes?.added, ...Object.fromEntries(since)}})
  )
}

/** The indexes of the field go with it. */
export function withoutField(space: Space, name: string): Space | string {
  const field = space.fields.find((field) => field.name === name)
  if (field === undefined) return missing(space, name)
  if (space.fields.length === 1) return `field:[${name}] is the last one; delete the space instead`
  if (space.partition_rule?.field === name) return `field:[${name}] decides the partitions, and can not be dropped`
  const composite = space.indexes?.find(({field_names: names}) => names?.includes(name))
  if (composite !== undefined) return `field:[${name}] is in the index [${composite.name}]; remove that first`
  const {[name]: _, ...added} = space.field_changes?.added ?? {}
  const wasNeeded = isVectorField(field) && field.nullable !== true
  const dropped = wasNeeded ? {[name]: fieldsVersionOf(space) + 1} : {}
  return changed(
    space,
    space.fields.filter((other) => other !== field),
    (space.indexes ?? []).filter(({field_name}) => field_name !== name),
    {added, dropped_vectors: {...space.field_changes?.dropped_vectors, ...dropped}},
  )
}

export function withWiderField(space: Space, name: string, type: string): Space | string {
  const field = space.fields.find((field) => field.name === name)
  if (field === undefined) return missing(space, name)
  if (!widerTypes.get(fieldTypeOf(field))?.some((wider) => wider === fieldTypeByName.get(type))) {
    return `field:[${name}] can not change from ${field.type} to ${type}: only integer to long or double, and long to double`
  }
  const fields = space.fields.map((other) => (other === field ? {...field, type} : other))
  return changed(space, fields, space.indexes ?? [], {})
}

function missing(space: Space, name: string): string {
  return `field:[${name}] not found in space [${space.name}]`
}

function changed(
  space: Space,
  fields: readonly FieldSpec[],
  indexes: readonly IndexSpec[],
  changes: Partial<FieldChanges>,
): Space | string {
  const version = fieldsVersionOf(space) + 1
  if (version > fieldsVersionMax)
    return `the fields of a space can be changed ${fieldsVersionMax} times; copy it to a new one`
  const field_changes = {added: {}, dropped_vectors: {}, ...space.field_changes, ...changes, version}
  return {
    ...space,
    version: space.version + 1,
    fields,
    indexes,
    space_properties: spaceProperties(fields),
    field_changes,
  }
}
