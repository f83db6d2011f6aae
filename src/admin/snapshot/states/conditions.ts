/**
 * Faults of routers, etcd, machines and clocks. `health` and the checks of the doctor read them from here, so that they
 * agree. Faults of partitions and servers are in `partition-health.ts` and `node-state.ts`. Pure.
 */

import type {NodeId} from '../../../entity/ids.js'
import {type Answer, isNotResponding, masterUrlOf, type NoAnswer, routerAddressOf, type Source} from '../answer.js'
import {areRecordsOld, type ClusterSnapshot, hasNodeReports, reportsAmong} from '../cluster-snapshot.js'
import {leaderOf, type ObservedPartition} from '../observed-partition.js'
import {isServing, nodesReporting, running, unconfirmedBy} from '../replica-facts.js'
import {clusterSettingsDefault} from '../snapshot-facts.js'
import {registeredMaster} from './registered-master.js'

/** A router whose record is there and which does not serve. */
export interface RouterFault {
  readonly address: string
  readonly noAnswer: NoAnswer
  readonly source: Source
}

/** Why a master or router does not serve. One that refuses the request, for example because of the password, is responding. */
export function processFault(answer: Answer<unknown>): NoAnswer | null {
  return answer.answered || ['notAsked', 'refused'].includes(answer.noAnswer.reason) ? null : answer.noAnswer
}

export function routerFaults({routers}: Pick<ClusterSnapshot, 'routers'>): RouterFault[] {
  return [...routers].flatMap(([ip, answer]): RouterFault[] => {
    const noAnswer = processFault(answer)
    return noAnswer === null ? [] : [{address: routerAddressOf(ip, answer), noAnswer, source: answer.source}]
  })
}

/**
 * Whether the cluster serves documents but no router can reach them for clients. Without an answer of any master or
 * server, as with a snapshot file, nothing is known of routers either; nor of new ones while the records are old.
 */
export function lacksRouters(snapshot: ClusterSnapshot): boolean {
  // A busy machine explains a late answer as well.
  const dead = routerFaults(snapshot).filter(({noAnswer}) => noAnswer.reason !== 'late')
  const isAnswered = hasNodeReports(snapshot) || snapshot.masters.some(({answered}) => answered)
  if (!isAnswered || dead.length < snapshot.routers.size || areRecordsOld(snapshot)) return false
  for (const observed of snapshot.partitions.values()) if (isServing(observed)) return true
  return false
}

/** Whether no router has answered, and one of them may only be busy. Nobody knows then whether clients are served. */
export function areRoutersLate(snapshot: ClusterSnapshot): boolean {
  const faults = routerFaults(snapshot)
  return faults.length === snapshot.routers.size && faults.some(({noAnswer}) => noAnswer.reason === 'late')
}

type AccountSources = Pick<ClusterSnapshot, 'metadata' | 'store' | 'config' | 'masters'>

/**
 * The key of the account `root` if its record is missing although servers ask for accounts. A master creates the account before it
 * announces itself, so a cluster without members is only being started. Remembered metadata and some files have no accounts.
 */
export function missingRoot({metadata, store, config, masters}: AccountSources): string | null {
  const {keys, users, broken, members, rememberedAtMs} = metadata
  const key = keys.user('root')
  if (users.has('root') || broken.has(key) || members.size === 0 || rememberedAtMs !== undefined) return null
  if (!store.answered && store.noAnswer.reason === 'notAsked') return null
  const settings = config.answered ? config.value.config?.global : undefined
  const isRefused = masters.some((answer) => !answer.answered && answer.noAnswer.reason === 'refused')
  return settings?.skip_auth === false || isRefused ? key : null
}

export interface StoreErrors {
  /** The id of an etcd member, or the endpoint that answered. */
  readonly member: string
  /** The name of the master that manages the member, if it is known. */
  readonly master: string | null
  readonly errors: readonly string[]
  /** Whether the errors say why the member does not answer. */
  readonly isSilent: boolean
  readonly source: Source
}

type StoreSources = Pick<ClusterSnapshot, 'store' | 'masters' | 'metadata'>

/**
 * Alarms and faults of etcd's members. Each member is reported once, however many sources name it. One that ended with
 * its master is left out, because that is the master's fault, and so is every silent one while etcd itself does not respond.
 */
