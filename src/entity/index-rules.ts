/** Checks an index, inline in a field or in `indexes` (`docs/schema.md`). */
import {
  analyserNames,
  type FieldSpec,
  FieldType,
  fieldTypeOf,
  type IndexSpec,
  isNormalised,
  isScalarIndexType,
  isVectorField,
  scalarIndexTypes,
} from './field.js'
import {indexFitFault} from './index-fit.js'
import {asText, isAbsent, isGiven, isObject, type JsonObject} from './json.js'
import {limits} from './limits.js'

/**
 * The vector index types that the engine supports. Vearch lists more (GPU_IVFPQ, GPU_IVFFLAT, SSG,
 * IVFPQ_RELAYOUT, SCANN), which fail later or depend on its build. Here they are refused at once.
 */
const vectorIndexTypes = ['FLAT', 'HNSW', 'IVFFLAT', 'IVFPQ', 'IVFRABITQ', 'DISKANN_STATIC', 'DISKANN', 'BINARYIVF']
const ivfTypes = ['IVFFLAT', 'IVFPQ', 'IVFRABITQ', 'BINARYIVF']
const metrics = ['', 'L2', 'InnerProduct', 'Cosine']
const ncentroidsMax = 262_144
const trainingMin = 256
/** The smallest number of vectors that a centroid is trained from. */
const trainingPerCentroid = 39

/** Returns why the index itself is not allowed, whatever its field is, or null. */
export function indexFault(index: JsonObject): string | null {
  const {name, type, params} = index
  if (name !== undefined && typeof name !== 'string') return 'index name should be a string'
  if (!isGiven(type)) return 'index type is null'
  if (typeof type !== 'string' || ![...vectorIndexTypes, ...scalarIndexTypes].includes(type)) {
    return `index type not support: ${asText(type)}`
  }
  if (isAbsent(params)) return null
  if (!isObject(params)) return 'index params should be an object'
  return paramsFault(type, params)
}

function paramsFault(type: string, params: JsonObject): string | null {
  const metric = params.metric_type ?? ''
  if (typeof metric !== 'string' || !metrics.includes(metric)) {
    return `index params metric_type not support: ${asText(metric)}, should be L2 or InnerProduct or Cosine`
  }
  if (type === 'FTS' && !analyserNames.some((name) => name === (params.analyzer ?? 'basic'))) {
    return `index params analyzer not support: ${asText(params.analyzer)}, should be one of ${analyserNames.join(', ')}`
  }
  if (type === 'HNSW') {
    return rangeFault(params, 'nlinks', 8, 96) ?? rangeFault(params, 'efConstruction', 16, 1024)
  }
  return ivfTypes.includes(type) ? ivfFault(type, params) : null
}

function ivfFault(type: string, params: JsonObject): string | null {
  const fault =
    rangeFault(params, 'ncentroids', 1, ncentroidsMax) ??
    integerFault(params, 'training_threshold') ??
    integerFault(params, 'nprobe')
  if (fault !== null) return fault
  const ncentroids = Number(params.ncentroids ?? 0)
  const threshold = Number(params.training_threshold ?? 0)
  const nprobe = Number(params.nprobe ?? 0)
  if (threshold !== 0 && threshold < ncentroids) {
    return `${type} training_threshold:[${threshold}] should more than ncentroids:[${ncentroids}]`
  }
  const trained = threshold === 0 ? ncentroids * trainingPerCentroid : threshold
  const origin = threshold === 0 ? `; by default it is ${trainingPerCentroid} times ncentroids` : ''
  if (trained !== 0 && trained < trainingMin)
    return `${type} training_threshold:[${trained}] should more than [256]${origin}`
  if (nprobe > ncentroids) return `${type} nprobe:[${nprobe}] should less than ncentroids:[${ncentroids}]`
  return nprobe < 0 ? `${type} nprobe:[${nprobe}] should not be less than 0` : null
}

/** Zero or an absent value means the engine's default. */
function rangeFault(params: JsonObject, key: string, min: number, max: number): string | null {
  const fault = integerFault(params, key)
  if (fault !== null) return fault
  const value = Number(params[key] ?? 0)
  return value === 0 || (value >= min && value <= max)
    ? null
    : `index params ${key}:${value} should in [${min}, ${max}]`
}

function integerFault(params: JsonObject, key: string): string | null {
  return Number.isInteger(params[key] ?? 0) ? null : `index params ${key} should be an integer`
}

/**
 * Returns why `indexes` do not fit the fields, which are already checked, or null, which means that they are an
 * `IndexSpec[]`. The first `existing` of them are in use, maybe since a version that allowed more.
 */
export function indexesFault(fields: readonly FieldSpec[], indexes: unknown, existing = 0): string | null {
  if (isAbsent(indexes)) return numberFault(inlineIndexes(fields), 0)
  if (!Array.isArray(indexes)) return 'indexes should be a list'
  const fieldByName = new Map(fields.map((field) => [field.name, field]))
  const names = new Set(inlineIndexes(fields).map(({name}) => name))
  const singles = new Set(fields.flatMap(({name, index}) => (isAbsent(index) ? [] : singleKey(index.type, name))))
  const composites = new Set<string>()
  for (const [position, index] of indexes.entries()) {
    const at = `indexes[${position}]`
    if (!isObject(index)) return `${at} should be an object`
    const fault =
      indexFault(index) ??
      targetFault(index, fieldByName) ??
      (position < existing ? null : fitFault(index, fieldByName))
    if (fault !== null) return `${at} ${fault}`
    const {name, field_name, field_names} = index as unknown as IndexSpec
    if (name === undefined || name === '') return `${at} name can not be empty`
    if (names.has(name)) return `${at} index name can not be duplicate: ${name}`
    names.add(name)
    const isComposite = field_name === undefined || field_name === ''
    const target = isComposite ? JSON.stringify(field_names) : field_name
    const taken = isComposite ? composites : singles
    const key = isComposite ? target : singleKey(index.type, target)
    if (taken.has(key)) return `${at} field[${target}] index duplicated`
    taken.add(key)
  }
  return numberFault(mergedIndexes(fields, indexes as IndexSpec[]), existing)
}

