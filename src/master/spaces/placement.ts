/**
 * Chooses servers for the replicas of new partitions. Pure: the same request gives the same answer.
 *
 * A server is eligible if it is in the space's resource pool, open to the db, not cordoned by an operator, and still has
 * its files. Each replica goes to the eligible server that has the fewest replicas. Two replicas of a partition never
 * share a server or, if an anti-affinity strategy is set, a host, rack or zone. Servers with equal load are ordered by a
 * rotation, so that parallel masters and successive spaces do not all begin with the same server.
 */

import type {Db} from '../../entity/db.js'
import type {NodeId} from '../../entity/ids.js'
import {tally} from '../../entity/maps.js'
import {everyPartition} from '../../entity/partition-change.js'
import {isUnderWay} from '../../entity/replica-change.js'
import type {Server} from '../../entity/server.js'
import type {Space} from '../../entity/space.js'
import type {LiveView} from '../../meta/live-view.js'

/** Vearch's `replica_anti_affinity_strategy`: none, by host, by rack, by zone. */
export type AntiAffinity = 0 | 1 | 2 | 3

export interface PlacementRequest {
  readonly partitions: number
  readonly replicas: number
  readonly resourceName: string
  /** Host IPs that the db is confined to. If empty, every server that is not private may be used. */
  readonly dbServers: readonly string[]
  /** Servers that get no new replicas. */
  readonly cordoned: ReadonlySet<NodeId>
  readonly antiAffinity: AntiAffinity
  readonly rotation: number
}

/** The conditions that a server must meet to hold replicas of a space. */
export type Eligibility = Pick<PlacementRequest, 'resourceName' | 'dbServers' | 'cordoned'>

export type Placement =
  | {readonly placed: true; readonly assignment: readonly (readonly NodeId[])[]}
  | {readonly placed: false; readonly reason: string}

export function eligibleServers(
  servers: readonly Server[],
  {resourceName, dbServers, cordoned}: Eligibility,
): Server[] {
  return servers.filter(
    (server) =>
      server.resource_name === resourceName &&
      !cordoned.has(server.name) &&
      server.deleted_file === undefined &&
      (dbServers.length > 0 ? dbServers.includes(server.ip) : !server.private),
  )
}

/**
 * `load` gives the replicas that each server holds; a server that is absent has none. The first replica of a partition
 * is its preferred leader. Within a request, these are spread evenly over the servers.
 */
export function place(
  servers: readonly Server[],
  load: ReadonlyMap<NodeId, number>,
  request: PlacementRequest,
): Placement {
  const eligible = eligibleServers(servers, request).sort((left, right) => left.name - right.name)
  if (eligible.length < request.replicas) {
    return refusal(request, eligible.length, 'not enough partition servers')
  }
  const candidates = eligible.map((server, position) => ({
    server,
    label: labelOf(server, request.antiAffinity),
    replicas: load.get(server.name) ?? 0,
    firsts: 0,
    turn: (position + eligible.length - (request.rotation % eligible.length)) % eligible.length,
  }))
  const assignment: NodeId[][] = []
  for (let partition = 0; partition < request.partitions; partition++) {
    const labels = new Set<string>()
    const chosen: typeof candidates = []
    candidates.sort((left, right) => left.replicas - right.replicas || left.turn - right.turn)
    for (const candidate of candidates) {
      if (chosen.length === request.replicas) break
      if (candidate.label !== '' && labels.has(candidate.label)) continue
      labels.add(candidate.label)
      chosen.push(candidate)
      candidate.replicas++
    }
    if (chosen.length < request.replicas) {
      return refusal(request, chosen.length, 'not enough partition servers on different hosts, racks or zones')
    }
    chosen.sort((left, right) => left.firsts - right.firsts)
    for (const first of chosen.slice(0, 1)) first.firsts++
    assignment.push(chosen.map(({server}) => server.name))
  }
  return {placed: true, assignment}
}

/**
 * Chooses a server for one more replica of a partition: the eligible server with the fewest replicas that is not in
 * `holders` and shares no label with a holder that stays. Null if there is none.
 */
export function placeOne(
  servers: readonly Server[],
  load: ReadonlyMap<NodeId, number>,
  request: Eligibility & {
    readonly holders: readonly NodeId[]
    readonly leaves?: NodeId
    readonly labelOf: (node: NodeId) => string
  },
): NodeId | null {
  const {holders, leaves, labelOf: label} = request
  const taken = new Set(holders.filter((node) => node !== leaves).map(label))
  taken.delete('')
  const [best] = eligibleServers(servers, request)
    .filter(({name}) => !holders.includes(name) && !taken.has(label(name)))
    .sort((a, b) => (load.get(a.name) ?? 0) - (load.get(b.name) ?? 0) || a.name - b.name)
  return best?.name ?? null
}

function refusal({replicas}: PlacementRequest, available: number, what: string): Placement {
  return {placed: false, reason: `${what}, need ${replicas} replicas but only have ${available}`}
}

/** Replicas by server, including those of spaces that are being created and those that running changes are adding. */
export function replicasPerServer({
  spaces,
  replicaChanges,
}: Pick<LiveView, 'spaces' | 'replicaChanges'>): Map<NodeId, number> {
  const nodes = [...spaces.values()].flatMap(everyPartition).flatMap(({id, replicas = []}) => {
    const change = replicaChanges.get(id)
    if (change?.add === undefined || !isUnderWay(change) || replicas.includes(change.add)) return replicas
    return [...replicas, change.add]
  })
  return tally(nodes)
}

/** Labels of servers by their ids, including those of failed servers. */
export function labelsOf(
  {servers, failServers}: Pick<LiveView, 'servers' | 'failServers'>,
  strategy: AntiAffinity,
): (node: NodeId) => string {
  return (node) => {
    const server = servers.get(node) ?? failServers.get(node)?.server
    return server === undefined ? '' : labelOf(server, strategy)
  }
}

/** Servers with the same label must not share a partition. An empty label conflicts with none. */
function labelOf(server: Server, strategy: AntiAffinity): string {
  return [undefined, server.host_ip, server.host_rack, server.host_zone][strategy] ?? ''
}

/** Which servers may take a replica of a space that has this database and resource name. */
export function eligibilityIn(view: Pick<LiveView, 'cordoned'>, db: Db | undefined, resourceName: string): Eligibility {
  return {resourceName, dbServers: db?.ps ?? [], cordoned: view.cordoned}
}

/** Which servers may take a replica of a space that exists. */
export function eligibilityOf(view: Pick<LiveView, 'dbs' | 'cordoned'>, space: Space): Eligibility {
  return eligibilityIn(view, view.dbs.get(space.db_id), space.resource_name)
}
