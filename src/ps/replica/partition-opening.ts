/**
 * Opens a partition: restores its state from disk, starts its member of the raft group, and creates its background work.
 */
import type {Config} from '../../config/config.js'
import type {OpenReplicaEngine} from '../../engine/engine.js'
import type {NodeId, PartitionId, SpaceId} from '../../entity/ids.js'
import {identityOf, type Space, type SpaceConfig} from '../../entity/space.js'
import type {Env} from '../../env/env.js'
import {isDamage} from '../../env/files/sealed-file.js'
import type {Log} from '../../env/log.js'
import type {Pool} from '../../env/tasks/pool.js'
import {type Membership, membershipOf} from '../../raft/membership.js'
import {RaftReplica} from '../../raftstore/group/raft-replica.js'
import type {SharedLog} from '../../raftstore/log.js'
import type {RaftHost} from '../../raftstore/raft-host.js'
import type {AppliedState} from '../../raftstore/state-machine.js'
import type {LogDamage} from '../../raftstore/wal/log-damage.js'
import {PartitionReads} from '../calls/partition-reads.js'
import {WriteConfirmation} from '../calls/write-confirmation.js'
import {releaseIndex} from '../checkpoint/log-release.js'
import {LogShipping} from '../checkpoint/log-shipping.js'
import {PartitionCheckpointing} from '../checkpoint/partition-checkpointing.js'
import {PartitionSnapshots, type PartitionSnapshotsParts} from '../checkpoint/partition-snapshots.js'
import type {ConversionTurns} from '../conversion/conversion-turns.js'
import {assertReadsCheckpoint} from '../conversion/old-members.js'
import {type Restored, type RestoreFrom, restoreState} from '../recovery/restore.js'
import {DocumentCopying} from '../repartition/document-copying.js'
import {WriteRoom} from '../server/resources.js'
import {
  type CommandResult,
  PartitionStateMachine,
  type SavedImage,
  type StateImage,
} from '../state/partition-state-machine.js'
import type {PartitionFiles} from './partition-files.js'
import {PartitionIndexing} from './partition-indexing.js'
import {replicaReport} from './replica-report.js'

/** The resources that all partitions of a node share. */
export interface PartitionHost extends Pick<PartitionSnapshotsParts, 'rpc' | 'peers' | 'transfers' | 'rateOf'> {
  readonly env: Env
  readonly config: Config
  readonly nodeId: NodeId
  readonly sharedLog: SharedLog
  /** How many threads of the engine have crashed or hung; absent if it has none. */
  readonly threadsLost?: (() => number) | undefined
  readonly raft: Pick<RaftHost, 'add' | 'remove' | 'send' | 'tickSchedule' | 'replicatesOneWay'>
  /** Whether a server has lost its lease, while this one has its own. Absent in tests without metadata. */
  readonly lacksLease?: (node: NodeId) => boolean
  /** Returns the members of a partition according to the metadata; none if the partition does not exist there. */
  readonly membersOf: (id: PartitionId) => Promise<readonly NodeId[]>
  /** Whether the partition is pending in the removal record of this space. */
  readonly isRemoved: (space: SpaceId, id: PartitionId) => Promise<boolean>
  /**
   * Returns the settings of the space in the metadata, retrying until it is reachable; null if there are none, or if the server
   * stops first. Absent in tests without metadata.
   */
  readonly settingsOf?: (space: Space) => Promise<SpaceConfig | null>
  /** Limits the reads of the log for replicas that are behind: `ps.raft_replica_concurrency`. */
  readonly catchingUp: Pool
  readonly openEngine: OpenReplicaEngine
  /** Absent in tests that have neither data nor servers of version 0.3 or earlier. */
  readonly conversions?: ConversionTurns | undefined
  /** What each partition has lost through damage to the shared log; absent if the log was never damaged. */
  readonly damage?: LogDamage
  /** How long to wait for a partition's log replay; null or absent for no timeout. */
  readonly replayWaitMs?: () => number | null
}

