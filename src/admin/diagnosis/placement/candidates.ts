/** Finds the servers that may take a replica, best first, by the rules of placement. */

import type {NodeId} from '../../../entity/ids.js'
import type {Server} from '../../../entity/server.js'
import {type AntiAffinity, eligibleServers} from '../../../master/spaces/placement.js'
import {type ClusterSnapshot, serverOf} from '../../snapshot/cluster-snapshot.js'
import {intendedReplicas, leaderOf, type ObservedPartition, sizeOf} from '../../snapshot/observed-partition.js'
import {replicasByNode} from '../../snapshot/replica-facts.js'
import {fullResources} from '../../snapshot/states/conditions.js'

/** The field of a server's record by which an anti-affinity strategy separates replicas. */
export const labelNames = {0: null, 1: 'host_ip', 2: 'host_rack', 3: 'host_zone'} as const satisfies Record<
  AntiAffinity,
  string | null
>

/** By the anti-affinity strategy of the cluster. Empty if the server has no such label; it then conflicts with no other server. */
export function labelOf(snapshot: ClusterSnapshot, node: NodeId): string {
  const name = labelNames[snapshot.settings.antiAffinity]
  return name === null ? '' : (serverOf(snapshot, node)?.[name] ?? '')
}

export class Candidates {
  readonly #load: Map<NodeId, number>
  /** The bytes that earlier steps of a plan copy to each server. A move frees no space at its source, which quarantines the replica. */
  readonly #addedBytes = new Map<NodeId, number>()
  readonly #eligible = new Map<string, readonly Server[]>()
  /** Servers whose disk or memory is full. They refuse writes, so they get neither replicas nor leaders. */
  readonly #full: ReadonlySet<NodeId>

  constructor(private readonly snapshot: ClusterSnapshot) {
    this.#load = replicasByNode(snapshot)
    this.#full = new Set(fullResources(snapshot).flatMap(({node, isOver}) => (isOver ? [node] : [])))
  }

  /** Sorted by load, then by id. `leaving` is a replica that is being removed, so its label is free again. */
  forReplica(observed: ObservedPartition, leaving: NodeId | null = null): readonly NodeId[] {
    const staying = intendedReplicas(observed).filter((node) => node !== leaving)
    const labels = new Set(staying.map((node) => labelOf(this.snapshot, node)).filter((label) => label !== ''))
    return this.#eligibleFor(observed)
      .map(({name}) => name)
      .filter(
        (node) => !this.isFull(node) && this.hasRoom(observed, node) && !intendedReplicas(observed).includes(node),
      )
      .filter((node) => !labels.has(labelOf(this.snapshot, node)))
      .sort((a, b) => this.loadOf(a) - this.loadOf(b) || a - b)
  }

  isEligible(observed: ObservedPartition, node: NodeId): boolean {
    return this.#eligibleFor(observed).some(({name}) => name === node)
  }

  isFull(node: NodeId): boolean {
    return this.#full.has(node)
  }

  /** Whether the server's disk stays below its limit with a replica of the partition. True if the server did not answer. */
  hasRoom(observed: ObservedPartition, node: NodeId): boolean {
    const answer = this.snapshot.nodes.get(node)
    if (!answer?.answered || answer.value.stats === null) return true
    const {fs, resource_limit_rate: limit = this.snapshot.settings.resourceLimitRate} = answer.value.stats
    const bytes = fs.used_in_bytes + (this.#addedBytes.get(node) ?? 0) + (sizeOf(observed) ?? 0)
    return fs.total_in_bytes === 0 || bytes < limit * fs.total_in_bytes
  }

  loadOf(node: NodeId): number {
    return this.#load.get(node) ?? 0
  }

  /** Updates the load, so that later steps of a plan take earlier ones into account. */
  moved(observed: ObservedPartition, from: NodeId | null, to: NodeId): void {
    this.#addedBytes.set(to, (this.#addedBytes.get(to) ?? 0) + (sizeOf(observed) ?? 0))
    if (from !== null) this.#load.set(from, this.loadOf(from) - 1)
    this.#load.set(to, this.loadOf(to) + 1)
  }

  #eligibleFor({listing}: ObservedPartition): readonly Server[] {
    if (listing === null) return []
    const {resource_name: resourceName, db_id: db} = listing.space.value
    return this.#eligible.getOrInsertComputed(`${db} ${resourceName}`, () => {
      const {servers, dbs, cordons} = this.snapshot.metadata
      const live = [...servers].map(([name, {value}]) => ({...value, name}))
      const dbServers = dbs.get(db)?.value.ps ?? []
      return eligibleServers(live, {resourceName, dbServers, cordoned: new Set(cordons.keys())})
    })
  }
}

export interface PartitionPlacement {
  readonly replicas: readonly NodeId[]
  readonly leader: NodeId | null
}

/** The members according to the raft leader if it answered, or else according to the records. */
export function presentPlacement(observed: ObservedPartition): PartitionPlacement {
  const members = observed.raft?.members ?? []
  return {replicas: members.length > 0 ? members : intendedReplicas(observed), leader: leaderOf(observed)}
}