export function storeErrors({store, masters, metadata}: StoreSources): StoreErrors[] {
  const silentMasters = masters
    .filter((answer) => !answer.answered && isNotResponding(answer.noAnswer))
    .map((answer) => registeredMaster(masterUrlOf(answer), 'api_port', metadata))
  const isStoreSilent = !store.answered && isNotResponding(store.noAnswer)
  const found = new Map<string, StoreErrors>()
  // To a master that is cut off, all other members look silent. Its report counts only if no other master sees a fault.
  const othersSeeFault = reportsAmong(masters).some(({isCutOff, memberErrors}) => !isCutOff && memberErrors.length > 0)
  for (const answer of masters) {
    if (!answer.answered || (othersSeeFault && answer.value.isCutOff)) continue
    for (const {id, errors, endpoint = '', isSilent = false} of answer.value.memberErrors) {
      // A member that does not answer does not tell its id either.
      const member = id === '0' && endpoint !== '' ? endpoint : id
      const master = registeredMaster(endpoint, 'etcd_client_port', metadata)
      // A master that was removed has neither a record nor a member.
      const hasEnded =
        isSilent && (isStoreSilent || ((master !== null || id === '0') && silentMasters.includes(master)))
      if (errors.length > 0 && !hasEnded && !found.has(member))
        found.set(member, {member, master: master?.name ?? null, errors, isSilent, source: answer.source})
    }
  }
  if (found.size > 0 || !store.answered) return [...found.values()]
  const {endpoint: member, errors = []} = store.value
  return errors.length === 0 ? [] : [{member, master: null, errors, isSilent: false, source: store.source}]
}

/** Whether etcd refuses every change because it has reached its quota. */
export function isQuotaReached(snapshot: StoreSources): boolean {
  return storeErrors(snapshot).some(({errors}) => errors.some((error) => /NOSPACE/i.test(error)))
}

export interface ResourceUse {
  readonly node: NodeId
  readonly resource: 'disk' | 'memory'
  readonly share: number
  /** `resource_limit_rate` of the server, or of the configuration file of this machine if it did not report its own. */
  readonly limit: number
  /** Whether the limit is reached from which a server refuses writes to the partitions that it leads. */
  readonly isOver: boolean
  readonly usedBytes: number
  readonly totalBytes: number
}

/** A resource is reported from this far below the limit. */
export const warnBefore = 0.1

/** The servers whose disk or memory is nearly or completely full. */
export function fullResources({nodes, settings}: Pick<ClusterSnapshot, 'nodes' | 'settings'>): ResourceUse[] {
  return [...nodes].flatMap(([node, answer]) => {
    if (!answer.answered || answer.value.stats === null) return []
    const {fs, mem, resource_limit_rate: limit = settings.resourceLimitRate} = answer.value.stats
    const uses = [
      ['disk', fs],
      ['memory', mem],
    ] as const
    return uses.flatMap(([resource, {total_in_bytes: totalBytes, used_in_bytes: usedBytes}]): ResourceUse[] => {
      const share = totalBytes > 0 ? usedBytes / totalBytes : 0
      if (share < limit - warnBefore) return []
      return [{node, resource, share, limit, isOver: share >= limit, usedBytes, totalBytes}]
    })
  })
}

/** Whether a resource is reported only because its limit is lower than the default, so that raising the limit is a remedy. */
export function isLimitLow({share}: Pick<ResourceUse, 'share'>): boolean {
  return share < clusterSettingsDefault.resourceLimitRate - warnBefore
}

/**
 * The servers on which partitions refuse writes for want of disk space or memory: their leaders, and replicas without which no write
 * is confirmed. A full server usually leads none, because it passes its leadership on; and it may have another limit than the
 * configuration file of this machine.
 */
export function refusingServers({partitions}: Pick<ClusterSnapshot, 'partitions'>): ReadonlySet<NodeId> {
  const refusing = [...partitions.values()].flatMap((observed) => {
    const leader = observed.record?.value.resourceExhausted === true ? leaderOf(observed) : null
    return leader === null ? blockingWrites(observed) : [leader, ...blockingWrites(observed)]
  })
  return new Set(refusing)
}

/** The nodes that keep a partition from confirming writes: they store nothing new, or are too full to open it while no other serves. */
export function blockingWrites(observed: ObservedPartition): NodeId[] {
  const isServed = running(observed).some(({info}) => !info.error)
  return [...unconfirmedBy(observed), ...(isServed ? [] : nodesReporting(observed, 'partition_resource_exhausted'))]
}
