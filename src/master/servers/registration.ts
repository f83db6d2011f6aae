/**
 * How the cluster's processes report to the master.
 *
 * A partition server registers when it starts and receives the list of its partitions; a leader registers its partition.
 * The list comes from the records of the spaces, which have the members of each partition. A leader reports who leads,
 * and the newest term wins, in whatever order the reports arrive.
 */
import {isDeepStrictEqual} from 'node:util'
import type {NodeId, PartitionId} from '../../entity/ids.js'
import {parseJson, stringifyJson} from '../../entity/json.js'
import type {LeaderReport, Partition} from '../../entity/partition.js'
import {everyPartition} from '../../entity/partition-change.js'
import {isUnderWay, type ReplicaChange} from '../../entity/replica-change.js'
import type {Registration} from '../../entity/server.js'
import {isSameSpace, type Space} from '../../entity/space.js'
import {refreshIntervalMsDefault} from '../../entity/space-request.js'
import type {Clock} from '../../env/clock.js'
import {CodedError, configError, paramError} from '../../errors/coded-error.js'
import {putRecord, type Stored, unchanged} from '../../meta/repository.js'
import type {Compare} from '../../meta/store.js'
import {amend, asRead} from '../amend.js'
import type {Call, Dependencies} from '../dependencies.js'

const nanosPerMilli = 1_000_000n

export class RegistrationService {
  constructor(private readonly dependencies: Dependencies) {}

  /** Errors: CONFIG_ERROR if the node belongs to another cluster; NODE_ID_LIVE_ELSEWHERE. */
  async server(clusterName: string, node: NodeId, ip: string, call: Call): Promise<Registration> {
    this.router(clusterName)
    const {repository, log} = this.dependencies
    const live = await repository.server(node, call)
    if (live !== null && live.value.ip !== ip)
      throw new CodedError('NODE_ID_LIVE_ELSEWHERE', `node id[${node}] has register on ip[${live.value.ip}]`)
    const [spaces, changes, configs] = await Promise.all([
      repository.spaces(call),
      repository.replicaChanges(call),
      repository.list<Partial<Space>>(repository.keys.spaceConfigPrefix, call),
    ])
    for (const {key, reason} of spaces.broken) log.error('master.space.broken', {key, reason})
    const configByKey = new Map(configs.items.map(({key, value}) => [key, value]))
    const held = spaces.items
      .map(({value}) => ({space: value, ids: partitionsOn(value, node, arrivingOn(node, changes.items))}))
      .filter(({ids}) => ids.length > 0)
    log.info('master.server.registered', {node, ip, partitions: held.reduce((sum, {ids}) => sum + ids.length, 0)})
    return {
      ip,
      p_ids: held.flatMap(({ids}) => ids),
      spaces: held.map(({space}) =>
        configured(space, configByKey.get(repository.keys.spaceConfig(space.db_id, space.id))),
      ),
    }
  }

  /** Refuses a process that belongs to another cluster. */
  router(clusterName: string): void {
    const {cluster} = this.dependencies.repository.keys
    if (clusterName !== cluster)
      throw configError(`cluster name different, please check: [${clusterName}] is not [${cluster}]`)
  }

  /**
   * A report with an older term than the stored one changes nothing and is no error. Neither does a report of what is
   * already stored: an unneeded write would invalidate the plan of an operator. Throws PARTITION_NOT_EXIST if no space
   * has the partition.
   */
  async partition({space_uuid: uuid, ...reported}: LeaderReport, call: Call): Promise<void> {
    const {repository, clock, log} = this.dependencies
    const key = repository.keys.partition(reported.id)
    const written = await amend(repository.store, call, async () => {
      const space = await this.#spaceOf(reported, uuid, call)
      const stored = await repository.partition(reported.id, call)
      if (!supersedes(reported, stored?.value)) return {transaction: null, result: null}
      const member = everyPartition(space.value).find(({id}) => id === reported.id)
      const partition: Partition = {
        ...member,
        ...reported,
        db_id: space.value.db_id,
        replicas: reported.replicas ?? member?.replicas ?? [],
        update_time: laterThan(stored?.value.update_time, clock),
      }
      if (stored !== null && isSameReport(partition, stored.value)) return {transaction: null, result: null}
      // The space is compared too, so that a partition's record cannot come back after its space was removed.
      const compare: Compare[] = [...asRead(key, stored), unchanged(space)]
      return {transaction: {compare, then: [putRecord(key, partition)]}, result: partition}
    })
    if (written === null) return
    log.info('master.partition.led', {partition: written.id, leader: written.leader_name, term: written.term})
  }

