/**
 * Recovers the replicas of a server that is gone. They are rebuilt on a server that an operator names. If the
 * configuration allows it, they are rebuilt on any eligible server after the failed one has been gone for
 * `replica_auto_recover_time`. An operator can also remove them without replacement.
 *
 * Servers are identified by their ids. An address identifies a server only if no other server has it, because a
 * replacement on the same machine is another server.
 */

import type {NodeId, PartitionId} from '../../entity/ids.js'
import type {Partition} from '../../entity/partition.js'
import {everyPartition, partitionChangeUnderWay} from '../../entity/partition-change.js'
import {isUnderWay} from '../../entity/replica-change.js'
import type {Server} from '../../entity/server.js'
import type {Space} from '../../entity/space.js'
import {CodedError, paramError, refused, toCodedError, tolerating} from '../../errors/coded-error.js'
import {absent, unchanged} from '../../meta/repository.js'
import {type Call, type Dependencies, whenServersSeen} from '../dependencies.js'
import {requireSettled} from '../repartition/partition-changes.js'
import type {FailServers} from '../servers/fail-servers.js'
import {statsOfServers} from '../servers/partition-servers.js'
import {type AntiAffinity, eligibilityOf, labelsOf, placeOne, replicasPerServer} from '../spaces/placement.js'
import {type RoomCheck, roomCheckOf} from '../spaces/room.js'
import type {ReplicaChanges} from './replica-changes.js'
import type {WantedChange} from './replica-guards.js'

export interface RecoverySettings {
  readonly antiAffinity: AntiAffinity
  /** `auto_recover_ps` */
  readonly isAutomatic: boolean
  /** `replica_auto_recover_time`; negative for the default. */
  readonly afterSeconds: number
}

/** A server by its id or, if no other server has the same one, by its address. */
export interface ServerName {
  readonly id?: NodeId
  readonly address?: string
}

const afterSecondsDefault = 1_800
/** Limit on concurrent automatic recoveries. */
const automaticMax = 8
/** The cooldown between two recoveries of a partition. */
const pauseSeconds = 60

export class ServerRecovery {
  /** The last logged reason why a partition is not recovered. */
  readonly #refusals = new Map<PartitionId, string>()

  constructor(
    private readonly dependencies: Dependencies,
    private readonly changes: ReplicaChanges,
    private readonly failServers: FailServers,
    private readonly settings: RecoverySettings,
  ) {}

  /**
   * Rebuilds the replicas of a failed server on the replacement. If the replacement already has a replica of a
   * partition, any other eligible server takes it. Errors: those of `ReplicaChanges`; PARTITION_SERVER_NOT_EXIST;
   * MASTER_PS_NOT_ENOUGH_SELECT.
   */
  async recover(failed: ServerName, replacement: ServerName, call: Call): Promise<void> {
    const {view} = this.dependencies
    await whenServersSeen(this.dependencies, call)
    const lost = named(failed, 'fail server', this.#failed())
    const add = named(replacement, 'server', [...view.servers.values()]).name
    const load = replicasPerServer(view)
    const wanted = (await this.#held(lost.name, call)).map(({space, partition}): WantedChange => {
      const isThere = (partition.replicas ?? []).includes(add)
      const place = isThere ? this.#place(space, partition, lost.name, load, [...view.servers.values()]) : add
      if (place !== null) return {partition: partition.id, remove: lost.name, add: place}
      const detail = `partition:[${partition.id}] already has a replica on node:[${add}], and no other server can take one; start more servers`
      throw new CodedError('MASTER_PS_NOT_ENOUGH_SELECT', detail, {retryable: true})
    })
    await this.changes.carryOut(wanted, {reason: 'recover_server'}, call)
    await this.#forgetFailed(lost.name, call)
  }

