import type {PartitionId} from '../../entity/ids.js'
import {CodedError} from '../../errors/coded-error.js'
import {LogProgress} from '../replica/log-progress.js'
import type {OpenPartition, PartitionHost} from '../replica/partition-opening.js'

type ReadReplica = Pick<OpenPartition, 'replica' | 'state'>

/** Decides whether a replica may answer stale reads, whose staleness is bounded. */
export class ReadFreshness {
  readonly #progress = new LogProgress()

  constructor(
    private readonly id: PartitionId,
    private readonly host: Pick<PartitionHost, 'config' | 'env'>,
  ) {}

  /**
   * Returns null if the replica may answer, or a promise if its state does not include the log up to `atLeast` yet. Errors: PARTITION_NO_LEADER until
   * the replica has applied everything that was acknowledged before its start, and with `raft_consistent` also while it
   * knows no leader; PARTITION_IS_INVALID while it is more than `raft_diff_count` entries behind or is stalled.
   */
  require(open: ReadReplica, atLeast: number): Promise<unknown> | null {
    const {replica, state} = open
    const {ps, global} = this.host.config
    const lacksLeader = global.raft_consistent && replica.leadership.leader === null
    if (!replica.hasCaughtUp || lacksLeader) {
      const noLeader = replica.leadership.leader === null ? ', and knows no leader' : ''
      const progress = `it has applied entry ${state.appliedIndex} of ${replica.report().lastIndex}${noLeader}`
      throw new CodedError('PARTITION_NO_LEADER', `partition ${this.id} has not caught up: ${progress}`, {
        retryable: true,
      })
    }
    if (replica.lag > ps.raft_diff_count || this.isStalled(open)) {
      throw new CodedError('PARTITION_IS_INVALID', `partition ${this.id} is ${replica.lag} entries behind`, {
        retryable: true,
      })
    }
    // Whatever another replica has returned to a client is committed, so the current leader has it.
    return state.appliedIndex < atLeast ? replica.readBarrier() : null
  }

  /**
   * Without a leader, a replica does not count as stalled, because no other one is known to have newer data. Call at least once a
   * second.
   */
  isStalled({replica, state}: ReadReplica): boolean {
    const progress = {index: state.appliedIndex, lag: replica.lag}
    return this.#progress.isStalled(progress, this.host.env.clock.nowMs()) && replica.leadership.leader !== null
  }
}