  async #spaceOf(
    {id, db_id, space_id, leader_name: leader, replicas = []}: Partition,
    uuid: string | undefined,
    call: Call,
  ): Promise<Stored<Space>> {
    const {repository, view} = this.dependencies
    // A space that was undeleted or recovered may be in another db than its replicas know.
    const db = (uuid && view.spaces.get(space_id)?.db_id) || db_id
    const space = await repository.space(db, space_id, call)
    const member = space === null ? undefined : everyPartition(space.value).find((partition) => partition.id === id)
    if (space === null || member === undefined)
      throw new CodedError('PARTITION_NOT_EXIST', `partition:[${id}] belongs to no space`)
    if (uuid !== undefined && !isSameSpace(space.value, {id: space_id, uuid}))
      throw new CodedError('PARTITION_NOT_EXIST', `partition:[${id}] belongs to another space than the reported one`)
    // The group decides on its members, and the space's record follows when a change is complete. So both lists count
    // here.
    const members = [...(member.replicas ?? []), ...replicas]
    if (leader !== undefined && leader !== 0 && !members.includes(leader))
      throw paramError(`node:[${leader}] has no replica of partition:[${id}]`)
    return space
  }
}

/**
 * Returns a strictly increasing `update_time`, even if the masters' clocks are skewed, because readers keep the record with the
 * larger one.
 */
export function laterThan(before: bigint | undefined, clock: Pick<Clock, 'wallMs'>): bigint {
  const now = BigInt(clock.wallMs()) * nanosPerMilli
  return now > BigInt(before ?? 0n) ? now : BigInt(before ?? 0n) + 1n
}

/** Whether a report replaces the stored record: it has a newer term, or comes from the leader of the same term. */
export function supersedes(reported: Partition, known: Partition | undefined): boolean {
  if (known === undefined || !known.leader_name) return true
  const reportedTerm = reported.term ?? 0
  const knownTerm = known.term ?? 0
  if (reportedTerm !== knownTerm) return reportedTerm > knownTerm
  // Reports of Vearch servers have no term, so the later report counts.
  return reportedTerm === 0 || reported.leader_name === known.leader_name
}

/** Ignores the time of the update and the order of the members. */
function isSameReport(one: Partition, other: Partition): boolean {
  const comparable = ({update_time: _, replicas = [], ...rest}: Partition) =>
    parseJson(stringifyJson({...rest, replicas: [...replicas].sort((a, b) => a - b)}))
  return isDeepStrictEqual(comparable(one), comparable(other))
}

/** Partitions that a running change is adding to the node. Their groups may already rely on it. */
function arrivingOn(node: NodeId, changes: readonly Stored<ReplicaChange>[]): ReadonlySet<PartitionId> {
  const arriving = changes.filter(({value}) => value.add === node && isUnderWay(value))
  return new Set(arriving.map(({value}) => value.partition_id))
}

function partitionsOn(space: Space, node: NodeId, arriving: ReadonlySet<PartitionId>): PartitionId[] {
  return everyPartition(space)
    .filter(({id, replicas = []}) => replicas.includes(node) || arriving.has(id))
    .map(({id}) => id)
}

/** The engine settings of a space come from its configuration record, which can change at runtime. */
function configured(space: Space, config: Partial<Space> | undefined): Space {
  return {
    ...space,
    refresh_interval: config?.refresh_interval ?? space.refresh_interval ?? refreshIntervalMsDefault,
    enable_id_cache: config?.enable_id_cache ?? space.enable_id_cache ?? false,
  }
}
