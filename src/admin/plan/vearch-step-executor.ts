/**
 * Changes the replicas of a Vearch, whose masters only add or remove one member of a raft group, and answer before a new one has any
 * document. So this process adds, waits and removes. It derives what is left to do from the reports of the replicas, so a step can be
 * interrupted anywhere and executed again.
 *
 * - A replica is removed only when those that remain have everything that was acknowledged.
 * - The answer to `change_member` proves nothing: the removal of a leader takes effect and answers code 704. Only the members that a
 *   leader reports count.
 * - After such an error, the record of the space still has the old members. A master computes the next change from it, and servers
 *   delete the replicas that it does not list, so it is corrected before and after each change.
 */
import {type NodeId, nodeId, type PartitionId} from '../../entity/ids.js'
import {stringifyJson} from '../../entity/json.js'
import {type Partition, sameNodes} from '../../entity/partition.js'
import {sentence} from '../../entity/sentence.js'
import type {Space} from '../../entity/space.js'
import type {Clock} from '../../env/clock.js'
import {CodedError, refused} from '../../errors/coded-error.js'
import type {Keys} from '../../meta/keys.js'
import {decodeRecord} from '../../meta/repository.js'
import {type Message, texts} from '../messages/message.js'
import {type ReportedReplica, replicasIn} from '../snapshot/master-answers.js'
import type {RecordWriter} from './master-step-executor.js'
import {withPlacement} from './placements.js'
import type {Step} from './plan.js'
import type {StepExecutor} from './plan-run.js'

const say = texts({
  'plan.catchesUp':
    'partition {partition}: node {node} has applied {applied} of {commit} log entries, and has {documents} of {of} documents',
})

export interface VearchExecutorParts {
  /** Sends single requests. */
  readonly executor: StepExecutor
  /** The `data` of `GET /cluster/stats`. */
  stats(signal: AbortSignal): Promise<unknown>
  readonly records: RecordWriter
  readonly keys: Keys
  /** The name of the action in the journal. */
  readonly action: string
  readonly clock: Pick<Clock, 'sleep'>
  onWait(message: Message): void
}

/** A raft group with a leader, at one moment. */
interface Group {
  readonly leader: ReportedReplica
  readonly members: readonly NodeId[]
  /** Those that answered. */
  readonly replicas: ReadonlyMap<NodeId, ReportedReplica>
}

const pollMs = 500
/** Readings after which a partition without a leader, a silent replica or one with too few documents ends the step. */
const readingsMax = 60
const followingMin = 10
const readingsPerReport = 10
/** A master refuses a change while the record of the partition names its former leader. */
const attemptsMax = 5

export class VearchStepExecutor implements StepExecutor {
  readonly changesReplicasItself = true

  constructor(private readonly parts: VearchExecutorParts) {}

  async execute(step: Step, modRevision: number | null, signal: AbortSignal): Promise<void> {
    switch (step.do) {
      case 'addReplica':
        await this.#change(step, signal)
        return this.#untilComplete(step.partition, step.node, null, signal)
      case 'removeReplica':
        await this.#untilOthersComplete(step.partition, step.node, signal)
        return this.#change(step, signal)
      case 'moveReplica': {
        const {partition, from, to} = step
        await this.#change({do: 'addReplica', partition, node: to}, signal)
        await this.#untilComplete(partition, to, from, signal)
        return this.#change({do: 'removeReplica', partition, node: from}, signal)
      }
      default:
        return this.parts.executor.execute(step, modRevision, signal)
    }
  }

