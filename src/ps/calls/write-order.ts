/**
 * Orders the writes of documents on a leader, so that a write can depend on what is stored: a delete or an update by filter, and the upsert
 * of an API key with a filter. Such a write holds its ids from before its check until it is applied, and is proposed only in the term of its
 * check. So no entry between the two changes these documents. The log has ordinary commands, which replicas of all versions apply.
 */
import {CodedError} from '../../errors/coded-error.js'
import type {RaftReplica} from '../../raftstore/group/raft-replica.js'

export class WriteOrder<Result> {
  /** For each id, the end of the last write that holds it or waits for it. */
  readonly #held = new Map<string, Promise<unknown>>()
  /** Proposals that hold no ids, until they are applied. */
  readonly #unchecked = new Set<Promise<unknown>>()

  constructor(private readonly replica: () => RaftReplica<Result>) {}

  /** For a write that does not depend on what is stored. It is proposed at once unless one of its ids is held. */
  async propose(payload: Uint8Array, idsOf: () => readonly string[]): Promise<Result> {
    const propose = () => this.replica().propose(payload)
    const ids = this.#held.size === 0 ? [] : idsOf()
    if (ids.some((id) => this.#held.has(id))) return this.#hold(ids, propose)
    const proposal = propose()
    this.#unchecked.add(proposal)
    try {
      return await proposal
    } finally {
      this.#unchecked.delete(proposal)
    }
  }

  /** Calls `write` when the state has all earlier writes of these ids. Errors: those of a read barrier; PARTITION_NO_LEADER after an election. */
  checked<T>(
    ids: readonly string[],
    write: (propose: (payload: Uint8Array) => Promise<Result>) => Promise<T>,
  ): Promise<T> {
    return this.#hold(ids, async () => {
      await Promise.allSettled(this.#unchecked)
      const replica = this.replica()
      const {term} = replica.report()
      // A new leader may not have applied all that its predecessor committed.
      await replica.readBarrier()
      return write((payload) => {
        if (replica.report().term === term) return replica.propose(payload)
        throw new CodedError('PARTITION_NO_LEADER', `partition ${replica.group} had an election`, {retryable: true})
      })
    })
  }

  async #hold<T>(ids: readonly string[], write: () => Promise<T>): Promise<T> {
    const written = Promise.allSettled(new Set(ids.map((id) => this.#held.get(id)))).then(write)
    for (const id of ids) this.#held.set(id, written)
    try {
      return await written
    } finally {
      for (const id of ids) if (this.#held.get(id) === written) this.#held.delete(id)
    }
  }
}
