/** What the schema of a space says about it. */
import type {SpaceInfo} from '../../src/entity/report.js'

export function nameOf({space_name, name = ''}: SpaceInfo): string {
  return space_name ?? name
}

/** The part of the page's address that names a space. */
export function addressOf(space: SpaceInfo): string {
  return `${encodeURIComponent(space.db_name)}/${encodeURIComponent(nameOf(space))}`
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

export type ValueKind = 'number' | 'date' | 'texts'

export interface FilterField {
  readonly name: string
  readonly kind: ValueKind
}

const filterIndexes = ['SCALAR', 'INVERTED', 'BITMAP', 'COMPOSITE']
const numbers = ['integer', 'long', 'float', 'double', 'short', 'byte']

/** The fields that a filter can name. */
export function filterFieldsOf(space: SpaceInfo): readonly FilterField[] {
  const indexed = new Set(
    indexesOf(space)
      .filter(({type}) => filterIndexes.includes(type.toUpperCase()))
      .flatMap(({fields}) => fields),
  )
  return (space.schema?.fields ?? [])
    .filter(({name, type}) => !/^(?:vector|json|bool)/.test(type) && indexed.has(name))
    .map(({name, type}) => ({name, kind: type === 'date' ? 'date' : numbers.includes(type) ? 'number' : 'texts'}))
}

export interface VectorField {
  readonly name: string
  readonly metric: string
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
    .flatMap(({name}): VectorField[] => {
      const index = indexes.find(({fields}) => fields.includes(name))
      if (index === undefined) return []
      if (index.type === 'BINARYIVF') return [{name, metric: 'Hamming', effort: null}]
      const [, parameter, usual] = efforts.find(([type]) => type.test(index.type.toUpperCase())) ?? []
      const {metric_type: metric = index.type.toUpperCase() === 'HNSW' ? 'L2' : 'InnerProduct'} = index.params ?? {}
      const effort =
        parameter === undefined ? null : {parameter, usual: Number(index.params?.[parameter] ?? usual) || (usual ?? 1)}
      return [{name, metric: String(metric), effort}]
    })
}