export interface OpeningParts
  extends Omit<RestoreFrom, 'env' | 'openEngine'>,
    Pick<PartitionSnapshotsParts, 'checkpoint' | 'renew' | 'superseded'> {
  readonly id: PartitionId
  readonly host: PartitionHost
  /** Whether this node is the only member from now on, whatever the state says. */
  readonly isAlone: boolean
}

export interface OpenPartition {
  readonly state: PartitionStateMachine
  readonly room: WriteRoom
  readonly reads: PartitionReads
  readonly checkpointing: PartitionCheckpointing
  readonly indexing: PartitionIndexing
  readonly replica: RaftReplica<CommandResult>
  readonly snapshots: PartitionSnapshots
  readonly shipping: LogShipping
  readonly copying: DocumentCopying
  readonly confirmation: WriteConfirmation
}

/**
 * Errors: DATA_CORRUPT, which lists every image that was tried; PARTITION_RESOURCE_EXHAUSTED. Nothing stays open after
 * an error.
 */
export async function openPartition(
  parts: OpeningParts,
): Promise<OpenPartition & {readonly source: Restored['source']; readonly restoredIndex: number}> {
  const {id, host, files, checkpoints, log, events, lostThrough, checkpoint, renew, superseded} = parts
  const {env, config, raft, nodeId} = host
  const joinPoint = await files.joinPoint()
  const {engine, image, source} = await restoreState({...host, files, checkpoints, log, events, lostThrough})
  const closing = (thrown: unknown) => engine.close().then(() => Promise.reject(thrown))
  // The state covers the lost entries. Truncate their placeholders, which must never be replicated.
  if (lostThrough >= log.firstIndex) await log.truncatePrefix(lostThrough).catch(closing)
  const newest = await newestReadable(parts).catch(closing)
  // The file may be older than the state, or damaged. Once the replay has begun, only the state writes it.
  await writeSpaceFile(files, image.space, events)
  const room = new WriteRoom({env, directory: files.root, events, blocked: () => replica.applyBlocked()})
  const state = new PartitionStateMachine(
    engine,
    image,
    (space) => writeSpaceFile(files, space, events),
    env,
    (prepare) => room.wait(prepare),
    id,
  )
  const snapshots: PartitionSnapshots = new PartitionSnapshots({
    ...host,
    id,
    owner: identityOf(image.space),
    node: nodeId,
    checkpoints,
    log,
    events,
    checkpoint,
    renew,
    superseded,
    assertReadable: async (member, signal) => {
      if (host.conversions === undefined) return
      const report = replicaReport(replica.report(), config.ps.raft_diff_count)
      const transferLeadership = (to: NodeId) => replica.transfer.complete(to, signal)
      await assertReadsCheckpoint({...host, events, report, transferLeadership}, member, signal)
    },
  })
  const shipping = new LogShipping(env, log)
  const replica = new RaftReplica<CommandResult>({
    env,
    group: id,
    node: nodeId,
    log,
    machine: shipping.timing(state),
    state: appliedStateOf(parts, image),
    joinPoint,
    snapshots,
    tickSchedule: raft.tickSchedule,
    preferred: firstMembers(id, state.space, nodeId)[0] ?? null,
    catchingUp: host.catchingUp,
    send: (message) => raft.send(id, message),
  })
  raft.add(replica)
  try {
    await replica.start(host.replayWaitMs?.())
  } catch (thrown) {
    raft.remove(id)
    await noteDamage(state.failure, files, events)
    await closing(thrown)
  }
  if (newest !== null) snapshots.noteCheckpoint({index: newest.appliedIndex, ...appliedStateOf(parts, newest)})
  const releasable = (index: number, isPinning: boolean) => {
    const checkpointedIndex = shipping.releasable(index, isPinning)
    const {raft_retain_logs: retained, raft_truncate_count: countMin} = config.ps
    const {firstIndex, lastIndex} = log
    const {isAlone} = replica
    const {isSending} = snapshots
    return releaseIndex({firstIndex, lastIndex, checkpointedIndex, isAlone, isSending, isPinning, retained, countMin})
  }
  const checkpointing = new PartitionCheckpointing({
    env,
    state,
    checkpoints,
    live: files.live,
    log,
    appliedStateAt: (index) => replica.appliedStateAt(index),
    checkpointed: (index, appliedState) => snapshots.noteCheckpoint({index, ...appliedState}),
    withdrawn: (index) => snapshots.withdraw(index),
    isReleasable: (index) => releasable(index, false) !== null,
    release: async (checkpointedIndex, isPinning) => {
      const index = releasable(checkpointedIndex, isPinning)
      if (index === null) return
      await env.failpoints.hit('checkpoint.release.before')
      await log.truncatePrefix(index)
      await env.failpoints.hit('checkpoint.release.after')
      replica.compacted(index)
    },
    events,
    intervalMs: config.ps.flush_time_interval * 1_000,
    checkpointedIndex: newest?.appliedIndex ?? 0,
  })
  const reads = new PartitionReads(state, env.clock)
  const {clock} = env
  const indexing = new PartitionIndexing({
    state,
    log,
    isLeader: () => replica.isLeader,
    checkpoints,
    renew: () => checkpointing.renew(),
    clock,
    events,
  })
  const copying = new DocumentCopying({id, state, clock, rpc: host.rpc, propose: (command) => replica.propose(command)})
  const confirmation = new WriteConfirmation()
  const open = {state, room, reads, checkpointing, indexing, replica, snapshots, shipping, copying, confirmation}
  return {...open, source, restoredIndex: image.appliedIndex}
}

