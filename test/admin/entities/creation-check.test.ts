/**
 * The check before a space is created. Each row breaks the healthy cluster or requests too much, and expects the
 * reason.
 */
import {expect, test} from 'vitest'
import {messageText} from '../../../src/admin/messages/message.js'
import {answered} from '../../../src/admin/snapshot/answer.js'
import {type CreationRow, checkCreation, isCreatable} from '../../../src/admin/topics/entities/creation-check.js'
import {dbId, nodeId} from '../../../src/entity/ids.js'
import type {SpaceRequest} from '../../../src/entity/space-request.js'
import {type ClusterFixture, configFile, fixture, fromMaster, keys, statsOf} from '../cluster-fixture.js'

const name = {db: 'web', space: 'new'}
const index = {name: 'v', type: 'FLAT', params: {metric_type: 'L2'}}
const request: SpaceRequest = {
  name: 'new',
  partition_num: 2,
  replica_num: 3,
  fields: [{name: 'v', type: 'vector', dimension: 4, index}],
}

const check = (change: (cluster: ClusterFixture) => void, asked: Partial<SpaceRequest> = {}, named = name) =>
  checkCreation(fixture(change), named, {...request, ...asked})
const problemsIn = (rows: readonly CreationRow[]) =>
  rows
    .filter(({verdict}) => verdict !== 'ok')
    .map(({check: of, subject, verdict, detail}) => [of, subject, verdict, messageText(detail)])

test('a healthy cluster can create the space, on the servers with the smallest load', () => {
  const rows = check(() => {})
  expect([problemsIn(rows), isCreatable(rows)]).toEqual([[], true])
  expect(rows.filter(({check: of}) => of === 'servers').map(({detail}) => messageText(detail))).toEqual([
    '2 partitions with 3 replicas each on nodes 1, 2, 3, 4',
  ])
})

type Row = readonly [what: string, (cluster: ClusterFixture) => void, Partial<SpaceRequest>, readonly string[]]

test.each<Row>([
  ['a schema without a vector field', () => {}, {fields: [{name: 'a', type: 'string'}]}, ['schema', 'new', 'refused']],
  ['too many partitions', () => {}, {partition_num: 2_000}, ['schema', 'new', 'refused']],
  [
    'fewer replicas than the cluster requires',
    (cluster) => {
      cluster.config = answered(configFile('limited_replica_num = true\nsignkey = "a secret of our own"'), {
        from: 'config',
        path: 'cluster.toml',
        line: null,
      })
    },
    {replica_num: 1},
    ['schema', 'new', 'refused'],
  ],
  [
    'a database that does not exist',
    (cluster) => cluster.records.delete(keys.db(dbId(1))),
    {},
    ['db', 'web', 'refused'],
  ],
  ['a name that exists already', (cluster) => cluster.editSpace({name: 'new'}), {}, ['name', 'web/new', 'refused']],
  [
    'a space of the same name that is being created',
    (cluster) => cluster.editSpace({name: 'new', version: 1, enabled: false}),
    {},
    ['name', 'web/new', 'waits'],
  ],
  [
    'a locked database',
    (cluster) => cluster.records.set(`${keys.lock('/web/space_name')}/900`, ''),
    {},
    ['locks', 'web', 'waits'],
  ],
  [
    'an etcd that accepts no writes',
    (cluster) => {
      cluster.masters = [
        fromMaster('http://m1:8817', {memberErrors: [{id: '7', errors: ['memberID:7 alarm:NOSPACE']}]}),
      ]
    },
    {},
    ['store', 'etcd', 'refused'],
  ],
  [
    'a sequence that is not a number',
    (cluster) => cluster.records.set(keys.sequence('partition'), 'many'),
    {},
    ['ids', 'partition', 'refused'],
  ],
  ['more replicas than servers', () => {}, {replica_num: 5}, ['servers', 'default', 'refused']],
  ['a resource pool without servers', () => {}, {resource_name: 'gpu'}, ['servers', 'gpu', 'refused']],
])('a space cannot be created now: %s', (_, change, asked, expected) => {
  const rows = check(change, asked)
  expect(isCreatable(rows)).toBe(false)
  expect(problemsIn(rows).map((row) => row.slice(0, 3))).toContainEqual(expected)
})

test.each<[string, (cluster: ClusterFixture) => void, string, RegExp]>([
  [
    'of another resource pool',
    (cluster) => cluster.edit(keys.server(nodeId(4)), {resource_name: 'gpu'}),
    'out',
    /^its pool \(resource_name\) is gpu, not default$/,
  ],
  ['that is private', (cluster) => cluster.edit(keys.server(nodeId(4)), {private: true}), 'out', /private/],
  [
    'that is cordoned',
    (cluster) => cluster.records.set(keys.cordon(nodeId(4)), {reason: 'disk', sinceMs: 1}),
    'out',
    /^it is cordoned: disk$/,
  ],
  ['that does not answer', (cluster) => cluster.noAnswer(4, 'late'), 'out', /^not responding: late$/],
  ['whose disk is full', (cluster) => cluster.stats.set(4, statsOf(4, 0.95)), 'doubtful', /^its disk is 95 % full/],
])('a server %s is not used for the space, and the reason is given', (_, change, verdict, reason) => {
  const rows = check(change)
  expect(isCreatable(rows)).toBe(true)
  expect(problemsIn(rows)).toEqual([['server', 'node 4', verdict, expect.stringMatching(reason)]])
})

test('if replicas must be in different racks, servers in one rack count as one', () => {
  const rows = check((cluster) => {
    cluster.settings = {...cluster.settings, antiAffinity: 2}
    for (const node of [1, 2, 3]) cluster.edit(keys.server(nodeId(node)), {host_rack: 'r1'})
    cluster.edit(keys.server(nodeId(4)), {host_rack: 'r2'})
  })
  expect(problemsIn(rows)).toEqual([
    [
      'servers',
      'default',
      'refused',
      'not enough partition servers on different hosts, racks or zones, need 3 replicas but only have 2',
    ],
  ])
})
