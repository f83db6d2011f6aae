/**
 * How a space, or some of its partitions, is removed completely, even if a process dies meanwhile.
 *
 * One transaction deletes the space's record and its configuration, and writes a removal record, which lists the nodes
 * of each partition. From then on the space does not exist. Then the removal is carried out: the keys of the partitions
 * are deleted, and their replicas are deleted on every live node. Replicas on other nodes stay in the removal record,
 * and the reconciler of any master continues when a node is back. Only replicas in a removal record are ever deleted:
 * data is not wiped because its partition is unknown. Records and replicas of another space with the same partition ids stay.
 */
import {dbId, type NodeId, type PartitionId, type SpaceId, spaceId} from '../../entity/ids.js'
import type {Partition} from '../../entity/partition.js'
import {everyPartition} from '../../entity/partition-change.js'
import type {PendingPartition, Removal} from '../../entity/removal.js'
import {isUnderWay, type ReplicaChange} from '../../entity/replica-change.js'
import type {Space} from '../../entity/space.js'
import type {Keys} from '../../meta/keys.js'
import {fieldsIn, putRecord, type Stored, unchanged} from '../../meta/repository.js'
import type {KeyValue, Operation} from '../../meta/store.js'
import {amend, asRead, type ConditionalWrite, deleting, replacing} from '../amend.js'
import {type Call, type Dependencies, wallSeconds} from '../dependencies.js'
import {callServer, onEach, type ReplicaPlace} from '../servers/partition-servers.js'
import type {Claim} from '../session.js'
import type {Background} from '../tasks/background.js'

type Placed = Pick<Partition, 'id' | 'replicas'>

interface RemovalOptions {
  /** The grace period before the replicas are deleted. */
  readonly graceSeconds?: number
  /** As `unused` in `PendingPartition`. */
  readonly isUnused?: boolean
}

/** Well below etcd's limit of operations in a transaction. */
const partitionsPerTransaction = 50
const deleteTimeoutMs = 10_000
/** The timeout for rolling back a creation, which can continue after its request was answered. */
const undoTimeoutMs = 60_000
const undoAttemptsMax = 5
const undoPauseMs = 500

/** The value of a creation's claim: it names the space. */
export function claimValue({db_id, id}: Space): string {
  return `${db_id}/${id}`
}

export class SpaceRemoval {
  constructor(
    private readonly dependencies: Dependencies,
    private readonly background: Background,
  ) {}

  /** Removes the space by compare-and-swap, and deletes the replicas that are reachable now. Returns false if the space has changed. */
  async remove(
    stored: Stored<Space>,
    call: Call,
    {claimKey, isUnused = false}: {readonly claimKey?: string; readonly isUnused?: boolean} = {},
  ): Promise<boolean> {
    const {repository, log} = this.dependencies
    const {keys, store} = repository
    const {id, db_id, name} = stored.value
    const partitions = everyPartition(stored.value)
    const removal = await this.removalOf(stored.value, partitions, call, {isUnused})
    const then: Operation[] = [
      {type: 'delete', key: stored.key},
      {type: 'delete', key: keys.spaceConfig(db_id, id)},
      ...removal.then,
    ]
    if (claimKey !== undefined) then.push({type: 'delete', key: claimKey})
    const compare = [unchanged(stored), ...removal.compare]
    const {succeeded} = await store.transact({compare, then}, {signal: call.signal})
    if (!succeeded) return false
    log.info('master.space.removed', {space: name, id, partitions: partitions.length})
    await this.workOff(id, call)
    return true
  }