/** A space that has more indexes than allowed keeps them, but gets no others. */
function numberFault(indexes: readonly IndexSpec[], existing: number): string | null {
  const count = (some: readonly IndexSpec[]) => {
    const ofFilters = some.filter(({type}) => isScalarIndexType(type) && type !== 'FTS')
    return new Set(ofFilters.flatMap(({field_name, field_names}) => field_name || field_names)).size
  }
  const {max} = limits.indexedFields
  const wanted = count(indexes)
  if (wanted <= max || wanted === count(indexes.slice(0, existing))) return null
  return `${wanted} fields have an index for filters, but a space has at most ${max}`
}

/** A field may have a full-text index beside another one. */
function singleKey(type: unknown, field: string): string {
  return type === 'FTS' ? `FTS ${field}` : field
}

function targetFault(index: JsonObject, fieldByName: ReadonlyMap<string, FieldSpec>): string | null {
  const {type, field_name, field_names} = index
  const named = isGiven(field_name)
  const listed = !isAbsent(field_names) && !(Array.isArray(field_names) && field_names.length === 0)
  if (type === 'COMPOSITE')
    return named ? 'COMPOSITE takes field_names, not field_name' : compositeFault(field_names, fieldByName)
  if (!named) return 'requires field_name to be set'
  if (listed) return 'field_name and field_names can not be set together'
  const field = typeof field_name === 'string' ? fieldByName.get(field_name) : undefined
  if (field === undefined) return `field[${asText(field_name)}] not found in fields`
  const isVector = isVectorField(field)
  if (isVector && isScalarIndexType(String(type))) {
    return `field[${field.name}] is a vector field, scalar index types are not allowed`
  }
  if (!isVector && !isScalarIndexType(String(type))) {
    return `field[${field.name}] is a scalar field, use scalar index types instead`
  }
  return textFault(String(type), field)
}

/** Returns why the field cannot have a full-text index, if it is one; otherwise null. */
export function textFault(type: string, field: FieldSpec): string | null {
  if (type !== 'FTS' || fieldTypeOf(field) === FieldType.string) return null
  return `field[${field.name}] is not a string field, an index FTS is not allowed`
}

function fitFault(index: JsonObject, fieldByName: ReadonlyMap<string, FieldSpec>): string | null {
  const field = fieldByName.get(String(index.field_name))
  return field !== undefined && isVectorField(field) ? indexFitFault(index as unknown as IndexSpec, field) : null
}

function compositeFault(names: unknown, fieldByName: ReadonlyMap<string, FieldSpec>): string | null {
  const listed: readonly unknown[] = Array.isArray(names) ? names : []
  if (listed.length < 2) return `requires at least 2 fields, got ${listed.length}`
  const seen = new Set<unknown>()
  for (const name of listed) {
    if (seen.has(name)) return `duplicate field[${name}] in field_names`
    seen.add(name)
    const field = typeof name === 'string' ? fieldByName.get(name) : undefined
    if (field === undefined) return `field[${asText(name)}] not found in fields`
    if (isVectorField(field)) {
      return `field[${name}] is a vector field, composite index only supports scalar fields`
    }
  }
  return null
}

/**
 * All indexes of a space as they are stored: first those of `fields`, with names and fields filled in, then `indexes`.
 */
export function mergedIndexes(fields: readonly FieldSpec[], indexes: readonly IndexSpec[]): IndexSpec[] {
  return [...inlineIndexes(fields), ...indexes]
}

export function inlineIndexes(fields: readonly FieldSpec[]): IndexSpec[] {
  return fields.flatMap(({name: field, index}) => {
    if (isAbsent(index)) return []
    const {name, type, params} = index
    return [
      {
        name: name === undefined || name === '' ? `__idx__${field}_${type}` : name,
        type,
        field_name: field,
        ...(isAbsent(params) ? {} : {params}),
      },
    ]
  })
}

/** Whether a vector field has an index or, in a space without vectors, a text. */
export function canBeSearched(fields: readonly FieldSpec[], indexes: readonly IndexSpec[]): boolean {
  const hasVectors = fields.some(isVectorField)
  return indexes.some(({type}) => (hasVectors ? !isScalarIndexType(type) : type === 'FTS'))
}

export function withoutIndex(field: FieldSpec): FieldSpec {
  const {index: _, ...rest} = field
  return rest as FieldSpec
}

export function isCosine({type, params}: IndexSpec): boolean {
  return params?.metric_type === 'Cosine' && type !== 'BINARYIVF' && !isScalarIndexType(type)
}

/** `Cosine` is the inner product of normalised vectors. The field says so itself, because its index may be removed. */
export function withCosineFormats(fields: readonly FieldSpec[], indexes: readonly IndexSpec[]): readonly FieldSpec[] {
  if (!indexes.some(isCosine)) return fields
  const hasCosine = ({name}: FieldSpec) => indexes.some((index) => index.field_name === name && isCosine(index))
  return fields.map((field) =>
    hasCosine(field) && !isNormalised(field.format) ? {...field, format: 'normalization'} : field,
  )
}
