/**
 * A cluster with 100,000 partitions on 200 servers, one in a thousand of them broken. And a smaller cluster whose maps
 * count their visited entries: the count reveals quadratic algorithms, however fast the machine is.
 */
import {expect, test} from 'vitest'
import {catalogue, diagnose, findingsOf} from '../../../src/admin/diagnosis/diagnose.js'
import {healthOf} from '../../../src/admin/diagnosis/health/health.js'
import {whyNode} from '../../../src/admin/diagnosis/why/why-node.js'
import {nextAutomaticActions} from '../../../src/admin/plan/blast-radius.js'
import {planDrain} from '../../../src/admin/plan/node-plans.js'
import {planRebalance} from '../../../src/admin/plan/rebalance.js'
import {rehearse} from '../../../src/admin/plan/rehearsal.js'
import {metadataOf} from '../../../src/admin/session/records/metadata-reader.js'
import {answered} from '../../../src/admin/snapshot/answer.js'
import {type ClusterSnapshot, clusterSnapshot} from '../../../src/admin/snapshot/cluster-snapshot.js'
import {clusterSettingsDefault} from '../../../src/admin/snapshot/snapshot-facts.js'
import {nodeLines} from '../../../src/admin/topics/nodes/node-line.js'
import {diskLines} from '../../../src/admin/topics/partitions/disk-usage.js'
import {chosenPartitions} from '../../../src/admin/topics/partitions/list-sources.js'
import {statusCard} from '../../../src/admin/topics/status-card.js'
import {dbId, nodeId, partitionId, spaceId} from '../../../src/entity/ids.js'
import {stringifyJson} from '../../../src/entity/json.js'
import type {PartitionInfo} from '../../../src/entity/report.js'
import type {KeyValue} from '../../../src/meta/store.js'
import {ClusterFixture, infoOf, keys, nowMs, statsOf} from '../cluster-fixture.js'

const serverCount = 200
const perSpace = 1_000

const members = (id: number) => [0, 1, 2].map((step) => ((id + step * 67) % serverCount) + 1)

/** Counts every entry that an iteration visits. */
class CountingMap<K, V> extends Map<K, V> {
  visits = 0

  override *entries(): MapIterator<[K, V]> {
    for (const entry of super.entries()) {
      this.visits++
      yield entry
    }
  }
  override [Symbol.iterator](): MapIterator<[K, V]> {
    return this.entries()
  }
  override *values(): MapIterator<V> {
    for (const [, value] of this.entries()) yield value
  }
  override *keys(): MapIterator<K> {
    for (const [key] of this.entries()) yield key
  }
}

function clusterOf(partitionCount: number): ClusterSnapshot {
  const kvs: KeyValue[] = []
  const put = (key: string, value: unknown) => {
    const text = typeof value === 'string' ? value : stringifyJson(value)
    kvs.push({key, value: new TextEncoder().encode(text), createRevision: 1, modRevision: 1, version: 1, lease: null})
  }
  const infos = new Map<number, PartitionInfo[]>()
  for (let node = 1; node <= serverCount; node++) infos.set(node, [])
  put(keys.db(dbId(1)), {id: 1, name: 'd'})
  put(keys.dbName(dbId(1)), 'd')
  put(keys.dbId('d'), '1')
  for (const sequence of ['node', 'space', 'db', 'partition'] as const)
    put(keys.sequence(sequence), String(partitionCount))
  const width = Math.floor(4_294_967_295 / perSpace)
  for (let space = 1; space <= partitionCount / perSpace; space++) {
    const listed = Array.from({length: perSpace}, (_, at) => {
      const id = (space - 1) * perSpace + at + 1
      return {
        id,
        name: '',
        space_id: space,
        db_id: 1,
        partition_slot: at * width,
        replicas: members(id),
        resourceExhausted: false,
      }
    })
    const shape = {
      resource_name: 'default',
      version: 2,
      db_id: 1,
      enabled: true,
      partition_num: perSpace,
      replica_num: 3,
    }
    put(keys.space(dbId(1), spaceId(space)), {id: space, name: `s${space}`, ...shape, partitions: listed})
    for (const partition of listed) {
      const [leader = 0] = partition.replicas
      if (partition.id % perSpace === 0) continue
      put(keys.partition(partitionId(partition.id)), {...partition, leader_name: leader, term: 3})
      for (const node of partition.replicas) {
        infos.get(node)?.push(infoOf(partition.id, node, {leader, members: partition.replicas}))
      }
    }
  }
  for (const [node, held] of infos) {
    const ports = {rpc_port: 1, raft_heartbeat_port: 2, raft_replicate_port: 3}
    const p_ids = held.map(({pid}) => pid)
    put(keys.server(nodeId(node)), {
      name: node,
      ip: `10.0.0.${node}`,
      resource_name: 'default',
      private: false,
      ...ports,
      p_ids,
    })
  }
  const healthy = new ClusterFixture()
  return clusterSnapshot({
    takenAtMs: nowMs,
    metadata: metadataOf({keys, place: 'etcd', revision: 1}, kvs),
    store: healthy.store,
    leases: answered(new Map(), {from: 'store', question: 'leases'}),
    masters: healthy.masters,
    nodes: new Map(
      [...infos].map(([node, partitions]) => [
        nodeId(node),
        answered(
          {identity: null, partitions, stats: statsOf(node, 0.4)},
          {from: 'node', node: nodeId(node), question: 'info'},
        ),
      ]),
    ),
    failedNodes: new Map(),
    routers: new Map(),
    disks: [],
    config: healthy.config,
    lastBackup: healthy.lastBackup,
    settings: clusterSettingsDefault,
  })
}