  /**
   * Returns the conditions and operations that add these partitions to the space's removal record, which keeps any that are still
   * pending from an earlier removal.
   */
  async removalOf(
    {id, uuid = '', db_id, name}: Space,
    partitions: readonly Placed[],
    {signal}: Pick<Call, 'signal'>,
    {graceSeconds = 0, isUnused = false}: RemovalOptions = {},
  ): Promise<ConditionalWrite> {
    const {repository, view, clock} = this.dependencies
    const key = repository.keys.removal(id)
    const earlier = await repository.record<Removal>(key, {signal})
    const replicas = replicasOf(partitions, [...view.replicaChanges.values()])
    const pending = isUnused ? replicas.map((one) => ({...one, unused: true as const})) : replicas
    const time_stamp = wallSeconds(clock)
    const removal: Removal = {
      space_id: id,
      space_uuid: uuid,
      db_id,
      name,
      time_stamp,
      ...(graceSeconds === 0 ? {} : {not_before: time_stamp + graceSeconds}),
      pending: [...(earlier?.value.pending ?? []), ...pending],
    }
    return {compare: asRead(key, earlier), then: [putRecord(key, removal)]}
  }

  /** Carries out a removal as far as the live nodes allow. Has no effect if there is none. */
  async workOff(id: SpaceId, call: Call): Promise<void> {
    const {repository, log} = this.dependencies
    const {keys, store} = repository
    const stored = await repository.record<Removal>(keys.removal(id), {signal: call.signal})
    if (stored === null) return
    const {pending, name} = stored.value
    for (const gone of partitionKeyPages(keys, pending)) await this.#deleteRecords(id, gone, call)
    const done = await this.#deleteReplicas(stored.value, call)
    const left = await amend(store, {signal: call.signal}, async () => {
      const current = await repository.record<Removal>(keys.removal(id), {signal: call.signal})
      if (current === null) return {transaction: null, result: []}
      const rest = withoutReplicas(current.value.pending, done)
      if (rest.length > 0 && done.length === 0) return {transaction: null, result: rest}
      const change = rest.length === 0 ? deleting(current) : replacing(current, {...current.value, pending: rest})
      return {...change, result: rest}
    })
    if (left.length > 0) log.info('master.space.removal.waits', {space: name, id, replicas: left})
  }

