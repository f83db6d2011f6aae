/**
 * Scalar and vector indexes of an existing space.
 *
 * A change stores its intent and is applied to every partition. Then one compare-and-swap writes the space's record and
 * deletes the intent; on a conflict, all of this is repeated. An intent that stays behind is reverted, by any master if its
 * own has died: the partitions get the current record, which is then rewritten unchanged. That write makes a concurrent
 * change retry, because the revert may have overwritten its indexes.
 */

import {type FieldSpec, type IndexSpec, isNormalised} from '../../entity/field.js'
import type {DbId, NodeId, PartitionId, SpaceId} from '../../entity/ids.js'
import {indexesFault, isCosine, mergedIndexes, withoutIndex} from '../../entity/index-rules.js'
import {withoutUndefined} from '../../entity/json.js'
import type {Partition} from '../../entity/partition.js'
import type {PartitionInfo} from '../../entity/report.js'
import {isSameSpace, type Space} from '../../entity/space.js'
import {spaceProperties} from '../../entity/space-request.js'
import {CodedError, paramError} from '../../errors/coded-error.js'
import {putRecord, unchanged} from '../../meta/repository.js'
import type {LeaseId} from '../../meta/store.js'
import {amend} from '../amend.js'
import {type Call, type Dependencies, findSpace, ownCall} from '../dependencies.js'
import {requireSettled} from '../repartition/partition-changes.js'
import {
  callLeader,
  callServer,
  everyReplica,
  onEach,
  reportTimeoutMs,
  requireValues,
} from '../servers/partition-servers.js'
import {requireServersFor, serversOf} from '../servers/server-abilities.js'
import type {MasterSession} from '../session.js'
import {RepeatedRounds} from '../tasks/repeated-rounds.js'

export interface PartitionBuildState {
  readonly pid: PartitionId
  readonly replicas: readonly ReplicaBuildState[]
}

interface ReplicaBuildState {
  readonly node_id: NodeId
  readonly ip?: string
  readonly is_leader: boolean
  readonly index_status: number
  readonly index_build_state?: PartitionInfo['index_build_state']
  readonly error?: string
}

interface Change {
  readonly after: Space
  readonly add: readonly IndexSpec[]
  readonly remove: readonly IndexSpec[]
}

/** Stored in etcd before a change reaches any partition, so that any master can revert it. */
interface IndexChange extends Omit<Change, 'after'> {
  readonly db_id: DbId
  readonly space_id: SpaceId
  /** The lease of the master that makes the change. */
  readonly lease: LeaseId
  /** The partitions that may have applied the change. */
  readonly partitions: readonly PartitionId[]
}

const revertTimeoutMs = 10_000
const periodMs = 3_000
/** The pause after a failed revert. A change of a partition's record, such as a new leader, ends it early. */
const retryMs = 15_000

const binaryIsFixed =
  'an index BINARYIVF can not be added or removed, because it decides whether its field holds bits or floats; create another space'

const cosineIsFixed =
  'Cosine needs normalised vectors, and this field has others; add a field with Cosine, and write its vectors'

export class Indexes {
  readonly rounds: RepeatedRounds<void>
  /** The keys of the intents that requests to this master still work on. */
  readonly #running = new Set<string>()
  #changes = 0

  constructor(
    private readonly dependencies: Dependencies,
    private readonly session: MasterSession,
  ) {
    this.rounds = new RepeatedRounds({
      dependencies,
      notice: (changes) => changes.some(({parsed}) => parsed.kind === 'partition'),
      round: (call) => this.#revertAbandoned(call),
      onFailure: (error) => dependencies.log.warn('master.indexes.not-reverted', {error}),
      pause: (result) => (result === null ? {ms: retryMs, canEndEarly: true} : {ms: periodMs, canEndEarly: false}),
    })
  }

