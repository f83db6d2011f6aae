/** Transfers leadership from this replica to another voter (thesis §3.10). */
import type {NodeId} from '../../entity/ids.js'
import type {Failpoints} from '../../env/failpoints.js'
import {refused} from '../../errors/coded-error.js'
import type {Raft} from '../../raft/raft.js'
import type {RaftReport} from '../../raft/status.js'
import type {Leadership} from '../state-machine.js'
import type {LeadershipFeed} from './leadership-feed.js'

export interface LeadershipTransferParts {
  readonly node: NodeId
  /** What errors call the partition. */
  readonly name: string
  readonly failpoints: Failpoints
  readonly leadership: LeadershipFeed
  /** Returns the running core. Errors: PARTITION_IS_CLOSED, PARTITION_NO_LEADER. */
  readonly core: () => Raft
  /** The core has new work for the drive. */
  readonly changed: () => void
}

export class LeadershipTransfer {
  constructor(private readonly parts: LeadershipTransferParts) {}

  /** Begins a transfer; the replica's `leadership` shows whether it succeeded. Errors: GUARD_FAILED. */
  begin(to: NodeId): void {
    const {name, core, changed} = this.parts
    const decision = core().transferLeadership(to)
    if (!decision.isAccepted) throw refused(`${name}: ${decision.reason}`)
    changed()
  }

  /** Returns the reachable voter with the longest log apart from this leader, or null if there is none. */
  target(): NodeId | null {
    return bestTarget(this.parts.core().status())
  }

  /**
   * Transfers leadership to the voter. Resolves with the new leader, or with null if no other node leads when the
   * signal is aborted. Errors: GUARD_FAILED.
   */
  async complete(to: NodeId, signal: AbortSignal): Promise<NodeId | null> {
    const {node, failpoints, leadership} = this.parts
    await failpoints.hit('leadership.transfer.before')
    this.begin(to)
    const isAnother = ({leader}: Leadership) => leader !== null && leader !== node
    await leadership.when(isAnother, signal)
    return isAnother(leadership.current) ? leadership.current.leader : null
  }

  /**
   * Transfers leadership to any other voter, if this node leads and there is one. A leader applies only entries that
   * are on its own disk, so while that is full, reads would wait.
   */
  resign(core: Raft): void {
    const {node, leadership, changed} = this.parts
    const target = bestTarget(core.status())
    if (leadership.current.leader !== node || target === null) return
    // If a transfer to the target is already in progress, this does not restart it. The transfer is requested again as
    // long as the disk is full.
    core.transferLeadership(target)
    changed()
  }
}

/** Among voters with equal logs the next higher id, so that leadership reaches every voter if each one passes it on. */
function bestTarget({id, members, membership}: RaftReport): NodeId | null {
  const voters = members.filter(({node, isReachable}) => isReachable && membership.voters.includes(node))
  const isAfter = (node: NodeId) => Number(node > id)
  voters.sort((a, b) => b.match - a.match || isAfter(b.node) - isAfter(a.node) || a.node - b.node)
  return voters[0]?.node ?? null
}
