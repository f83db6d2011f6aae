/** Checks a search of one or more vector fields, and passes it to the engine field by field. */
import type {Hit, Projection, ReplicaEngine} from '../../engine/engine.js'
import {compareScores, metricOf} from '../../engine/metric.js'
import type {Caller} from '../../engine/read-turns.js'
import type {SearchNotes} from '../../engine/search-notes.js'
import {requireVectorIndex} from '../../engine/space-indexes.js'
import type {Space} from '../../entity/space.js'
import {paramError} from '../../errors/coded-error.js'
import {onlyIds, type WireSearch} from '../../rpc/ps-messages.js'
import type {PartitionStateMachine} from '../state/partition-state-machine.js'
import {hitsMax, inRange, limitTooHigh} from './read-errors.js'

type Searched = WireSearch['vectors'][number]
type HitLists = (readonly Hit[])[]

/** Returns the hits before the offset too. */
export function searchVectors(
  engine: ReplicaEngine,
  state: PartitionStateMachine,
  search: WireSearch,
  caller: Caller | null,
  notes?: readonly SearchNotes[],
): Promise<HitLists> {
  const first = search.vectors[0]
  const others = search.vectors.slice(1)
  if (first === undefined) throw paramError('search without a vector')
  if (search.weights.length !== search.vectors.length && others.length > 0)
    throw paramError(`${search.weights.length} weights for ${search.vectors.length} vectors`)
  inRange('queries', search.queries, 1, hitsMax)
  if (search.topK > hitsMax) throw limitTooHigh()
  inRange('limit', search.topK, 1, hitsMax)
  inRange('offset', search.offset, 0, hitsMax - search.topK)
  const searchField = (vector: Searched, at: number, projection: Projection) => {
    const queries = queriesOf(state, vector, search.queries)
    requireVectorIndex(state.space, vector.field)
    return engine.search({
      field: vector.field,
      queries,
      topK: search.topK + search.offset,
      filter: search.filter,
      minScore: vector.minScore ?? -Infinity,
      maxScore: vector.maxScore ?? Infinity,
      exact: search.exact,
      metric: search.metrics?.[at],
      params: search.params,
      projection,
      notes: notes?.[at],
      caller,
    })
  }
  const ofFirst = searchField(first, 0, search.projection)
  if (others.length === 0) return ofFirst
  const ofOthers = others.map(async (vector, at) => searchField(vector, at + 1, onlyIds))
  return Promise.all([ofFirst, ...ofOthers]).then((lists) => intersect(state.space, search, lists))
}

function queriesOf({shape}: PartitionStateMachine, {field, features}: Searched, count: number): Float32Array[] {
  const dimension = shape.dimensionOf(field)
  if (dimension === undefined) throw paramError(`field:[${field}] is not vector type`)
  const bytes = dimension * Float32Array.BYTES_PER_ELEMENT
  if (features.length !== count * bytes) {
    throw paramError(
      `vector embedding length [${features.length / 4}] err, dimension is [${dimension}], queries [${count}]`,
    )
  }
  // Bytes from the wire may not be aligned for floats.
  const isAligned = features.byteOffset % Float32Array.BYTES_PER_ELEMENT === 0
  const {buffer, byteOffset} = isAligned ? features : new Uint8Array(features)
  const queries: Float32Array[] = []
  for (let index = 0; index < count; index++) {
    queries.push(new Float32Array(buffer, byteOffset + index * bytes, dimension))
  }
  return queries
}

function intersect(space: Space, search: WireSearch, lists: readonly HitLists[]): HitLists {
  const [first = [], ...others] = lists
  const metric = search.metrics?.[0] ?? metricOf(space, search.vectors[0]?.field ?? '', search.params)
  return first.map((hits, query) => {
    const scores = others.map((list) => new Map(list[query]?.map(({document, score}) => [document.docid, score])))
    const combined: Hit[] = []
    for (const {document, score} of hits) {
      const all = [score, ...scores.map((byDocid) => byDocid.get(document.docid))]
      const sum = all.reduce<number>((total, part, index) => total + (part ?? NaN) * (search.weights[index] ?? 0), 0)
      if (!all.includes(undefined)) combined.push({document, score: sum})
    }
    return combined.sort((a, b) => compareScores(metric, a.score, b.score))
  })
}
