/**
 * Scalar and vector indexes of an existing space.
 *
 * A change is applied to every partition first. Then the space's record is written, by compare-and-swap; on a conflict, both
 * are repeated. A failed change is reverted in the same way: the partitions get the current record, which is then rewritten
 * unchanged. That write makes a concurrent change retry, because the revert may have overwritten its indexes.
 */

import {type FieldSpec, type IndexSpec, isNormalised} from '../../entity/field.js'
import type {NodeId, PartitionId, SpaceId} from '../../entity/ids.js'
import {indexesFault, isCosine, mergedIndexes, withoutIndex} from '../../entity/index-rules.js'
import type {Partition} from '../../entity/partition.js'
import type {PartitionInfo} from '../../entity/report.js'
import {isSameSpace, type Space} from '../../entity/space.js'
import {spaceProperties} from '../../entity/space-request.js'
import {CodedError, paramError} from '../../errors/coded-error.js'
import {amend, replacing} from '../amend.js'
import {type Call, type Dependencies, findSpace, ownCall} from '../dependencies.js'
import {requireSettled} from '../repartition/partition-changes.js'
import {
  type CallOutcome,
  callLeader,
  callServer,
  everyReplica,
  onEach,
  reportTimeoutMs,
  requireValues,
} from '../servers/partition-servers.js'
import {requireServersFor, serversOf} from '../servers/server-abilities.js'
import type {Background} from '../tasks/background.js'
import {persistently} from '../tasks/persistently.js'

export interface IndexList {
  readonly db_name: string
  readonly space_name: string
  readonly indexes: readonly IndexSpec[]
  readonly build_state?: readonly PartitionBuildState[]
}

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

const revertTimeoutMs = 10_000
const repeatTimeoutMs = 600_000

const binaryIsFixed =
  'an index BINARYIVF can not be added or removed, because it decides whether its field holds bits or floats; create another space'

const cosineIsFixed =
  'Cosine needs normalised vectors, and this field has others; add a field with Cosine, and write its vectors'

export class Indexes {
  /** The partitions that the last revert of each space has not reached. */
  readonly #unreverted = new Map<SpaceId, Set<PartitionId>>()

  constructor(
    private readonly dependencies: Dependencies,
    private readonly background: Background,
  ) {}

  async list(dbName: string, spaceName: string, detail: boolean, call: Call): Promise<IndexList> {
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
    let sent: {readonly before: Space; readonly change: Change} | undefined
    const attempt = async () => {
      const stored = await findSpace(this.dependencies, dbName, spaceName, call)
      requireSettled(stored.value)
      const change = decide(stored.value)
      if ([...change.add, ...change.remove].some(({type}) => type === 'BINARYIVF')) throw paramError(binaryIsFixed)
      await requireServersFor(this.dependencies, serversOf(stored.value), {...stored.value, indexes: change.add}, call)
      if (sent !== undefined && !isSameSpace(sent.before, stored.value))
        throw new CodedError('META_REFUSED', `space:[${spaceName}] was replaced by another one`, {retryable: true})
      sent = {before: stored.value, change}
      requireValues(await this.#applyTo(change.after.partitions, change, call))
      return replacing(stored, change.after)
    }
    return amend(this.dependencies.repository.store, call, attempt).catch(async (thrown: unknown) => {
      if (sent !== undefined) await this.#revertOrRepeat(sent.before, sent.change)
      throw thrown
    })
  }

  /** The first attempt precedes the answer. It is repeated in the background for the partitions that it has not reached. */
  async #revertOrRepeat(before: Space, change: Change): Promise<void> {
    const left = new Set(before.partitions.map(({id}) => id))
    // Every revert sends the whole record, so this one makes an earlier one needless.
    this.#unreverted.get(before.id)?.clear()
    this.#unreverted.set(before.id, left)
    const revert = (signal: AbortSignal) => this.#revert(before, change, left, signal)
    const what = `the indexes of space ${before.name}`
    await revert(new AbortController().signal).catch(() =>
      this.background.run(what, repeatTimeoutMs, (call) =>
        persistently(this.dependencies, {what, waits: () => {}}, call, () => revert(call.signal)),
      ),
    )
  }

  /** Removes the partitions that it reaches from `left`. Has its own timeout, because the request may have timed out already. */
  async #revert(before: Space, {add, remove}: Change, left: Set<PartitionId>, signal: AbortSignal): Promise<void> {
    const {repository, clock} = this.dependencies
    const call = ownCall(clock, signal, revertTimeoutMs)
    let outcomes: readonly (CallOutcome<unknown> & {readonly item: Partition})[] = []
    const isDeleted = await amend(repository.store, call, async () => {
      const stored = await repository.space(before.db_id, before.id, call)
      // A space that was deleted meanwhile may be undeleted.
      const after = stored?.value ?? before
      const listed = ({name}: IndexSpec) => after.indexes?.find((index) => index.name === name)
      const inverse = {
        add: remove.flatMap((index) => listed(index) ?? []),
        remove: add.filter((index) => !listed(index)),
      }
      const due = after.partitions.filter(({id}) => left.has(id))
      outcomes = await this.#applyTo(due, {after, ...inverse}, call)
      return {transaction: stored && replacing(stored, after).transaction, result: stored === null}
    })
    for (const {ok, item} of outcomes) if (ok) left.delete(item.id)
    if (!isDeleted) requireValues(outcomes)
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
    const ip = view.servers.get(node)?.ip
    const shared = {node_id: node, ...(ip === undefined ? {} : {ip})}
    const isLeader = view.partitions.get(id)?.leader_name === node
    if (typeof found === 'string') return {...shared, is_leader: isLeader, index_status: 0, error: found}
    const {index_status, index_build_state: state} = found
    return {...shared, is_leader: isLeader, index_status, ...(state === undefined ? {} : {index_build_state: state})}
  }
}

function isInline(field: FieldSpec, indexName: string): boolean {
  return mergedIndexes([field], []).some(({name}) => name === indexName)
}