  /** Undoes a creation in the background, which can outlast the request. If that fails, the reconciler continues. */
  undoCreation(claim: Claim): void {
    this.background.run('undo creation', undoTimeoutMs, (call) => this.#undo(claim, call))
  }

  async #undo(claim: Claim, call: Call): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.removeClaimed(claim.key, call)
      } catch (thrown) {
        if (attempt === undoAttemptsMax || call.signal.aborted) throw thrown
        await this.dependencies.clock.sleep(undoPauseMs * attempt, call.signal)
      }
    }
  }

  /**
   * Removes the space that a claim names. If the claim is gone, the space is complete or already removed, and stays as
   * it is.
   */
  async removeClaimed(claimKey: string, call: Call, {isUnused = false} = {}): Promise<void> {
    const {repository} = this.dependencies
    const kv = await repository.store.get(claimKey, {signal: call.signal})
    if (kv === null) return
    const [db = 0, id = 0] = new TextDecoder().decode(kv.value).split('/').map(Number)
    const space = await repository.space(dbId(db), spaceId(id), {signal: call.signal})
    if (space === null)
      await repository.store.transact({then: [{type: 'delete', key: claimKey}]}, {signal: call.signal})
    else await this.remove(space, call, {claimKey, isUnused})
  }

  /** Reads the records of partitions, and leaves out those that name another space. */
  async ownRecords(space: SpaceId, keys: readonly string[], call: Call): Promise<KeyValue[]> {
    const then = keys.map((key): Operation => ({type: 'get', key}))
    const {results} = await this.dependencies.repository.store.transact({then}, call)
    const found = results.flatMap((result) => (result.type === 'get' && result.kv) || [])
    return found.filter(({value}) => (fieldsIn(value).space_id ?? space) === space)
  }

  async #deleteRecords(space: SpaceId, keys: readonly string[], call: Call): Promise<void> {
    const {store} = this.dependencies.repository
    await amend(store, call, async () => {
      const own = await this.ownRecords(space, keys, call)
      const then = own.map(({key}): Operation => ({type: 'delete', key}))
      return {transaction: own.length === 0 ? null : {compare: own.map(unchanged), then}, result: undefined}
    })
  }

  /** Deletes the replicas on every live node, and returns those that the nodes no longer have. */
  async #deleteReplicas(
    {pending, name, space_id: id, space_uuid: uuid}: Removal,
    call: Call,
  ): Promise<readonly ReplicaPlace[]> {
    const {view, log} = this.dependencies
    const reachable = pending.flatMap(({partition, nodes, unused: isUnused = false}) =>
      nodes.filter((node) => view.servers.has(node)).map((node) => ({partition, node, isUnused})),
    )
    // If the record has no space uuid, each server checks its replica against the removal record itself.
    const named = uuid === undefined ? {} : {owner: {id, uuid}}
    // Uses at most half of the remaining time, so that a slow server does not fail the request: its replicas can be deleted later.
    const timeoutMs = Math.min(deleteTimeoutMs, Math.ceil(call.remainingMs() / 2))
    const outcomes = await onEach(reachable, ({partition: partitionId, node, isUnused}) =>
      callServer(this.dependencies, node, 'deletePartition', {partitionId, isUnused, ...named}, call, timeoutMs),
    )
    const done: ReplicaPlace[] = []
    for (const outcome of outcomes) {
      const {partition, node} = outcome.item
      // If the node's replica belongs to another space, the node has none of this space.
      if (outcome.ok || outcome.error.errorName === 'PARTITION_EXIST') done.push({partition, node})
      if (!outcome.ok)
        log.warn('master.replica.not-deleted', {space: name, partition, node, error: outcome.error.message})
    }
    return done
  }

  /** Drops the replicas of a node that will never come back. */
  async forgetNode(node: NodeId, call: Call): Promise<void> {
    const {repository} = this.dependencies
    const {items} = await repository.list<Removal>(repository.keys.removalPrefix, {signal: call.signal})
    for (const {key} of items) {
      await amend(repository.store, {signal: call.signal}, async () => {
        const current = await repository.record<Removal>(key, {signal: call.signal})
        if (current === null) return {transaction: null, result: null}
        const pending = current.value.pending.map((left) => ({
          ...left,
          nodes: left.nodes.filter((other) => other !== node),
        }))
        return replacing(current, {...current.value, pending})
      })
    }
  }
}

/** The nodes of each partition, with those that its change is adding. */
export function replicasOf(partitions: readonly Placed[], changes: readonly ReplicaChange[]): PendingPartition[] {
  const added = new Map(changes.filter(isUnderWay).map(({partition_id, add}) => [partition_id, add]))
  return partitions.map(({id, replicas = []}) => ({
    partition: id,
    nodes: [...new Set([...replicas, added.get(id) ?? []].flat())],
  }))
}

export function withoutReplicas(pending: Removal['pending'], replicas: readonly ReplicaPlace[]): Removal['pending'] {
  const done = new Set(replicas.map(({partition, node}) => replicaKey(partition, node)))
  return pending
    .map((left) => ({...left, nodes: left.nodes.filter((node) => !done.has(replicaKey(left.partition, node)))}))
    .filter(({nodes}) => nodes.length > 0)
}

function replicaKey(partition: PartitionId, node: NodeId): string {
  return `${partition}@${node}`
}

/** The keys of the records that these partitions have, as many at a time as one transaction deletes. */
export function* partitionKeyPages(keys: Keys, pending: readonly PendingPartition[]): Generator<string[]> {
  for (let from = 0; from < pending.length; from += partitionsPerTransaction) {
    const page = pending.slice(from, from + partitionsPerTransaction)
    yield page.flatMap(({partition}) => [keys.partition(partition), keys.replicaChange(partition)])
  }
}
