/**
 * Chooses the next step towards an even load, and tells what forbids one. Pure.
 *
 * A step leaves the server that takes no more loaded than the one that gives, so no later step takes it back. Cordoned servers
 * neither give nor take.
 */

import type {NodeId, PartitionId} from '../../entity/ids.js'
import {tally} from '../../entity/maps.js'
import {partitionChangeUnderWay} from '../../entity/partition-change.js'
import {isUnderWay} from '../../entity/replica-change.js'
import type {PartitionInfo, ServerStats} from '../../entity/report.js'
import {isBeingCreated} from '../../entity/space.js'
import type {LiveView} from '../../meta/live-view.js'
import {type AntiAffinity, eligibilityOf, labelsOf, placeOne} from '../spaces/placement.js'
import {hasRoom} from '../spaces/room.js'

export type BalanceView = Pick<
  LiveView,
  'dbs' | 'spaces' | 'partitions' | 'replicaChanges' | 'servers' | 'failServers' | 'cordoned'
>

export interface BalanceStep {
  readonly moves: 'leader' | 'replica'
  readonly partition: PartitionId
  readonly from: NodeId
  readonly to: NodeId
}

/** Replicas move for disk use only between servers whose shares of their disks differ by this much. */
const diskGapMin = 0.1
/** A server takes nothing that brings it closer than this to the share of its disk at which it refuses writes. */
const diskReserve = 0.05

/** What the metadata has against a step; null if nothing. */
export function unrestIn({spaces, partitions, replicaChanges, servers}: BalanceView): string | null {
  if ([...replicaChanges.values()].some(isUnderWay)) return 'replicas are changing'
  const live = [...servers.values()]
  if (new Set(live.map(({version}) => version?.build_version)).size > 1) return 'servers run different versions'
  if (live.some(({deleted_file}) => deleted_file !== undefined)) return 'files of a server were deleted'
  for (const space of spaces.values()) {
    if (isBeingCreated(space) || partitionChangeUnderWay(space) !== null) return `space ${space.name} is changing`
    for (const {id, replicas = []} of space.partitions) {
      const {leader_name: leader, resourceExhausted} = partitions.get(id) ?? {}
      if (replicas.length < space.replica_num || !replicas.every((node) => servers.has(node)))
        return `partition ${id} lacks a replica`
      if (!replicas.some((node) => node === leader) || resourceExhausted) return `partition ${id} takes no writes`
    }
  }
  return null
}

/** What the servers report against a step; null if nothing. Every server of the view must be in `stats`. */
export function faultIn({spaces}: BalanceView, stats: ReadonlyMap<NodeId, ServerStats>): string | null {
  const infos = infosOf(stats)
  for (const {id, replicas = []} of [...spaces.values()].flatMap(({partitions}) => partitions)) {
    const node = replicas.find((one) => !isSound(infos.get(one)?.get(id)))
    if (node !== undefined) return `partition ${id} is not well, according to node ${node}`
  }
  return null
}

function infosOf(stats: ReadonlyMap<NodeId, ServerStats>): Map<NodeId, Map<PartitionId, PartitionInfo>> {
  return new Map([...stats].map(([node, one]) => [node, new Map(one.partition_infos?.map((info) => [info.pid, info]))]))
}

function isSound(info: PartitionInfo | undefined): boolean {
  if (info === undefined || info.error || info.catching_up || info.stalled) return false
  const lagging = [info.unreachable, info.not_following, info.unconfirmed_by].some((nodes) => nodes?.length)
  return !lagging && info.leaderless_ms === undefined
}

/** The transfer between the two replicas of a partition whose numbers of leaders differ most, if by two or more. */
export function leaderStep(view: BalanceView, stats: ReadonlyMap<NodeId, ServerStats>): BalanceStep | null {
  const led = [...view.spaces.values()].flatMap(({partitions}) =>
    partitions.map(({id, replicas = []}) => ({id, replicas, from: view.partitions.get(id)?.leader_name as NodeId})),
  )
  const load = tally(led.map(({from}) => from))
  let [best, widest]: [BalanceStep | null, number] = [null, 1]
  for (const {id, replicas, from} of led) {
    for (const to of replicas) {
      const gap = (load.get(from) ?? 0) - (load.get(to) ?? 0)
      if (gap <= widest || view.cordoned.has(from) || view.cordoned.has(to) || !hasRoom(stats.get(to), 0, diskReserve))
        continue
      ;[best, widest] = [{moves: 'leader', partition: id, from, to}, gap]
    }
  }
  return best
}

/**
 * The move off the most loaded server from which one is possible. The load is the number of replicas or, for `disk`, the share
 * of the disk that they take. Other files do not count: the copy that a move leaves in quarantine would cause the next move.
 */
export function replicaStep(
  view: BalanceView,
  stats: ReadonlyMap<NodeId, ServerStats>,
  {by, antiAffinity}: {readonly by: 'replicas' | 'disk'; readonly antiAffinity: AntiAffinity},
): BalanceStep | null {
  const infos = infosOf(stats)
  const open = [...view.servers.keys()].filter((node) => !view.cordoned.has(node))
  const held = [...view.spaces.values()].flatMap((space) => {
    const counts = tally(space.partitions.flatMap(({replicas = []}) => replicas))
    const fewest = Math.min(...open.map((node) => counts.get(node) ?? 0))
    return space.partitions.flatMap(({id, replicas = []}) =>
      replicas.map((from) => {
        const surplus = (counts.get(from) ?? 0) - fewest
        return {space, id, replicas, from, surplus, bytes: infos.get(from)?.get(id)?.size ?? 0}
      }),
    )
  })
  const weight = (bytes: number, node: NodeId) =>
    by === 'disk' ? bytes / (stats.get(node)?.fs.total_in_bytes || 1) : 1
  const load = new Map<NodeId, number>()
  const loadOf = (node: NodeId) => load.get(node) ?? 0
  for (const {from, bytes} of held) load.set(from, loadOf(from) + weight(bytes, from))
  // A large replica evens out disks fastest, and a small one evens out numbers most cheaply. The surplus (how many more replicas
  // of the space a server has than the one with the fewest) comes first, or a new server would get all of the smallest space.
  held.sort((a, b) => (by === 'disk' ? b.bytes - a.bytes : b.surplus - a.surplus || a.bytes - b.bytes))
  held.sort((a, b) => loadOf(b.from) - loadOf(a.from))
  const labelOf = labelsOf(view, antiAffinity)
  for (const {space, id, replicas, from, bytes} of held) {
    if (view.cordoned.has(from) || weight(bytes, from) === 0) continue
    const takers = [...view.servers.values()].filter(
      ({name}) =>
        loadOf(from) - loadOf(name) >= Math.max(diskGapMin, weight(bytes, from) + weight(bytes, name)) &&
        hasRoom(stats.get(name), bytes, diskReserve),
    )
    const to = placeOne(takers, load, {...eligibilityOf(view, space), holders: replicas, leaves: from, labelOf})
    if (to !== null) return {moves: 'replica', partition: id, from, to}
  }
  return null
}
