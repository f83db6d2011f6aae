/** What the servers have seen go wrong, put together for the cluster. It is true whether or not a check knows the cause. */
import type {NodeId} from '../../../entity/ids.js'
import type {PartitionInfo} from '../../../entity/report.js'
import type {RequestRates} from '../../../entity/request-record.js'
import type {BrokenLink, FailingCalls, ServerSymptoms} from '../../../entity/symptoms.js'
import {type ClusterSnapshot, reportsAmong} from '../cluster-snapshot.js'
import {isChanging, leaderOf, type ObservedPartition} from '../observed-partition.js'
import {contactWith} from './node-state.js'

export function serverSymptoms({nodes, failedNodes}: ClusterSnapshot): [NodeId, ServerSymptoms][] {
  return [...nodes, ...failedNodes].flatMap(([node, answer]): [NodeId, ServerSymptoms][] =>
    answer.answered && answer.value.symptoms !== undefined ? [[node, answer.value.symptoms]] : [],
  )
}

/** The partitions of which a replica reports a symptom, sorted by id. */
export function partitionsWith(
  {nodes, partitions}: ClusterSnapshot,
  hasSymptom: (info: PartitionInfo) => unknown,
): ObservedPartition[] {
  const infos = reportsAmong(nodes.values()).flatMap((report) => report.partitions.filter(hasSymptom))
  return [...new Set(infos.map(({pid}) => pid))].sort((a, b) => a - b).flatMap((id) => partitions.get(id) ?? [])
}

/** A raft port of a server that answers commands, and that other servers do not reach. */
export interface BlockedPort {
  readonly node: NodeId
  readonly port: number
  readonly from: readonly [NodeId, ...NodeId[]]
  /** As the first of them reports it. */
  readonly link: BrokenLink
}

export function blockedPorts(snapshot: ClusterSnapshot): BlockedPort[] {
  const blocked = new Map<string, BlockedPort>()
  for (const [source, {broken_links}] of serverSymptoms(snapshot)) {
    for (const link of broken_links) {
      const {node_id: node, channel} = link
      const record = snapshot.metadata.servers.get(node)?.value
      if (record === undefined || contactWith(node, snapshot) !== 'up') continue
      const port = record[`raft_${channel}_port`]
      const known = blocked.get(`${node}:${port}`)
      blocked.set(
        `${node}:${port}`,
        known ? {...known, from: [...known.from, source]} : {node, port, from: [source], link},
      )
    }
  }
  return [...blocked.values()]
}

/** Those between replicas of the partition. */
export function blockedPortsOf({replicas}: ObservedPartition, snapshot: ClusterSnapshot): BlockedPort[] {
  return blockedPorts(snapshot).filter(({node, from}) => replicas.has(node) && from.some((one) => replicas.has(one)))
}

/** The voters that are open and store nothing new, according to their leader. A new replica has to catch up first. */
export function notFollowing(observed: ObservedPartition): readonly NodeId[] {
  const leader = leaderOf(observed)
  const nodes = (leader === null ? undefined : observed.replicas.get(leader)?.info?.not_following) ?? []
  return nodes.filter((node) => {
    const info = observed.replicas.get(node)?.info
    return info != null && !info.error && !isChanging(observed, node)
  })
}

/** The calls that fail at the replica. Writes that a former leader has failed are over. */
export function failingCallsAt(node: NodeId, observed: ObservedPartition): readonly FailingCalls[] {
  const failing = observed.replicas.get(node)?.info?.failing_calls ?? []
  return failing.filter(({call}) => call !== 'write' || node === leaderOf(observed))
}

/** The last minute of all replicas, with the percentiles of the slowest. Null if none reports a request. */
export function requestsOf({replicas}: ObservedPartition): Omit<RequestRates, 'seconds'> | null {
  const all = [...replicas.values()].flatMap(({info}) => info?.requests ?? [])
  if (all.length === 0) return null
  const sum = (field: 'requests' | 'errors' | 'per_second') => all.reduce((total, rates) => total + rates[field], 0)
  const most = (field: 'p50_ms' | 'p99_ms') => Math.max(...all.map((rates) => rates[field] ?? 0))
  return {
    ...{requests: sum('requests'), errors: sum('errors'), per_second: Number(sum('per_second').toPrecision(3))},
    ...{p50_ms: most('p50_ms'), p99_ms: most('p99_ms')},
  }
}