  /** Removes the replicas of a server from their groups without replacing them. Returns the server. */
  async remove(server: ServerName, call: Call): Promise<Server> {
    const {view} = this.dependencies
    await whenServersSeen(this.dependencies, call)
    const known = [...this.#failed(), ...[...view.servers.values()].filter(({name}) => !view.failServers.has(name))]
    const leaving = named(server, 'server', known)
    const wanted = (await this.#held(leaving.name, call)).map(({partition}) => ({
      partition: partition.id,
      remove: leaving.name,
    }))
    await this.changes.carryOut(wanted, {reason: 'remove_server'}, call)
    if (view.failServers.has(leaving.name))
      await this.failServers.delete(leaving.name, call).catch(tolerating('PARTITION_SERVER_NOT_EXIST', null))
    return leaving
  }

  /** Begins the recoveries that are due, and deletes the records of failed servers that hold no replicas. */
  async plan(call: Call): Promise<void> {
    const {view} = this.dependencies
    for (const [node, {time_stamp: since}] of view.failServers) {
      const holds = [...view.spaces.values()].some(
        (space) => listed({partitions: everyPartition(space)}, node).length > 0,
      )
      if (!holds) await this.#forgetFailed(node, call)
      else if (!view.servers.has(node) && this.isOverdue(since)) await this.#recoverAutomatically(node, call)
    }
  }

  /** Whether recovery is automatic, and no longer waits for a server that has been gone since that time. */
  isOverdue = (sinceSeconds: number): boolean => {
    const {isAutomatic, afterSeconds} = this.settings
    const goneSeconds = this.dependencies.clock.wallMs() / 1_000 - sinceSeconds
    return isAutomatic && goneSeconds >= (afterSeconds < 0 ? afterSecondsDefault : afterSeconds)
  }

  async #recoverAutomatically(node: NodeId, call: Call): Promise<void> {
    const {view, log} = this.dependencies
    const load = replicasPerServer(view)
    const now = this.dependencies.clock.wallMs() / 1_000
    const running = [...view.replicaChanges.values()].filter(isUnderWay)
    const isFull = () => running.filter(({reason}) => reason === 'auto_recover').length >= automaticMax
    let hasRoom: RoomCheck | undefined
    for (const space of view.spaces.values()) {
      for (const member of listed(space, node)) {
        const {id: partition} = member
        const last = view.replicaChanges.get(partition)
        const isPausing = last?.reason === 'auto_recover' && now - (last.ended ?? 0) < pauseSeconds
        if (isFull() || (last !== undefined && isUnderWay(last)) || isPausing) continue
        hasRoom ??= roomCheckOf(await statsOfServers(this.dependencies, call))
        const takers = [...view.servers.values()].filter(({name}) => hasRoom?.(name, partition, running))
        const add = this.#place(space, member, node, load, takers)
        try {
          if (add === null) throw refused('no server that may take the replica is up and has room for it')
          running.push(...(await this.changes.begin([{partition, add, remove: node}], {reason: 'auto_recover'}, call)))
          this.#refusals.delete(partition)
        } catch (thrown) {
          const reason = toCodedError(thrown).message
          if (this.#refusals.get(partition) !== reason) log.warn('master.recovery.refused', {partition, node, reason})
          this.#refusals.set(partition, reason)
        }
      }
    }
  }

  #failed(): Server[] {
    return [...this.dependencies.view.failServers.values()].map(({nodeID, server}) => ({...server, name: nodeID}))
  }

  async #held(node: NodeId, call: Call): Promise<{space: Space; partition: Partition}[]> {
    const {items} = await this.dependencies.repository.spaces(call)
    // The node would get the documents of new partitions after its replicas were removed.
    for (const {value: space} of items) {
      const {partitions = []} = partitionChangeUnderWay(space) ?? {}
      if (listed({partitions}, node).length > 0) requireSettled(space)
    }
    return items.flatMap(({value: space}) => listed(space, node).map((partition) => ({space, partition})))
  }

  /** Chooses a server for the replica that the node held and counts it in `load`. Null if no server can take it. */
  #place(
    space: Space,
    {replicas: holders = []}: Partition,
    leaves: NodeId,
    load: Map<NodeId, number>,
    takers: readonly Server[],
  ) {
    const {view} = this.dependencies
    const node = placeOne(takers, load, {
      ...eligibilityOf(view, space),
      holders,
      leaves,
      labelOf: labelsOf(view, this.settings.antiAffinity),
    })
    if (node !== null) load.set(node, (load.get(node) ?? 0) + 1)
    return node
  }

  /** Keeps the record if the server is alive again, or if it has data of a removed space to delete when it comes back. */
  async #forgetFailed(node: NodeId, call: Call): Promise<void> {
    const {repository, log} = this.dependencies
    const {keys, store} = repository
    const record = await repository.record(keys.failServer(node), call)
    if (record === null) return
    const removals = await repository.list<{pending: readonly {nodes: readonly NodeId[]}[]}>(keys.removalPrefix, call)
    if (removals.items.some(({value}) => value.pending.some(({nodes}) => nodes.includes(node)))) return
    const compare = [unchanged(record), absent(keys.server(node))]
    const {succeeded} = await store.transact({compare, then: [{type: 'delete', key: record.key}]}, call)
    if (succeeded) log.info('master.server.forgotten', {node})
  }
}

function listed({partitions}: Pick<Space, 'partitions'>, node: NodeId) {
  return partitions.filter(({replicas = []}) => replicas.includes(node))
}

function named({id, address}: ServerName, what: string, servers: readonly Server[]): Server {
  const reference = id === undefined ? address : `node ${id}`
  const found = servers.filter(({name, ip}) => (id === undefined ? ip === address : name === id))
  const [server, another] = found
  if (server === undefined) throw new CodedError('PARTITION_SERVER_NOT_EXIST', `${what}:[${reference}]`)
  if (another === undefined) return server
  throw paramError(
    `${what}:[${reference}] is ambiguous: nodes ${found.map(({name}) => name).join(', ')}; use the id of one of them`,
  )
}
