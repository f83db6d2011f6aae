import {didYouMean} from '../../../config/nearest.js'
import {parseTimestamp} from '../../../entity/date.js'
import {type FieldSpec, FieldType, fieldTypeOf} from '../../../entity/field.js'
import {readDate} from '../../../entity/field-number.js'
import {isObject} from '../../../entity/json.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {shellWord} from '../../../entity/shell-word.js'
import {CodedError, isError, misuse, notFound} from '../../../errors/coded-error.js'
import {objectsAmong} from '../../session/loose-json.js'
import type {MasterCalls} from '../../session/master-calls.js'
import {cachePath, spacePath} from '../entities/master-request.js'
import type {SpaceName} from '../entities/space-row.js'

export interface DocumentField {
  readonly name: string
  readonly type: FieldType
  /** The numbers in a vector, each of which has 8 bits in a binary one; 0 if it is not a vector. */
  readonly dimension: number
  /** Whether a filter can use the field. */
  readonly isIndexed: boolean
  /** Whether its text can be searched. */
  readonly hasTextIndex: boolean
  /** A field with an index of its own takes shorter texts. */
  readonly hasOwnIndex: boolean
  readonly isNullable?: boolean
  readonly embedding?: EmbeddingSpec
}

/** How commands make the vectors of a field. It stands in the field, under the key `embedding`. */
export interface EmbeddingSpec {
  /** The text fields that the model reads, one after the other. */
  readonly fields: readonly string[]
  readonly model: string
  /** An endpoint of OpenAI's embeddings API. Without it, the model runs in the command. */
  readonly url?: string
}

/** What a document of a space can have. */
export interface DocumentSchema extends SpaceName {
  readonly fields: readonly DocumentField[]
  /** Documents that the partitions report; null if one of them is missing, or has not applied its log yet. */
  readonly documents: number | null
  /** What the master said, if it was asked. Vearch's `partitionNum` counts the partitions of one range, and ours those of all. */
  readonly reported?: {
    readonly documents: number
    readonly partitions: number
    readonly partitionNum: number
    readonly isGreen: boolean
  }
  /** Of a space that is partitioned by date: the field that decides, and where each range ends, in nanoseconds. */
  readonly ranges?: {readonly field: string; readonly upperBounds: readonly bigint[]}
}

/** Errors: NOT_FOUND; those of the router. */
export function documentSchema(calls: MasterCalls, name: SpaceName): Promise<DocumentSchema> {
  return describedSchema(calls, name).catch(async (thrown: unknown) => {
    // An account that may only use documents has the router's copy.
    if (!isError(thrown, 'AUTHENTICATION_FAILED')) throw thrown
    return (await cachedSchema(calls, name)) ?? Promise.reject(thrown)
  })
}

async function describedSchema(calls: MasterCalls, {db, space}: SpaceName): Promise<DocumentSchema> {
  const {data} = await calls.get(spacePath(db, space)).catch((thrown: unknown) => {
    const isMissing = thrown instanceof CodedError && /_NOT_EXIST$/.test(thrown.errorName)
    if (!isMissing) throw thrown
    throw notFound(
      sentence`space ${`${db}/${space}`} does not exist`,
      sentence`to see all: vearchctl space list; to make one from a file: vearchctl documents import FILE --into ${shellWord(db)}/${shellWord(space)} --create`,
      thrown,
    )
  })
  const answer = isObject(data) ? data : {}
  const {schema, doc_num: documents = 0, partition_num: expected = 0, partitions, partition_rule: rule} = answer
  const {fields = [], indexes = []} = isObject(schema) ? schema : {}
  // Vearch leaves out a partition whose server is down, and has no status for one whose server does not answer.
  const isSilent = ({color, status}: Record<string, unknown>) => color === 'red' && !status
  const counted = objectsAmong(partitions).filter((one) => !one.error && !one.catching_up && !isSilent(one)).length
  return {
    db,
    space,
    documents: counted >= Number(expected) ? Number(documents) : null,
    reported: {
      documents: Number(documents),
      partitions: counted,
      partitionNum: Number(expected),
      isGreen: answer.status === 'green',
    },
    fields: documentFields(fields, indexes),
    ...rangesIn(rule),
  }
}

/** The router's copy of the space's record, which has no count of documents. */
export async function cachedSchema(calls: MasterCalls, {db, space}: SpaceName): Promise<DocumentSchema | null> {
  const {data} = await calls.get(cachePath(db, space))
  if (!isObject(data)) return null
  return {
    db,
    space,
    documents: null,
    fields: documentFields(data.fields, data.indexes),
    ...rangesIn(data.partition_rule),
  }
}

/** Reads the `partition_rule` of a space. */
function rangesIn(rule: unknown): Pick<DocumentSchema, 'ranges'> {
  if (!isObject(rule)) return {}
  const upperBounds = objectsAmong(rule.ranges).map(({value}) => parseTimestamp(String(value)) ?? 0n)
  return {ranges: {field: String(rule.field), upperBounds}}
}

export function documentFields(fields: unknown, indexes: unknown): DocumentField[] {
  const indexesOf = (name: string, own: unknown) => [
    ...(isObject(own) ? [own] : []),
    ...objectsAmong(indexes).filter(({field_name, field_names}) => [field_name, field_names].flat().includes(name)),
  ]
  return objectsAmong(fields).map((field) => {
    const type = fieldTypeOf(field as FieldSpec)
    const name = String(field.name)
    const types = indexesOf(name, field.index).map((index) => index.type)
    return {
      name,
      type,
      dimension: type === FieldType.vector ? Number(field.dimension ?? 0) / (types.includes('BINARYIVF') ? 8 : 1) : 0,
      isIndexed: types.some((each) => each !== 'FTS'),
      hasTextIndex: types.includes('FTS'),
      hasOwnIndex: isObject(field.index) && field.index.type !== 'FTS',
      isNullable: field.nullable === true || type === FieldType.json,
      ...(type === FieldType.vector && isEmbeddingSpec(field.embedding) ? {embedding: field.embedding} : {}),
    }
  })
}

/** Servers keep any key of a field, so another program may have its own use for this one. */
function isEmbeddingSpec(value: unknown): value is EmbeddingSpec {
  const {fields, model, url = ''} = isObject(value) ? value : {}
  return Array.isArray(fields) && fields.length > 0 && [...fields, model, url].every((one) => typeof one === 'string')
}

/**
 * Is the same for two writes if they change the same document. In a space with date ranges, each range has ids of its own, and
 * `date` is the value of the field that chooses the range.
 */
export function documentKey({ranges}: DocumentSchema, id: string, date: unknown): string {
  if (ranges === undefined) return id
  try {
    return `${rangeOf(ranges, date)} ${id}`
  } catch {
    // The router refuses such a document.
    return id
  }
}

/** The position of the range that has a date; -1 if none has. Throws a RangeError if it is no date. */
export function rangeOf({upperBounds}: NonNullable<DocumentSchema['ranges']>, date: unknown): number {
  const nanos = readDate(date)
  return upperBounds.findIndex((bound) => nanos < bound)
}

/** Why a cell cannot be the value of its field. */
export class CellFault extends Error {
  constructor(readonly reason: Text) {
    super(String(reason))
  }
}

/** Errors: USAGE. */
export function fieldNamed({fields, db, space}: DocumentSchema, name: string): DocumentField {
  const field = fields.find((each) => each.name === name)
  if (field !== undefined) return field
  const names = fields.map((each) => each.name)
  const hint = didYouMean(name, names) ?? sentence`its fields are ${names.join(', ')}`
  throw misuse(sentence`${`${db}/${space}`} has no field ${name}`, hint)
}
