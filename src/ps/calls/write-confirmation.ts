import type {NodeId} from '../../entity/ids.js'
import {exhausted} from '../../errors/coded-error.js'
import type {RaftReport} from '../../raft/status.js'
import {LogProgress} from '../replica/log-progress.js'

/**
 * Detects that a leader's log grows while its commit index does not, because no quorum persists the entries: their disks are full
 * or unresponsive. Further writes would wait until their clients time out, and would add to the backlog that must be persisted
 * first.
 */
export class WriteConfirmation {
  readonly #progress = new LogProgress()
  #missing: readonly NodeId[] = []

  /** To be called at least once a second. */
  note({id, role, commit, lastIndex, durable, members, membership: {voters}}: RaftReport, nowMs: number): void {
    const lag = role === 'leader' ? lastIndex - commit : 0
    const isStalled = this.#progress.isStalled({index: commit, lag}, nowMs)
    const stored = [{node: id, match: durable}, ...members]
    const missing = stored.filter(({node, match}) => match <= commit && voters.includes(node))
    this.#missing = isStalled ? missing.map(({node}) => node) : []
  }

  /** The voters that have persisted nothing beyond the commit index, while that index is stalled; otherwise none. */
  get missing(): readonly NodeId[] {
    return this.#missing
  }

  /** Errors: PARTITION_RESOURCE_EXHAUSTED. */
  assertPossible(name: string): void {
    if (this.#missing.length === 0) return
    const detail = `${name}: too few replicas store new writes; those on nodes ${this.#missing.join(', ')} do not: their disks may be full, or a raft port is blocked`
    throw exhausted(detail)
  }
}
