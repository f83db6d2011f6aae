/** Collects which replicas answered a search, how long each took, and how it found its hits. */
import type {SearchedBy} from '../engine/search-notes.js'
import type {NodeId, PartitionId} from '../entity/ids.js'
import type {Clock} from '../env/clock.js'
import type {SearchReport} from '../rpc/ps-messages.js'

/** The search of one field in one partition, as the answer has it. */
export interface SearchedField {
  readonly partition_id: PartitionId
  /** The server that answered, as all that follows, is absent if it runs an earlier version. */
  readonly node_id?: NodeId
  readonly field?: string
  readonly by?: SearchedBy
  /** Documents among which the hits were chosen; absent if the engine does not say. */
  readonly candidates?: number
  readonly documents?: number
  /** Documents that the index has; the others are always compared. */
  readonly indexed?: number
  readonly engine_ms?: number
  /** From the call to the answer, with calls that other replicas declined. */
  readonly ms: number
}

export class SearchExplanation {
  readonly #searches: SearchedField[] = []

  constructor(private readonly clock: Pick<Clock, 'nowMs'>) {}

  /** Returns a function that asks a partition in the same way, and keeps the report of its answer. */
  timing<T extends {readonly report?: SearchReport}>(
    ask: (partition: PartitionId, bytesMax: number) => Promise<T>,
  ): typeof ask {
    return async (partition, bytesMax) => {
      const begunMs = this.clock.nowMs()
      const answer = await ask(partition, bytesMax)
      const ms = rounded(this.clock.nowMs() - begunMs)
      this.#searches.push(...explained(partition, ms, answer.report))
      return answer
    }
  }

  /** In the order of the partitions. */
  read(): readonly SearchedField[] {
    return this.#searches.toSorted((a, b) => a.partition_id - b.partition_id)
  }
}

function explained(partition: PartitionId, ms: number, report: SearchReport | undefined): SearchedField[] {
  if (report === undefined) return [{partition_id: partition, ms}]
  const {nodeId, documents, indexed} = report
  return report.fields.map(({field, by, candidates}) => ({
    partition_id: partition,
    node_id: nodeId,
    field,
    by,
    ...(candidates === null ? {} : {candidates}),
    documents,
    indexed,
    engine_ms: rounded(report.ms),
    ms,
  }))
}

function rounded(ms: number): number {
  return Math.round(ms * 100) / 100
}
