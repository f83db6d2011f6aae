/** A leader's proposals that are in the log and have no result yet. */

import type {NodeId} from '../../entity/ids.js'
import {InFlight} from '../../env/tasks/in-flight.js'
import {CodedError, exhausted, refused} from '../../errors/coded-error.js'
import type {Entry} from '../../raft/entry.js'
import type {ChangeProposalRefusal, ProposalRefusal} from '../../raft/proposal.js'

interface Proposal<Result> {
  readonly term: number
  resolve(result: Result): void
  reject(error: CodedError): void
}

export class Proposals<Result> {
  readonly #byIndex = new InFlight<Proposal<Result>>()

  get size(): number {
    return this.#byIndex.size
  }

  /**
   * Resolves with the command's result once it is applied here. Rejects with outcome `unknown` if this node cannot
   * learn the result.
   */
  wait(position: {readonly index: number; readonly term: number}): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.#byIndex.add(position.index, {term: position.term, resolve, reject})
    })
  }

  /** The entry that is applied at a proposal's index is that proposal only if it has the same term. */
  settle(entries: readonly Entry[], results: readonly Result[]): void {
    for (const [at, {index, term}] of entries.entries()) {
      const proposal = this.#byIndex.take(index)
      if (proposal === undefined) continue
      if (proposal.term === term) proposal.resolve(results[at] as Result)
      else
        proposal.reject(
          new CodedError('PARTITION_NOT_LEADER', 'another leader replaced this write in the log', {retryable: true}),
        )
    }
  }

  /** Rejects all proposals, because another leader decides whether their entries are committed. */
  abandon(error: CodedError): void {
    for (const {reject} of this.#byIndex.takeAll()) reject(error)
  }
}

/**
 * Returns the error for a proposal that did not enter the log. Its outcome is `rejected`, and it is retryable unless
 * the proposal itself is invalid.
 */
export function refusalOf(
  reason: ProposalRefusal | ChangeProposalRefusal,
  detail: string,
  leader: NodeId | null,
): CodedError {
  switch (reason) {
    case 'another node leads':
      return new CodedError('PARTITION_NOT_LEADER', detail, {retryable: true, facts: {leader}})
    case 'there is no leader':
    case 'leadership is being transferred':
      return new CodedError('PARTITION_NO_LEADER', detail, {retryable: true})
    case 'too much is uncommitted':
      return exhausted(detail)
    default:
      return refused(detail)
  }
}

/** Returns the error for proposals in the log whose result this node cannot learn, because it no longer leads. */
export function leadershipLost(name: string, leader: NodeId | null): CodedError {
  const facts = leader === null ? {} : {leader}
  return new CodedError('PARTITION_NOT_LEADER', `${name} lost its leader`, {outcome: 'unknown', facts})
}
