/** What the schema of a space says about it. */
import type {FieldSpec} from '../../src/entity/field.js'
import type {SpaceInfo} from '../../src/entity/report.js'
import type {Doc} from './documents.js'
import {valuesByPath} from './value-text.js'

export function nameOf({space_name, name = ''}: SpaceInfo): string {
  return space_name ?? name
}

export function titleOf(space: SpaceInfo): string {
  return `${space.db_name}/${nameOf(space)}`
}

/** If so, its counts may lack partitions that have not answered. */
export function hasFaults({errors = []}: SpaceInfo): boolean {
  return errors.length > 0
}

/** The part of the page's address that names a space. */
export function addressOf(space: SpaceInfo): string {
  return `${encodeURIComponent(space.db_name)}/${encodeURIComponent(nameOf(space))}`
}

/** Where the neighbours of a document are shown. The settings of another search are kept, but not what it looks for. */
export function searchAddress(space: SpaceInfo, id: string, settings = new URLSearchParams()): string {
  const kept = [...settings].filter(([name]) => !['id', 'q', 'by', 'omitted'].includes(name))
  return `#/data/${addressOf(space)}/search?${new URLSearchParams([['id', id], ...kept])}`
}

export function scalarFieldsOf({schema}: SpaceInfo): readonly string[] {
  return (schema?.fields ?? []).filter(({type}) => type !== 'vector').map(({name}) => name)
}

/** The fields with a full-text index. */
export function textFieldsOf(space: SpaceInfo): readonly string[] {
  return indexesOf(space).flatMap(({type, fields}) => (type.toUpperCase() === 'FTS' ? fields : []))
}

export interface FieldIndex {
  readonly name: string
  readonly type: string
  readonly fields: readonly string[]
  readonly params: Readonly<Record<string, unknown>> | undefined
}

/** The indexes that stand in a field, and those of the space. */
export function indexesOf({schema}: SpaceInfo): readonly FieldIndex[] {
  const inFields = (schema?.fields ?? []).flatMap(({name, index}) =>
    index == null || index.type === undefined
      ? []
      : [{name: index.name ?? name, type: index.type, fields: [name], params: index.params}],
  )
  const ofSpace = (schema?.indexes ?? []).map(({name, type, field_name, field_names, params}) => ({
    ...{name, type, params},
    fields: field_names ?? (field_name === undefined ? [] : [field_name]),
  }))
  const known = new Set(ofSpace.map(({fields, type}) => `${type} ${fields}`))
  return [...ofSpace, ...inFields.filter(({fields, type}) => !known.has(`${type} ${fields}`))]
}

export type ValueKind = 'number' | 'date' | 'texts' | 'bool'

export interface FilterField {
  readonly name: string
  readonly kind: ValueKind
}

const filterIndexes = ['SCALAR', 'INVERTED', 'BITMAP', 'COMPOSITE']
const numbers = ['integer', 'long', 'float', 'double', 'short', 'byte']

function indexedFieldsOf(space: SpaceInfo): readonly FieldSpec[] {
  const indexed = new Set(
    indexesOf(space)
      .filter(({type}) => filterIndexes.includes(type.toUpperCase()))
      .flatMap(({fields}) => fields),
  )
  return (space.schema?.fields ?? []).filter(({name, type}) => type !== 'vector' && indexed.has(name))
}

/** The fields that a filter can name, and the paths that these documents have in JSON fields. */
export function filterFieldsOf(space: SpaceInfo, sample: readonly Doc[] = []): readonly FilterField[] {
  return indexedFieldsOf(space).flatMap(({name, type}): readonly FilterField[] => {
    if (type === 'json') return pathsIn(name, sample)
    if (type.startsWith('bool')) return [{name, kind: 'bool'}]
    return [{name, kind: type === 'date' ? 'date' : numbers.includes(type) ? 'number' : 'texts'}]
  })
}

/** Without a kind, any will do. A JSON field may have every path, of every kind, whatever a sample shows. */
export function canFilter(space: SpaceInfo, field: string, kind?: ValueKind): boolean {
  return (
    filterFieldsOf(space).some((each) => each.name === field && each.kind === (kind ?? each.kind)) ||
    indexedFieldsOf(space).some(({name, type}) => type === 'json' && `${field}.`.startsWith(`${name}.`))
  )
}

const jsonKinds: Readonly<Record<string, ValueKind>> = {
  string: 'texts',
  number: 'number',
  bigint: 'number',
  boolean: 'bool',
}

/** A path with values of several kinds has the most frequent one. */
function pathsIn(field: string, sample: readonly Doc[]): readonly FilterField[] {
  const paths = new Map<string, Map<ValueKind, number>>()
  for (const [name, value] of sample.flatMap((document) => valuesByPath(field, document[field]))) {
    const kind = jsonKinds[typeof (Array.isArray(value) ? value[0] : value)]
    if (kind === undefined) continue
    const counts = paths.get(name) ?? new Map<ValueKind, number>()
    paths.set(name, counts.set(kind, (counts.get(kind) ?? 0) + 1))
  }
  return [...paths].map(([name, counts]) => {
    const [kind] = [...counts].reduce((most, each) => (each[1] > most[1] ? each : most))
    return {name, kind}
  })
}

export interface VectorField {
  readonly name: string
  readonly metric: string
  /** The model that has made the vectors from texts; null if the space records none. */
  readonly model: string | null
  /** How thoroughly the index searches; null if it compares all vectors. */
  readonly effort: {readonly parameter: string; readonly usual: number} | null
}

/** The parameter of each index type for the effort of a search, and its value if none is given. */
const efforts: readonly (readonly [type: RegExp, parameter: string, usual: number])[] = [
  [/^HNSW/, 'efSearch', 64],
  [/^IVF/, 'nprobe', 80],
  [/^DISKANN/, 'l_search', 100],
]

export function vectorFieldsOf(space: SpaceInfo): readonly VectorField[] {
  const indexes = indexesOf(space)
  return (space.schema?.fields ?? [])
    .filter(({type}) => type === 'vector')
    .flatMap(({name, embedding}): VectorField[] => {
      const named = (embedding as {readonly model?: unknown} | null | undefined)?.model
      const model = typeof named === 'string' ? named : null
      const index = indexes.find(({fields}) => fields.includes(name))
      if (index === undefined) return []
      if (index.type === 'BINARYIVF') return [{name, model, metric: 'Hamming', effort: null}]
      const [, parameter, usual] = efforts.find(([type]) => type.test(index.type.toUpperCase())) ?? []
      const {metric_type: metric = index.type.toUpperCase() === 'HNSW' ? 'L2' : 'InnerProduct'} = index.params ?? {}
      const effort =
        parameter === undefined ? null : {parameter, usual: Number(index.params?.[parameter] ?? usual) || (usual ?? 1)}
      return [{name, model, metric: String(metric), effort}]
    })
}