  async #change(step: Step & {readonly do: 'addReplica' | 'removeReplica'}, signal: AbortSignal): Promise<void> {
    const {partition, node} = step
    let failure: unknown = refused(
      sentence`partition ${partition}: its master has accepted the change, but its members are the same`,
      `vearchctl partitions show ${partition}`,
    )
    for (let attempts = 0; ; attempts++) {
      const {members} = await this.#group(partition, signal)
      await this.#record(partition, members)
      if (members.includes(node) === (step.do === 'addReplica')) return
      if (attempts === attemptsMax) throw failure
      await this.parts.executor.execute(step, null, signal).catch((thrown: unknown) => {
        if (!(thrown instanceof CodedError) || thrown.errorName === 'AUTHENTICATION_FAILED') throw thrown
        failure = thrown
        return this.parts.clock.sleep((attempts + 1) * pollMs, signal)
      })
    }
  }

  /** Members that are down cannot be waited for. The guards of the plan have checked that a majority remains without them. */
  async #untilOthersComplete(partition: PartitionId, leaving: NodeId, signal: AbortSignal): Promise<void> {
    const {members, replicas} = await this.#group(partition, signal)
    if (!members.includes(leaving)) return
    const others = members.filter((node) => node !== leaving && replicas.has(node))
    if (others.length === 0)
      throw refused(
        sentence`partition ${partition}: no other replica responds, so the one on node ${leaving} stays`,
        `vearchctl why partition ${partition}`,
      )
    for (const node of others) await this.#untilComplete(partition, node, others.length === 1 ? leaving : null, signal)
  }

  /**
   * Waits until a replica has applied as much as the leader, and has as many documents as the leader and as its `predecessor`. The log
   * alone is no proof, because documents that Vearch has restored from a backup are not in it.
   *
   * Under a heavy writer, a follower is never level. Then it must reach, many times in a row, what the leader had at the reading before.
   */
  async #untilComplete(partition: PartitionId, node: NodeId, predecessor: NodeId | null, signal: AbortSignal) {
    const documentsIn = ({leader, replicas}: Group) =>
      Math.max(leader.doc_num, (predecessor === null ? null : replicas.get(predecessor))?.doc_num ?? 0)
    let before = await this.#group(partition, signal)
    for (let [readings, following, failing] = [0, 0, 0]; ; readings++) {
      await this.parts.clock.sleep(pollMs, signal)
      const now = await this.#group(partition, signal)
      const own = now.replicas.get(node)
      const applied = own === undefined || own.raft_status.RestoringSnapshot ? 0 : Number(own.raft_status.Applied)
      const [documents, of] = [own?.doc_num ?? 0, documentsIn(now)]
      const commit = Number(now.leader.raft_status.Commit)
      const follows = applied >= Number(before.leader.raft_status.Commit)
      const isLevel = follows && applied >= Number(now.leader.raft_status.Applied)
      const isShort = documents < (isLevel ? of : Math.min(of, documentsIn(before)))
      following = follows && !isShort ? following + 1 : 0
      if (following >= (isLevel ? 1 : followingMin)) return
      if (own === undefined || (follows && isShort)) failing++
      if (failing === readingsMax)
        throw own === undefined ? silent(partition, node) : lacks(partition, node, documents, of)
      if (readings % readingsPerReport === 0)
        this.parts.onWait(say('plan.catchesUp', {partition, node, applied, commit, documents, of}))
      before = now
    }
  }

  /** Waits for a leader. Errors: PARTITION_NO_LEADER. */
  async #group(partition: PartitionId, signal: AbortSignal): Promise<Group> {
    for (let readings = 0; readings < readingsMax; readings++) {
      const reports = replicasIn(await this.parts.stats(signal)).filter(({pid}) => pid === partition)
      const term = Math.max(
        ...reports.map(({raft_status: {Leader, Term}}) => (Number(Leader) === 0 ? 0 : Number(Term))),
      )
      const leader = reports.find(({raft_status: {State, Term}}) => State === 'StateLeader' && Number(Term) === term)
      if (leader !== undefined) {
        const members = Object.keys(leader.raft_status.Replicas ?? {}).map((id) => nodeId(Number(id)))
        return {leader, members, replicas: new Map(reports.map((one) => [nodeId(Number(one.raft_status.NodeID)), one]))}
      }
      await this.parts.clock.sleep(pollMs, signal)
    }
    throw new CodedError('PARTITION_NO_LEADER', sentence`partition ${partition} has no leader`)
  }

  /** Writes the members into the record of the space. The leader keeps that of the partition. */
  async #record(partition: PartitionId, members: readonly NodeId[]): Promise<void> {
    const {records, keys, action} = this.parts
    const ofPartition = await records.get(keys.partition(partition))
    const ids = ofPartition === null ? null : decodeRecord<Partition>(ofPartition.value)
    const before = ids === null ? null : await records.get(keys.space(ids.db_id, ids.space_id))
    if (before === null) throw new CodedError('PARTITION_NOT_EXIST', sentence`partition ${partition} does not exist`)
    const space = decodeRecord<Space>(before.value)
    if (space.partitions.every(({id, replicas = []}) => id !== partition || sameNodes(replicas, members))) return
    // Routers ignore a record whose version has not grown.
    const after = stringifyJson({...withPlacement(space, partition, members), version: space.version + 1})
    await records.apply(action, [{key: before.key, before, after}])
  }
}

function silent(partition: PartitionId, node: NodeId): CodedError {
  return refused(
    sentence`partition ${partition}: node ${node} does not report its replica, so no other one was removed`,
    `vearchctl why node ${node}`,
  )
}

function lacks(partition: PartitionId, node: NodeId, documents: number, of: number): CodedError {
  const removal = `vearchctl partitions remove-replica ${partition} --from ${node}`
  return refused(
    sentence`partition ${partition}: node ${node} has applied the whole log, but has only ${documents} of ${of} documents, so no other replica was removed; Vearch does not copy what it has restored from a backup; remove this one, because it answers searches: ${removal}`,
    removal,
  )
}
