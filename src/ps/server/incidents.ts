/** A short history of transient faults, so that recurring ones can be reported. */
import type {NodeId, PartitionId} from '../../entity/ids.js'
import type {IncidentKind, RepeatedIncident} from '../../entity/symptoms.js'
import type {Clock} from '../../env/clock.js'

const keptMs = 15 * 60_000
const repeatedFrom = 3

interface History {
  readonly kind: IncidentKind
  readonly id: number
  /** Incidents are noted once a second, so there are 900 at most. */
  readonly atMs: readonly number[]
  readonly error: Error | null
}

export class Incidents {
  readonly #histories = new Map<string, History>()
  #silent: ReadonlySet<NodeId> = new Set()
  #terms: ReadonlyMap<PartitionId, number> = new Map()
  #threadsLost = 0
  #forgottenAtMs = 0

  constructor(private readonly clock: Pick<Clock, 'nowMs'>) {}

  /** The nodes that do not answer now. Each counts once, until it has answered again. */
  noteSilent(nodes: ReadonlySet<NodeId>): void {
    for (const node of nodes) if (!this.#silent.has(node)) this.#note('contact', node)
    this.#silent = nodes
  }

  /** The current terms of the open replicas. Elections between two calls count as one, and the first of a partition not at all. */
  noteTerms(terms: ReadonlyMap<PartitionId, number>): void {
    for (const [partition, term] of terms) {
      const before = this.#terms.get(partition) ?? 0
      if (before > 0 && term > before) this.#note('election', partition)
    }
    this.#terms = terms
  }

  /** The same error counts once. */
  noteFailure(kind: 'replica' | 'checkpoint', partition: number, error: Error | null): void {
    if (error !== null && this.#histories.get(`${kind} ${partition}`)?.error !== error)
      this.#note(kind, partition, error)
  }

  /** `total` is the number since the start. */
  noteThreadsLost(total: number): void {
    if (total > this.#threadsLost) this.#note('thread', 0)
    this.#threadsLost = total
  }

  repeated(): RepeatedIncident[] {
    const nowMs = this.clock.nowMs()
    this.#forgetOld(nowMs)
    return [...this.#histories.values()]
      .filter(({atMs}) => atMs.length >= repeatedFrom)
      .map(({kind, id, atMs, error}) => ({
        ...{kind, id, count: atMs.length, error: error?.message ?? ''},
        first_ms_ago: Math.round(nowMs - Math.min(...atMs)),
        last_ms_ago: Math.round(nowMs - Math.max(...atMs)),
      }))
  }

  #note(kind: IncidentKind, id: number, error: Error | null = null): void {
    const nowMs = this.clock.nowMs()
    // Thousands of partitions may have an election in the same tick.
    if (nowMs - this.#forgottenAtMs >= 1_000) this.#forgetOld(nowMs)
    const key = `${kind} ${id}`
    this.#histories.set(key, {kind, id, error, atMs: [...(this.#histories.get(key)?.atMs ?? []), nowMs]})
  }

  #forgetOld(nowMs: number): void {
    this.#forgottenAtMs = nowMs
    for (const [key, history] of this.#histories) {
      const atMs = history.atMs.filter((ms) => nowMs - ms < keptMs)
      if (atMs.length === 0) this.#histories.delete(key)
      else this.#histories.set(key, {...history, atMs})
    }
  }
}
