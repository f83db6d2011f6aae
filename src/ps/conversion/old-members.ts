/**
 * During a rolling upgrade, a member that still runs version 0.3 or earlier may fall so far behind that it needs a
 * checkpoint. It cannot read one of this version. The leader therefore transfers leadership to a member that can send it
 * one. If there is none, the others are all upgraded and stay up, and the member catches up after its own upgrade.
 */
import type {NodeId} from '../../entity/ids.js'
import {hasOldEngine} from '../../entity/stored-formats.js'
import {CodedError} from '../../errors/coded-error.js'
import type {ReplicaReport} from '../../rpc/ps-messages.js'
import type {PartitionSnapshotsParts} from '../checkpoint/partition-snapshots.js'

export interface MixedGroup extends Pick<PartitionSnapshotsParts, 'rpc' | 'peers' | 'events'> {
  readonly report: ReplicaReport
  transferLeadership(to: NodeId): Promise<unknown>
}

const pingTimeoutMs = 5_000

/** Runs on the leader before it sends a checkpoint. Errors: DATA_TOO_NEW if the member could not read it. */
export async function assertReadsCheckpoint(group: MixedGroup, member: NodeId, signal: AbortSignal): Promise<void> {
  if (!(await isOld(group, member, signal))) return
  const {node: self, members, membership} = group.report
  for (const {node, isCaughtUp} of members) {
    if (node === member || node === self || !isCaughtUp || !membership.voters.includes(node)) continue
    if (!(await isOld(group, node, signal))) continue
    group.events.info('partition.leader.resigned', {
      reason: `node ${member} needs a checkpoint of node ${node}'s version`,
    })
    await group.transferLeadership(node)
    break
  }
  throw new CodedError(
    'DATA_TOO_NEW',
    `node ${member} needs a checkpoint, and its version cannot read those of this one: upgrade node ${member} next`,
  )
}

/** False if the server does not answer. */
async function isOld({rpc, peers}: MixedGroup, node: NodeId, signal: AbortSignal): Promise<boolean> {
  const address = peers.rpc(node)
  if (address === null) return false
  const answer = await rpc.call(address, 'ping', {}, {timeoutMs: pingTimeoutMs, signal}).catch(() => null)
  return answer !== null && hasOldEngine(answer.formats ?? null)
}
