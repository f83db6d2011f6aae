/** Settings that can change at runtime: those of the whole cluster, and those of the engines of one space. */
import {
  defaultMemoryLimit,
  defaultRequestLimit,
  defaultSlowSearchIsolation,
  type MemoryLimit,
  type RequestLimit,
  type SlowSearchIsolation,
} from '../entity/cluster-config.js'
import type {NodeId} from '../entity/ids.js'
import {everyPartition} from '../entity/partition-change.js'
import {isUnderWay} from '../entity/replica-change.js'
import {identityOf, type Space, type SpaceConfig} from '../entity/space.js'
import {CodedError, paramError} from '../errors/coded-error.js'
import {putRecord, unchanged} from '../meta/repository.js'
import {amend, asRead} from './amend.js'
import {type Call, type Dependencies, findDb, findSpace} from './dependencies.js'
import {type CallOutcome, callServer, everyReplica, onEach, requireValues} from './servers/partition-servers.js'

export interface ResourceLimit {
  /** Accepted without effect, as in Vearch. */
  readonly rate?: number
  /** Sets the flag on every replica. If absent, every replica checks its resources again. */
  readonly resource_exhausted?: boolean
  readonly db_name?: string
  readonly space_name?: string
}

/** A setting that was stored although some servers could not be updated. The request must be repeated once they are back. */
export type Applied<Setting> = Setting & {
  /** Absent if every server uses the setting. */
  readonly not_applied?: readonly {readonly node_id: NodeId; readonly error: string}[]
}

const percentMax = 100
/** Clients of Vearch expect these keys. They have no effect here. */
const unusedSettings = {engine_cache_size: 512, path: ''}

export class Settings {
  constructor(private readonly dependencies: Dependencies) {}

  requestLimit = (call: Call) => this.#get<RequestLimit>(this.#keys.requestLimit, defaultRequestLimit, call)
  memoryLimit = (call: Call) => this.#get<MemoryLimit>(this.#keys.memoryLimit, defaultMemoryLimit, call)
  slowSearchIsolation = (call: Call) =>
    this.#get<SlowSearchIsolation>(this.#keys.slowSearchIsolation, defaultSlowSearchIsolation, call)

  async setRequestLimit(limit: RequestLimit, call: Call): Promise<RequestLimit> {
    for (const count of Object.values(limit)) {
      if (typeof count === 'number' && !(count >= 0))
        throw paramError(`request limit:[${count}] should not be negative`)
    }
    return this.#put(this.#keys.requestLimit, limit, call)
  }

  async setMemoryLimit(limit: MemoryLimit, call: Call): Promise<MemoryLimit> {
    for (const percent of [limit.router_memory_limit, limit.ps_memory_limit]) {
      if (percent < 0 || percent > percentMax)
        throw paramError(`memory limit:[${percent}] should in [0, ${percentMax}]`)
    }
    return this.#put(this.#keys.memoryLimit, limit, call)
  }

  async setSlowSearchIsolation(setting: SlowSearchIsolation, call: Call): Promise<SlowSearchIsolation> {
    return this.#put(this.#keys.slowSearchIsolation, setting, call)
  }

  async spaceConfig(dbName: string, spaceName: string, call: Call): Promise<SpaceConfig> {
    const {repository} = this.dependencies
    const {id, db_id} = (await findSpace(this.dependencies, dbName, spaceName, call)).value
    return {id, db_id, ...unusedSettings, ...(await repository.spaceConfig(db_id, id, call))?.value}
  }

  /**
   * Absent settings stay as they are. The record is written first, because a server reads it when it creates a replica; then
   * live servers are updated.
   */
  async setSpaceConfig(
    dbName: string,
    spaceName: string,
    config: SpaceConfig,
    call: Call,
  ): Promise<Applied<SpaceConfig>> {
    const {repository} = this.dependencies
    const {space, merged} = await amend(repository.store, call, async () => {
      const found = await findSpace(this.dependencies, dbName, spaceName, call)
      const {id, db_id} = found.value
      const [key, stored] = [repository.keys.spaceConfig(db_id, id), await repository.spaceConfig(db_id, id, call)]
      const merged: SpaceConfig = {...stored?.value, ...config, id, db_id}
      const transaction = {compare: [unchanged(found), ...asRead(key, stored)], then: [putRecord(key, merged)]}
      return {transaction, result: {space: found.value, merged}}
    })
    const request = {owner: identityOf(space), config: merged}
    const outcomes = await onEach(replicasIn([space]), ({id: partitionId, node}) =>
      callServer(this.dependencies, node, 'setEngineConfig', {partitionId, ...request}, call),
    )
    return withFailures({...config, id: space.id, db_id: space.db_id}, outcomes)
  }

  /** Errors: the first server's error if no server could be updated, in which case nothing has changed. */
  async setResourceLimit(limit: ResourceLimit, call: Call): Promise<Applied<ResourceLimit>> {
    const spaces = await this.#spacesOf(limit, call)
    if (spaces.length === 0)
      throw new CodedError('INTERNAL_ERROR', 'no space exists for which a resource limit could be set')
    const exhausted = limit.resource_exhausted ?? null
    // No space lists a replica that is being added, and it does not read the mark by itself.
    const {items: changes} = await this.dependencies.repository.replicaChanges(call)
    const added = changes
      .filter(({value}) => isUnderWay(value) && spaces.some(({id}) => id === value.space_id))
      .flatMap(({value: {partition_id: id, add: node}}) => (node === undefined ? [] : {id, node}))
    const outcomes = await onEach([...replicasIn(spaces), ...added], ({id, node}) =>
      callServer(this.dependencies, node, 'setResourceLimit', {partitionIds: [id], exhausted}, call),
    )
    if (!outcomes.some(({ok}) => ok)) requireValues(outcomes)
    return withFailures(limit, outcomes)
  }

  get #keys() {
    return this.dependencies.repository.keys
  }

  async #spacesOf({db_name: dbName, space_name: spaceName}: ResourceLimit, call: Call): Promise<Space[]> {
    const {repository} = this.dependencies
    if (!dbName && spaceName) throw paramError('space_name is given without db_name')
    if (!dbName) return (await repository.spaces(call)).items.map(({value}) => value)
    const db = await findDb(this.dependencies, dbName, call)
    if (spaceName) return [(await findSpace(this.dependencies, db, spaceName, call)).value]
    return (await repository.spacesOf(db.value.id, call)).items.map(({value}) => value)
  }

  async #get<T>(key: string, fallback: T, call: Call): Promise<T> {
    return (await this.dependencies.repository.record<T>(key, call))?.value ?? fallback
  }

  async #put<T>(key: string, value: T, call: Call): Promise<T> {
    await this.dependencies.repository.store.transact({then: [putRecord(key, value)]}, call)
    return value
  }
}

/** Includes the partitions that a change is making, because they have read their settings already. */
function replicasIn(spaces: readonly Space[]) {
  return everyReplica(spaces.flatMap(everyPartition))
}

type Told = CallOutcome<unknown> & {readonly item: {readonly node: NodeId}}

/** Names each server that has failed once, with its first error. */
function withFailures<Setting>(setting: Setting, outcomes: readonly Told[]): Applied<Setting> {
  const failures = outcomes.flatMap((one) => (one.ok ? [] : {node_id: one.item.node, error: one.error.message}))
  const not_applied = [...Map.groupBy(failures, ({node_id}) => node_id).values()].flatMap(([first]) => first ?? [])
  return {...setting, ...(not_applied.length === 0 ? {} : {not_applied})}
}
