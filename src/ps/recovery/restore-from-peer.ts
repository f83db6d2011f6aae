/**
 * Restores a replica whose own images are all damaged from a checkpoint of another member.
 *
 * Raft's safety does not depend on the replica's images: its votes and the entries that it acknowledged are in the write-ahead log,
 * which is kept. The fetched checkpoint is treated like a snapshot from raft. It contains only applied, and therefore committed,
 * entries, whichever member it comes from. The log is emptied only if it ends before the checkpoint or conflicts with it
 * (`GroupLog.truncatePrefix`). The replica is then in the same state as after a long replay.
 *
 * If an image is ahead of the log, the log has lost entries and perhaps a vote, so the replica must not take part in
 * the group again. A crash during a restore must not look like that, so the log is adjusted before the checkpoint gets
 * its final name.
 */
import type {NodeId, PartitionId} from '../../entity/ids.js'
import type {SpaceIdentity} from '../../entity/space.js'
import type {Address} from '../../env/net/network.js'
import {CodedError, dataCorrupt, toCodedError} from '../../errors/coded-error.js'
import type {GroupLog} from '../../raftstore/log.js'
import {fetchIntact} from '../checkpoint/checkpoint-transfer.js'
import type {ReplicaRecords} from '../checkpoint/checkpoints.js'
import type {PartitionHost} from '../replica/partition-opening.js'

export interface PeerRestoreParts extends ReplicaRecords {
  readonly id: PartitionId
  /** The space that the metadata listed for the partition, if it did. */
  readonly owner?: SpaceIdentity
  readonly host: Pick<PartitionHost, 'env' | 'nodeId' | 'peers' | 'rpc' | 'membersOf' | 'transfers'>
}

/** The other member may have to make a checkpoint first. */
const offerTimeoutMs = 30_000

/**
 * Makes a checkpoint of another member the newest one here. `damagedEntry` is an entry of the log that cannot be read,
 * which the checkpoint must include; 0 if there is none. Errors: DATA_CORRUPT with the reason why the replica must not
 * be restored, or why no member could provide a checkpoint.
 */
export async function restoreFromPeer(parts: PeerRestoreParts, signal: AbortSignal, damagedEntry = 0): Promise<void> {
  const {host, checkpoints, log, events} = parts
  const [newest] = await checkpoints.list()
  if (newest !== undefined && newest.appliedIndex > log.lastIndex) {
    const detail = `the log ends at entry ${log.lastIndex}, before the checkpoint of entry ${newest.appliedIndex}`
    throw dataCorrupt(`${detail}: votes and acknowledged writes of this replica may be lost, so it cannot be restored`)
  }
  const request = {...named(parts), atLeast: Math.max(log.firstIndex - 1, damagedEntry)}
  await fromAnyMember(parts, signal, async (node, from) => {
    const {index, term} = await host.rpc.call(from, 'newestCheckpoint', request, {timeoutMs: offerTimeoutMs, signal})
    await fetch(parts, from, index, signal)
    await log.truncatePrefix(index, term)
    await checkpoints.adopt(index)
    events.warn('partition.rescued', {from: node, index})
  })
}

/**
 * Replaces the log and the state of a replica that has lost log entries by a checkpoint of the leader. The checkpoint includes
 * everything that this replica can have acknowledged (`SharedCheckpoints.complete`), so its acknowledgements hold again afterwards.
 * Until then it must not take part in the group. Errors: as `restoreFromPeer`.
 */
export async function restoreFromLeader(parts: PeerRestoreParts, signal: AbortSignal): Promise<void> {
  const {host, checkpoints, log, events} = parts
  await fromAnyMember(parts, signal, async (node, from) => {
    const options = {timeoutMs: offerTimeoutMs, signal}
    const {index, term} = await host.rpc.call(from, 'completeCheckpoint', named(parts), options)
    await fetch(parts, from, index, signal)
    await continueAfter(log, {index, term})
    await checkpoints.adopt(index)
    events.warn('partition.rebuilt', {from: node, index})
  })
}

/** Empties the log and continues it after a state whose last entry is `index`. The term and the vote stay. */
export async function continueAfter(
  log: GroupLog,
  {index, term}: {readonly index: number; readonly term: number},
): Promise<void> {
  const {hardState} = log
  // The commit index is written last, because a log must not end before it.
  await Promise.all([log.restart(index, term), log.saveHardState({...hardState, commit: index})])
}

async function fetch({id, host, checkpoints}: PeerRestoreParts, from: Address, index: number, signal: AbortSignal) {
  const {env, rpc} = host
  await fetchIntact({env, rpc, from, partitionId: id, index, signal}, checkpoints)
  signal.throwIfAborted()
  await checkpoints.syncIncoming(index)
}

/** Asks one member after the other until `take` succeeds. */
async function fromAnyMember(
  {id, host}: PeerRestoreParts,
  signal: AbortSignal,
  take: (node: NodeId, from: Address) => Promise<void>,
): Promise<void> {
  const members = (await host.membersOf(id)).filter((node) => node !== host.nodeId)
  const faults: string[] = []
  for (const node of members) {
    try {
      const from = host.peers.rpc(node)
      if (from === null) throw new CodedError('PARTITION_SERVER_NOT_EXIST', `the address of node ${node} is unknown`)
      await host.transfers.run(() => take(node, from), signal)
      return
    } catch (thrown) {
      signal.throwIfAborted()
      // The error of a damaged member quotes this one's, so the text would grow with every attempt.
      faults.push(`node ${node}: ${toCodedError(thrown).message.replace(/; restoring it from .*/s, '')}`)
    }
  }
  throw dataCorrupt(faults.length === 0 ? 'the partition has no other replica' : faults.join('; '))
}

function named({id: partitionId, owner}: PeerRestoreParts) {
  return owner === undefined ? {partitionId} : {partitionId, owner}
}