  async list(dbName: string, spaceName: string, detail: boolean, call: Call) {
    const {value: space} = await findSpace(this.dependencies, dbName, spaceName, call)
    const listed = {db_name: dbName, space_name: spaceName, indexes: space.indexes ?? []}
    return detail ? {...listed, build_state: await this.#buildState(space, call)} : listed
  }

  async add(dbName: string, spaceName: string, indexes: unknown, call: Call): Promise<Space> {
    if (!Array.isArray(indexes) || indexes.length === 0)
      throw paramError('indexes should be a list of at least one index')
    return this.#change(dbName, spaceName, call, (space) => {
      // The stored list already contains the inline indexes, and they must not count twice.
      const fields = space.fields.map(withoutIndex)
      const merged = [...(space.indexes ?? []), ...indexes]
      const fault = indexesFault(fields, merged, merged.length - indexes.length)
      if (fault !== null) throw paramError(fault)
      const isPlain = ({field_name: name = ''}: IndexSpec) => !isNormalised(space.space_properties[name]?.format)
      if (indexes.some((index) => isCosine(index) && isPlain(index))) throw paramError(cosineIsFixed)
      return {after: {...space, indexes: merged, version: space.version + 1}, add: indexes, remove: []}
    })
  }

  /** An index that is defined inline in a field is removed from the field too. */
  async remove(dbName: string, spaceName: string, indexName: string, call: Call): Promise<Space> {
    return this.#change(dbName, spaceName, call, (space) => {
      const index = space.indexes?.find(({name}) => name === indexName)
      if (index === undefined) throw paramError(`index [${indexName}] not found in space [${spaceName}]`)
      const indexes = (space.indexes ?? []).filter((other) => other !== index)
      const fields = space.fields.map((field) => (isInline(field, indexName) ? withoutIndex(field) : field))
      const after = {...space, indexes, fields, space_properties: spaceProperties(fields), version: space.version + 1}
      return {after, add: [], remove: [index]}
    })
  }

  async #change(dbName: string, spaceName: string, call: Call, decide: (space: Space) => Change): Promise<Space> {
    const {store, keys} = this.dependencies.repository
    const lease = this.session.leaseId
    const key = keys.indexChange(`${lease}-${++this.#changes}`)
    let sent: Space | undefined
    const attempt = async () => {
      const stored = await findSpace(this.dependencies, dbName, spaceName, call)
      requireSettled(stored.value)
      const change = decide(stored.value)
      const {after, add, remove} = change
      if ([...add, ...remove].some(({type}) => type === 'BINARYIVF')) throw paramError(binaryIsFixed)
      await requireServersFor(this.dependencies, serversOf(stored.value), {...stored.value, indexes: add}, call)
      if (sent !== undefined && !isSameSpace(sent, after))
        throw new CodedError('META_REFUSED', `space:[${spaceName}] was replaced by another one`, {retryable: true})
      sent = after
      const {db_id, id: space_id, partitions} = after
      const intent: IndexChange = {db_id, space_id, lease, add, remove, partitions: partitions.map(({id}) => id)}
      await store.transact({then: [putRecord(key, intent)]}, call)
      requireValues(await this.#applyTo(partitions, change, call))
      const then = [putRecord(stored.key, after), {type: 'delete', key} as const]
      return {transaction: {compare: [unchanged(stored)], then}, result: after}
    }
    this.#running.add(key)
    try {
      return await amend(store, call, attempt)
    } catch (thrown) {
      // The request may have timed out, so its signal is not used. What fails here is left to the rounds.
      if (sent !== undefined) await this.#revert(key, new AbortController().signal).catch(() => {})
      throw thrown
    } finally {
      this.#running.delete(key)
    }
  }

  /** Reverts the changes that this master has given up, and those of masters whose lease has ended. */
  async #revertAbandoned({signal}: Call): Promise<void> {
    const {view, repository} = this.dependencies
    const keys = [...view.records.keys()].filter((key) => key.startsWith(repository.keys.indexChangePrefix))
    const outcomes = await onEach(keys, async (key) => {
      const {lease} = (view.records.get(key) ?? {}) as Partial<IndexChange>
      if (lease === undefined || this.#running.has(key)) return
      if (lease === this.session.leaseId || (await repository.store.leaseTimeToLive(lease, {signal})) === null)
        await this.#revert(key, signal)
    })
    requireValues(outcomes)
  }

  /** Partitions that it does not reach stay in the intent. Those of a deleted space get its record if it is undeleted. */
  async #revert(key: string, signal: AbortSignal): Promise<void> {
    const {repository, clock} = this.dependencies
    const call = ownCall(clock, signal, revertTimeoutMs)
    const intent = (await repository.record<IndexChange>(key, call))?.value
    if (intent === undefined) return
    const done = {type: 'delete', key} as const
    const outcomes = await amend(repository.store, call, async () => {
      const stored = await repository.space(intent.db_id, intent.space_id, call)
      if (stored === null) return {transaction: {then: [done]}, result: []}
      const after = stored.value
      const listed = ({name}: IndexSpec) => after.indexes?.find((index) => index.name === name)
      const add = intent.remove.flatMap((index) => listed(index) ?? [])
      const due = after.partitions.filter(({id}) => intent.partitions.includes(id))
      const result = await this.#applyTo(due, {after, add, remove: intent.add.filter((one) => !listed(one))}, call)
      const left = result.flatMap(({ok, item}) => (ok ? [] : item.id))
      const then = [
        putRecord(stored.key, after),
        left.length > 0 ? putRecord(key, {...intent, partitions: left}) : done,
      ]
      const hasReachedNone = due.length > 0 && left.length === due.length
      return {transaction: hasReachedNone ? null : {compare: [unchanged(stored)], then}, result}
    })
    requireValues(outcomes)
  }

  #applyTo(partitions: readonly Partition[], {after, add, remove}: Change, call: Call) {
    return onEach(partitions, (partition) => {
      const request = {partitionId: partition.id, space: after, add, remove: remove.map(({name}) => name)}
      return callLeader(this.dependencies, partition, 'changeIndexes', request, call)
    })
  }

  async #buildState(space: Space, call: Call): Promise<PartitionBuildState[]> {
    const outcomes = await onEach(everyReplica(space.partitions), ({id, node}) => {
      const request = {partitionIds: [id], detail: false}
      return callServer(this.dependencies, node, 'partitionInfo', request, call, reportTimeoutMs)
    })
    const states = new Map(space.partitions.map(({id}): [PartitionId, ReplicaBuildState[]] => [id, []]))
    for (const outcome of outcomes) {
      const {id, node} = outcome.item
      const found = outcome.ok ? outcome.value.partitions[0] : outcome.error.message
      states.get(id)?.push(this.#replicaState(id, node, found ?? 'the server does not have the partition'))
    }
    return [...states].map(([pid, of]) => ({pid, replicas: of}))
  }

  #replicaState(id: PartitionId, node: NodeId, found: PartitionInfo | string): ReplicaBuildState {
    const {view} = this.dependencies
    const isLeader = view.partitions.get(id)?.leader_name === node
    const shared = {node_id: node, ...withoutUndefined({ip: view.servers.get(node)?.ip}), is_leader: isLeader}
    if (typeof found === 'string') return {...shared, index_status: 0, error: found}
    const {index_status, index_build_state} = found
    return {...shared, index_status, ...withoutUndefined({index_build_state})}
  }
}

function isInline(field: FieldSpec, indexName: string): boolean {
  return mergedIndexes([field], []).some(({name}) => name === indexName)
}
