/** What programs pass to the client and get from it. `Fields` are those of a space's documents, without `_id`. */
import type {AnalyserName} from '../entity/field.js'

type Name<Fields> = keyof Fields & string
type Scalar = string | number | bigint | boolean
/** An object, or a type that is not known, is taken for JSON. */
type IsJson<Value> = unknown extends Value
  ? true
  : NonNullable<Value> extends Scalar | readonly Scalar[] | Float32Array
    ? false
    : true

/** A field, or a path in a JSON field. */
export type FieldPath<Fields> = {
  [Key in Name<Fields>]: IsJson<Fields[Key]> extends true ? Key | `${Key}.${string}` : Key
}[Name<Fields>]

/** A document to be written. Without an `_id` it gets a random one. A `Float32Array` is sent as base64, which is faster. */
export type DocumentToWrite<Fields> = {
  readonly [Key in keyof Fields]?: Fields[Key] | (number[] extends Fields[Key] ? Float32Array : never)
} & {readonly _id?: string}

/** A document as it is stored. With `fields` in the request, the others are missing. Integers beyond 2^53 are bigints. */
export type KnownDocument<Fields> = Fields & {readonly _id: string}

export type DocumentHit<Fields> = KnownDocument<Fields> & {
  readonly _score: number
  /** With `groupBy`. */
  readonly _group?: Scalar
  /** With `highlight`: where the texts have the words, in code points. */
  readonly _matches?: {readonly [Key in keyof Fields]?: readonly (readonly [from: number, to: number])[]}
}

/** A date is compared with a string or with seconds, and any number with a bigint. */
type Operand<Value> = Value extends readonly (infer Element)[]
  ? Operand<Element>
  : Value extends number | bigint
    ? number | bigint
    : Value extends string
      ? string
      : Value extends boolean
        ? boolean
        : never

type ConditionOn<Field, Value> = {readonly field: Field} & (
  | {readonly operator: '=' | '!='; readonly value: Value}
  | {
      readonly operator: 'ONE OF' | 'NONE OF' | (string extends Value ? 'IN' | 'NOT IN' : never)
      readonly value: readonly Value[]
    }
  | {
      readonly operator: '<' | '<=' | '>' | '>='
      readonly value: Exclude<Value, boolean> | (string extends Value ? number : never)
    }
  | {readonly operator: 'IS NULL' | 'IS NOT NULL'; readonly value?: undefined}
  | (string extends Value
      ?
          | {
              readonly operator: 'PREFIX' | 'CONTAINS' | 'HAS ANY WORD' | 'HAS ALL WORDS' | 'HAS PHRASE'
              readonly value: string
            }
          | {readonly operator: 'HAS ALL'; readonly value: readonly Value[]}
          | {readonly operator: 'IS EMPTY' | 'IS NOT EMPTY'; readonly value?: undefined}
      : never)
)

export type FieldCondition<Fields> =
  | ConditionOn<'_id', string>
  | {
      [Key in Name<Fields>]: IsJson<Fields[Key]> extends true
        ? ConditionOn<Key | `${Key}.${string}`, Scalar>
        : ConditionOn<Key, Operand<Fields[Key]>>
    }[Name<Fields>]

export interface FilterGroup<Fields> {
  /** `NONE`: none of the conditions holds. */
  readonly operator: 'AND' | 'OR' | 'NONE'
  readonly conditions: readonly (FieldCondition<Fields> | FilterGroup<Fields>)[]
}

export interface FilterOptions<Fields> {
  readonly filter?: FilterGroup<Fields>
  /** The same, as the REST interface spells it. */
  readonly filters?: FilterGroup<Fields>
}

export interface ReadOptions<Fields> extends FilterOptions<Fields> {
  /** All fields but vectors if absent. */
  readonly fields?: readonly Name<Fields>[]
  /** Adds all vectors. Beside `fields`, that takes one more request, for their names. */
  readonly withVectors?: boolean
}

type Vector = readonly number[] | Float32Array

