import * as fc from 'fast-check'
import {expect, test} from 'vitest'
import {type NodeId, nodeId, partitionId} from '../../src/entity/ids.js'
import type {ServerStats} from '../../src/entity/report.js'
import {type BalanceView, faultIn, leaderStep, replicaStep, unrestIn} from '../../src/master/balance/balance-step.js'
import {property} from '../harness/property.js'

const nodes = [1, 2, 3, 4].map(nodeId)
const noStats = new Map<NodeId, ServerStats>()

/** The first replica of each partition leads it. */
function viewOf(groups: readonly (readonly number[])[], cordoned: readonly number[] = []): BalanceView {
  const partitions = groups.map((replicas, at) => ({id: partitionId(at + 1), replicas, leader_name: replicas[0]}))
  const space = {name: 's', enabled: true, resource_name: 'default', replica_num: groups[0]?.length, partitions}
  return {
    ...{dbs: new Map(), replicaChanges: new Map(), failServers: new Map(), cordoned: new Set(cordoned)},
    spaces: new Map([[1, space]]),
    partitions: new Map(partitions.map((partition) => [partition.id, partition])),
    servers: new Map(nodes.map((name) => [name, {name, resource_name: 'default'}])),
  } as unknown as BalanceView
}

/** Disks of 1,000 bytes. `info` is added to every replica's report. */
function statsOf(groups: readonly (readonly number[])[], sizes: readonly number[], {used = [0], info = {}} = {}) {
  const of = (node: number) => ({
    fs: {total_in_bytes: 1_000, used_in_bytes: used[node - 1] ?? 0, free_in_bytes: 1_000 - (used[node - 1] ?? 0)},
    mem: {total_in_bytes: 1, used_in_bytes: 0},
    resource_limit_rate: 0.9,
    partition_infos: groups.flatMap((one, at) => (one.includes(node) ? {pid: at + 1, size: sizes[at], ...info} : [])),
  })
  return new Map(nodes.map((node) => [node, of(node) as unknown as ServerStats]))
}

const spread = (held: readonly number[]) => {
  const counts = nodes.map((node) => held.filter((one) => one === node).length)
  return Math.max(...counts) - Math.min(...counts)
}

const group = fc.tuple(fc.shuffledSubarray([1, 2, 3], {minLength: 2, maxLength: 2}), fc.nat(200))
for (const by of ['replicas', 'disk'] as const) {
  property(`the steps for ${by} end, and keep replicas apart`, [fc.array(group, {maxLength: 12})], (drawn) => {
    const [groups, sizes] = [drawn.map(([replicas]) => replicas), drawn.map(([, size]) => size)]
    for (let steps = 0; ; steps++) {
      const step = replicaStep(viewOf(groups), statsOf(groups, sizes), {by, antiAffinity: 0})
      if (step === null) break
      const replicas = groups[step.partition - 1] ?? []
      expect([steps < 50, replicas.includes(step.from), replicas.includes(step.to)]).toEqual([true, true, false])
      replicas[replicas.indexOf(step.from)] = step.to
    }
    if (by === 'replicas') expect(spread(groups.flat())).toBeLessThanOrEqual(1)
  })
}

test('a new server gets its share of each space, not all of the smallest', () => {
  const groups = Array.from({length: 24}, (_, at) => [(at % 3) + 1])
  const sizes = groups.map((_, at) => (at < 12 ? 1 : 20))
  for (;;) {
    const view = viewOf(groups)
    const halves = [...view.spaces.values()].flatMap((space) =>
      [0, 12].map((at) => [at, {...space, partitions: space.partitions.slice(at, at + 12)}] as const),
    )
    const spaces = new Map(halves) as unknown as BalanceView['spaces']
    const step = replicaStep({...view, spaces}, statsOf(groups, sizes), {by: 'replicas', antiAffinity: 0})
    if (step === null) break
    groups[step.partition - 1] = [step.to]
  }
  expect([groups.slice(0, 12), groups.slice(12)].map((space) => spread(space.flat()))).toEqual([0, 0])
})

test('a server that leads five of six partitions gives up three', () => {
  const groups = [...Array.from({length: 5}, () => [1, 2, 3]), [2, 1, 3]]
  const given = []
  for (let step = leaderStep(viewOf(groups), noStats); step !== null; step = leaderStep(viewOf(groups), noStats)) {
    const {partition, from, to} = step
    groups[partition - 1] = [to, ...[1, 2, 3].filter((node) => node !== to)]
    given.push(`${from}>${to}`)
  }
  expect(given).toEqual(['1>3', '1>2', '1>3'])
})

test('disks are evened out by the largest replica that fits, and only if they differ by a tenth', () => {
  const groups = [[1], [1], [1]]
  const step = (sizes: number[], used = [0]) =>
    replicaStep(viewOf(groups), statsOf(groups, sizes, {used}), {by: 'disk', antiAffinity: 0})
  expect(step([400, 100, 50])).toMatchObject({partition: 2, from: 1, to: 2})
  expect(step([400, 100, 50], [550, 800, 800])).toMatchObject({partition: 2, to: 4})
  expect(step([30, 30, 30])).toBeNull()
})

test('a cordoned server neither gives nor takes, and a full one takes no leader', () => {
  const groups = Array.from({length: 4}, () => [1, 2])
  expect(leaderStep(viewOf(groups), noStats)).not.toBeNull()
  for (const node of [1, 2]) expect(leaderStep(viewOf(groups, [node]), noStats)).toBeNull()
  expect(leaderStep(viewOf(groups), statsOf(groups, [], {used: [0, 880]}))).toBeNull()
  for (const cordoned of [
    [1, 2],
    [3, 4],
  ])
    expect(replicaStep(viewOf(groups, cordoned), noStats, {by: 'replicas', antiAffinity: 0})).toBeNull()
})

test('a fault forbids every step', () => {
  const groups = [[1, 2]]
  expect([unrestIn(viewOf(groups)), faultIn(viewOf(groups), statsOf(groups, []))]).toEqual([null, null])
  expect(unrestIn(viewOf([[1, 9]]))).toBe('partition 1 lacks a replica')
  expect(faultIn(viewOf(groups), statsOf([[1]], []))).toBe('partition 1 is not well, according to node 2')
  for (const info of [{error: 'closed'}, {catching_up: true}, {not_following: [2]}, {leaderless_ms: 0}])
    expect(faultIn(viewOf(groups), statsOf(groups, [], {info}))).toBe('partition 1 is not well, according to node 1')
})