test('100,000 partitions can be checked, assessed and listed', () => {
  const partitionCount = 100_000
  const snapshot = clusterOf(partitionCount)
  const broken = partitionCount / perSpace
  expect(snapshot.partitions.size).toBe(partitionCount)
  expect(diagnose(snapshot).findings.filter(({code}) => code === 'VC105')).toHaveLength(broken)
  expect(healthOf(snapshot).writable).toEqual({count: partitionCount - broken, of: partitionCount, unknown: 0})
  expect(chosenPartitions(snapshot, {unhealthy: true})).toHaveLength(broken)
})

const small = clusterOf(2_000)

/** How often an operation may iterate over all partitions. */
const passesMax = 6

test.each<[string, (snapshot: ClusterSnapshot) => unknown, number?]>([
  ...catalogue.map(
    (check) =>
      [check.code, (snapshot: ClusterSnapshot) => findingsOf(check, snapshot)] as [
        string,
        (snapshot: ClusterSnapshot) => unknown,
      ],
  ),
  // The health rests on several checks.
  ['health', healthOf, 12],
  ['status', statusCard, 13],
  ['partitions list', (snapshot) => chosenPartitions(snapshot, {})],
  ['partitions disk', (snapshot) => diskLines(snapshot)],
  ['node list', nodeLines],
  // It runs every check once.
  ['why node', (snapshot) => whyNode(snapshot, nodeId(7)), 35],
  ['node drain', (snapshot) => planDrain(snapshot, nodeId(7))],
  ['rebalance', (snapshot) => planRebalance(snapshot, {by: 'docs', threshold: 0})],
  ['blast radius', (snapshot) => nextAutomaticActions(snapshot)],
  // A rehearsal runs all checks twice: before and after the plan.
  ['rehearsal', (snapshot) => rehearse(snapshot, planDrain(snapshot, nodeId(7))), 50],
])('%s iterates over all partitions a few times, not once for each partition', (_, work, passes = passesMax) => {
  const partitionCount = small.partitions.size
  const partitions = new CountingMap(small.partitions)
  const records = new CountingMap(small.metadata.partitions)
  const spaces = new CountingMap(small.metadata.spaces)
  const servers = new CountingMap(small.metadata.servers)
  work({...small, partitions, metadata: {...small.metadata, partitions: records, spaces, servers}})
  expect(partitions.visits + records.visits).toBeLessThanOrEqual(partitionCount * passes)
  expect(spaces.visits).toBeLessThanOrEqual(partitionCount)
  // An operation may iterate over the servers of a pool for each partition of one server, but not for each partition of
  // the cluster.
  expect(servers.visits).toBeLessThanOrEqual(partitionCount * passes)
})