export interface DocumentSearch<Fields> extends ReadOptions<Fields> {
  /** The vector to look for, by field; `like` is the `_id` of a document that has it. */
  readonly vectors?: {
    readonly [Field in keyof Fields]?:
      | Vector
      | (({readonly vector: Vector} | {readonly like: string}) & {readonly weight?: number})
  }
  /** The words to look for, by field. */
  readonly texts?: {
    readonly [Field in keyof Fields]?:
      | string
      | {readonly text: string; readonly match?: 'any' | 'all' | 'phrase'; readonly weight?: number}
  }
  /** 50 if absent. With `groupBy`, it counts groups. */
  readonly limit?: number
  /** Skips this many of the best documents. */
  readonly offset?: number
  /** Compares all vectors instead of using the index. */
  readonly isExact?: boolean
  /** For example `{efSearch: 128}`. */
  readonly indexParams?: Readonly<Record<string, number>>
  /** `RRFRanker` finds what is near in any of several vector fields. */
  readonly ranker?: {readonly type: 'RRFRanker' | 'WeightedRanker'; readonly params?: readonly number[]}
  /** The best `size` hits for each value; 1 if absent. */
  readonly groupBy?: {readonly field: FieldPath<Fields>; readonly size?: number}
  readonly mmr?: {readonly diversity?: number; readonly candidates?: number}
  readonly highlight?: boolean
}

export interface DocumentQuery<Fields> extends ReadOptions<Fields> {
  readonly sort: readonly {
    readonly field: FieldPath<Fields> | '_id'
    readonly order?: 'asc' | 'desc'
    readonly missing?: '_first' | '_last'
  }[]
  /** 50 if absent. */
  readonly limit?: number
  /** That of the page before. */
  readonly cursor?: string | null
}

export interface FacetValues {
  /** The most frequent first. */
  readonly values: readonly {readonly value: Scalar; readonly count: number}[]
  readonly min: Scalar | null
  readonly max: Scalar | null
  readonly approximate?: true
}

export type DocumentDeletion<Fields> = {readonly filter: FilterGroup<Fields>} | {readonly filters: FilterGroup<Fields>}

export type ScalarType =
  | ('string' | 'text' | 'keyword' | 'string_array' | 'stringArray' | 'StringArray')
  | ('integer' | 'short' | 'byte' | 'long' | 'float' | 'double' | 'date' | 'bool' | 'boolean' | 'json')

interface Index<Type, Params> {
  readonly name?: string
  readonly type: Type
  readonly params?: Params & Readonly<Record<string, unknown>>
}

type VectorIndex = Index<
  'FLAT' | 'HNSW' | 'IVFFLAT' | 'IVFPQ' | 'IVFRABITQ' | 'DISKANN' | 'DISKANN_STATIC' | 'BINARYIVF',
  {readonly metric_type?: 'L2' | 'InnerProduct' | 'Cosine'}
>
type ScalarIndex = Index<'INVERTED' | 'BITMAP' | 'SCALAR', object> | Index<'FTS', {readonly analyzer?: AnalyserName}>

export type FieldDescription = {readonly name: string; readonly nullable?: boolean; readonly [key: string]: unknown} & (
  | {readonly type: ScalarType; readonly index?: ScalarIndex; readonly dynamic?: boolean}
  | {readonly type: 'vector'; readonly dimension: number; readonly index?: VectorIndex}
)

export type IndexDescription = {readonly name: string} & (
  | ((VectorIndex | ScalarIndex) & {readonly field_name: string})
  | {readonly type: 'COMPOSITE'; readonly field_names: readonly string[]}
)

/** The body of `POST /dbs/DB/spaces` (`docs/schema.md`). */
export interface SpaceDescription {
  readonly name: string
  readonly partition_num?: number
  /** If absent, 3; or 1 on a cluster with a single partition server. */
  readonly replica_num?: number
  readonly fields: readonly FieldDescription[]
  readonly indexes?: readonly IndexDescription[]
  readonly partition_rule?: object
}
