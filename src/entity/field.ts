/**
 * The fields of a space and their indexes, as the client writes them and as the cluster reads them.
 *
 * The numbers of `FieldType` and `FieldOption` are visible in `space_properties`, so they must stay the same as in
 * Vearch.
 */
export const FieldType = {
  int: 0,
  long: 1,
  float: 2,
  double: 3,
  string: 4,
  vector: 5,
  bool: 6,
  date: 7,
  stringArray: 8,
  /** Vearch does not have it. */
  json: 9,
} as const
export type FieldType = (typeof FieldType)[keyof typeof FieldType]

/** The type names that a client may write in a field. Vearch takes `short` and `byte` for fields that are added to a space. */
export const fieldTypeByName: ReadonlyMap<string, FieldType> = new Map([
  ['text', FieldType.string],
  ['keyword', FieldType.string],
  ['string', FieldType.string],
  ['date', FieldType.date],
  ['integer', FieldType.int],
  ['short', FieldType.int],
  ['byte', FieldType.int],
  ['long', FieldType.long],
  ['float', FieldType.float],
  ['double', FieldType.double],
  ['stringArray', FieldType.stringArray],
  ['StringArray', FieldType.stringArray],
  ['string_array', FieldType.stringArray],
  ['bool', FieldType.bool],
  ['boolean', FieldType.bool],
  ['json', FieldType.json],
  ['vector', FieldType.vector],
])

export const FieldOption = {
  none: 0,
  index: 1,
  scalar: 2,
  inverted: 3,
  bitmap: 5,
  composite: 6,
} as const
export type FieldOption = (typeof FieldOption)[keyof typeof FieldOption]

/** `FTS` serves full-text searches; the others serve filters. */
export const scalarIndexTypes = ['SCALAR', 'INVERTED', 'BITMAP', 'COMPOSITE', 'FTS'] as const
export type ScalarIndexType = (typeof scalarIndexTypes)[number]

export function isScalarIndexType(type: string): type is ScalarIndexType {
  return (scalarIndexTypes as readonly string[]).includes(type)
}

/** `Hamming` is the metric of binary vectors, which a field has if its index is BINARYIVF. Clients never name it. */
export type MetricType = 'L2' | 'InnerProduct' | 'Hamming'

/** An index as Vearch writes it: inline in a field, or in the space's `indexes`. */
export interface IndexSpec {
  readonly name: string
  readonly type: string
  readonly field_name?: string
  readonly field_names?: readonly string[]
  readonly params?: Readonly<Record<string, unknown>>
}

/** One entry of `fields`, exactly as the client sent it: unknown keys are kept. */
export interface FieldSpec {
  readonly name: string
  readonly type: string
  readonly dimension?: number
  readonly store_type?: string
  readonly store_param?: unknown
  readonly format?: string
  readonly nullable?: boolean
  /** Whether this JSON field takes the keys of a document that are no fields. */
  readonly dynamic?: boolean
  readonly index?: IndexSpec
  readonly [key: string]: unknown
}

/** One entry of `space_properties`: a field with its type resolved. */
export interface SpaceProperty extends Pick<FieldSpec, 'type' | 'index' | 'format' | 'store_type' | 'store_param'> {
  readonly field_type: FieldType
  /** Elements of a vector; bits, if its index is BINARYIVF. */
  readonly dimension?: number
  readonly option?: FieldOption
  /** Whether a value that is absent is null; otherwise it is 0, or empty. */
  readonly nullable?: true
}

/** `basic` is the default. The others are `standard`, and those that add the stemmer of their language to it. */
export const analyserNames = [
  'basic',
  'standard',
  'arabic',
  'danish',
  'dutch',
  'english',
  'finnish',
  'french',
  'german',
  'hungarian',
  'italian',
  'norwegian',
  'portuguese',
  'romanian',
  'russian',
  'spanish',
  'swedish',
  'turkish',
] as const
export type AnalyserName = (typeof analyserNames)[number]

/** The types that a field can be widened to. */
export const widerTypes: ReadonlyMap<FieldType, readonly FieldType[]> = new Map<FieldType, readonly FieldType[]>([
  [FieldType.int, [FieldType.long, FieldType.double]],
  [FieldType.long, [FieldType.double]],
])

/** The type of a field whose type name is in `fieldTypeByName`. */
export function fieldTypeOf(field: FieldSpec): FieldType {
  return fieldTypeByName.get(field.type) ?? FieldType.string
}

export function isVectorField(field: FieldSpec): boolean {
  return fieldTypeOf(field) === FieldType.vector
}

/** Whether the `format` of a vector field asks for vectors of length 1. */
export function isNormalised(format: string | undefined): boolean {
  return format === 'normalization' || format === 'normal'
}