/** If the state has failed because of a damaged file, makes the next start verify all files. Never rejects. */
export async function noteDamage(failure: Error | null, files: PartitionFiles, events: Log): Promise<void> {
  if (failure === null || !isDamage(failure)) return
  events.error('partition.live.broken', {fault: failure.message, setAside: null})
  await files.markSuspect().catch((thrown: unknown) => events.error('partition.stop.failed', {error: String(thrown)}))
}

/** Returns the newest readable image; damaged checkpoints are moved into quarantine. */
async function newestReadable({checkpoints, events}: OpeningParts): Promise<SavedImage | null> {
  for (const checkpoint of await checkpoints.list()) {
    try {
      return await checkpoints.image(checkpoint)
    } catch (thrown) {
      if (!isDamage(thrown)) throw thrown
      events.error('partition.checkpoint.damaged', {checkpoint: checkpoint.appliedIndex, error: String(thrown)})
      await checkpoints.quarantine(checkpoint)
    }
  }
  return null
}

/**
 * Writes the human-readable copy of the space. The state holds the space as well, so a failure, for instance a full disk, only
 * leaves the file outdated.
 */
async function writeSpaceFile(files: PartitionFiles, space: Space, events: Log): Promise<void> {
  await files.writeSpace(space).catch((thrown: unknown) => {
    events.warn('partition.space.unsaved', {version: space.version, error: String(thrown)})
  })
}

/** The membership that a new partition of the space begins with. */
export function firstMembership(id: PartitionId, space: Space, nodeId: NodeId): Membership {
  return membershipOf(firstMembers(id, space, nodeId))
}

/** Returns the nodes in the order of the placement, which begins with the preferred leader. */
function firstMembers(id: PartitionId, space: Space, nodeId: NodeId): readonly NodeId[] {
  return space.partitions.find((partition) => partition.id === id)?.replicas ?? [nodeId]
}

/** Images of earlier versions have no membership; the group then has the members that the space was created with. */
function appliedStateOf(
  {id, host, log, isAlone}: OpeningParts,
  {appliedIndex, space, term, membership}: StateImage & Partial<AppliedState>,
): AppliedState {
  return {
    term: term ?? log.term(appliedIndex) ?? 0,
    membership: isAlone ? membershipOf([host.nodeId]) : (membership ?? firstMembership(id, space, host.nodeId)),
  }
}
