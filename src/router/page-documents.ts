/**
 * Reads the documents of a page that lies deep in the result of a search. For most pages, partitions send their best
 * documents at once. For a deep one each of them would send all that is skipped, so they send only ids and scores, and
 * the documents of the page are read afterwards. The same is done if the best documents of all partitions together are
 * more than an answer may have, and for a small page of a hybrid search, which is chosen from long lists.
 *
 * Documents that were deleted meanwhile, or that the filter no longer selects, are left out.
 */

import type {Projection} from '../engine/engine.js'
import {filterTest} from '../engine/filter/evaluate.js'
import {conditionsOf, type StoredDocument} from '../entity/document.js'
import {FieldType} from '../entity/field.js'
import type {PartitionId} from '../entity/ids.js'
import {AnswerSize} from '../rpc/answer-size.js'
import type {Shown} from '../rpc/ps-messages.js'
import {boundedOutcomes} from './bounded-outcomes.js'
import {fusedRanks} from './fuse-hits.js'
import type {HitList, Window} from './merge.js'
import {type PartialFailure, partialAnswers} from './outcome.js'
import type {Scatter} from './scatter.js'
import type {SpaceRead} from './search-request.js'

/** A page after fewer documents is read at once. */
const skippedMin = 200

export function isDeep({from, to}: Window): boolean {
  return from >= Math.max(skippedMin, to - from)
}

/** Whether a hybrid search would read the values of many more documents than it returns. */
export function isFewOfFused({to}: Window, {fields, vectors}: Projection): boolean {
  return 2 * to <= fusedRanks && (fields === 'all' || fields.length + vectors.length > 0)
}

interface Selection extends SpaceRead {
  readonly isLarge?: boolean
}

export class PageDocuments {
  /** Whether `read` has not found some document. */
  hasLeftOut = false
  readonly #answers: {
    readonly partition: PartitionId
    readonly shown: number
    readonly documents: readonly StoredDocument[]
  }[] = []

  constructor(
    private readonly scatter: Scatter,
    private readonly selection: Selection,
  ) {}

  /** Returns a function that asks a partition in the same way, and keeps which documents it has. */
  noting<T extends Shown, More extends unknown[]>(
    ask: (partition: PartitionId, ...more: More) => Promise<T>,
    documentsOf: (answer: T) => readonly StoredDocument[],
  ): typeof ask {
    return async (partition, ...more) => {
      const answer = await ask(partition, ...more)
      this.#answers.push({partition, shown: answer.shown, documents: documentsOf(answer)})
      return answer
    }
  }

  /** Returns the hits of each page with their documents. */
  async read(
    pages: readonly HitList[],
    size = new AnswerSize(),
  ): Promise<{readonly hits: readonly HitList[]; readonly failure: PartialFailure}> {
    const wanted = new Set(pages.flatMap((hits) => hits.map(({document}) => document)))
    // A search by texts and vectors asks each partition several times.
    const byPartition = new Map<PartitionId, {shown: number; own: StoredDocument[]}>()
    for (const {partition, shown, documents} of this.#answers) {
      const own = documents.filter((document) => wanted.has(document))
      if (own.length === 0) continue
      const known = byPartition.get(partition) ?? {shown, own: []}
      byPartition.set(partition, {shown: Math.max(shown, known.shown), own: [...known.own, ...own]})
    }
    const found = new Map<StoredDocument, StoredDocument>()
    const ask = async (partition: PartitionId, bytesMax: number) => {
      const {shown = 0, own = []} = byPartition.get(partition) ?? {}
      const documents = await this.#get(partition, [...new Set(own.map(({id}) => id))], shown, bytesMax)
      for (const document of own) {
        const whole = documents.get(document.id)
        if (whole !== undefined) found.set(document, whole)
      }
      return [...documents.values()]
    }
    const outcomes = await boundedOutcomes([...byPartition.keys()], size, ask, (documents) => documents)
    const {failure} = partialAnswers(outcomes, 'reads')
    this.hasLeftOut = found.size < wanted.size
    const whole = ({document, score}: HitList[number]) => {
      const read = found.get(document)
      return read === undefined ? [] : [{document: read, score}]
    }
    return {hits: pages.map((hits) => hits.flatMap(whole)), failure}
  }

  async #get(
    partition: PartitionId,
    ids: readonly string[],
    shown: number,
    bytesMax: number,
  ): Promise<ReadonlyMap<string, StoredDocument>> {
    const {space, filter, projection, loadBalance, context, isLarge} = this.selection
    const {fields, vectors} = projection
    const isVector = (field: string) => space.space_properties[field]?.field_type === FieldType.vector
    const used = [...new Set(filter === null ? [] : conditionsOf(filter).map(({field}) => field))]
    const tested = used.filter((field) =>
      isVector(field) ? !vectors.includes(field) : fields !== 'all' && !fields.includes(field),
    )
    const body = {
      ids,
      bytesMax,
      projection: {
        fields: fields === 'all' ? fields : [...fields, ...tested],
        vectors: [...vectors, ...tested.filter(isVector)],
      },
      atLeast: shown,
      ...(isLarge && {isPiece: true}),
    }
    const {documents} = await this.scatter.read(space, partition, 'get', body, {loadBalance, context})
    const types = new Map(
      Object.entries(space.space_properties).map(([field, {field_type: type}]) => [field, {type}] as const),
    )
    const isMatch = filter === null ? () => true : filterTest(filter, types)
    const presence = ({vectors}: StoredDocument) =>
      used.filter(isVector).map((field) => [field, Object.hasOwn(vectors, field) ? 1 : null])
    const selected = documents.filter((one) =>
      isMatch({...one.fields, ...Object.fromEntries(presence(one)), _id: one.id}),
    )
    return new Map(selected.map((document) => [document.id, without(document, tested)]))
  }
}

function without(document: StoredDocument, fields: readonly string[]): StoredDocument {
  if (fields.length === 0) return document
  const others = <Value>(values: Readonly<Record<string, Value>>) =>
    Object.fromEntries(Object.entries(values).filter(([field]) => !fields.includes(field)))
  return {...document, fields: others(document.fields), vectors: others(document.vectors)}
}
