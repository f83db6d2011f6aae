import {expect, test} from 'vitest'
import type {Answer, Source} from '../../../src/admin/snapshot/answer.js'
import {type NodeState, nodeListing} from '../../../src/admin/topics/nodes/list-nodes.js'
import {nodeId} from '../../../src/entity/ids.js'
import {ClusterFixture, fromMaster, keys} from '../cluster-fixture.js'

const router = '10.0.0.8'
const closed = {reason: 'unreachable', detail: 'connect ECONNREFUSED', ports: {address: 'closed'}} as const
const ended = (source: Source): Answer<never> => ({answered: false, noAnswer: closed, source})

test.each<[string, (cluster: ClusterFixture) => unknown, string, NodeState]>([
  ['a server that answers', () => {}, '1', 'up'],
  ['a server with a lease that cannot be asked', (cluster) => cluster.metadataOnly(), '1', 'up'],
  ['a server whose record cannot be read', (cluster) => cluster.records.set(keys.server(nodeId(4)), '{'), '4', 'up'],
  ['a killed server whose lease is still valid', (cluster) => cluster.stick(1, closed), '1', 'failed'],
  ['a frozen server whose lease is still valid', (cluster) => cluster.stick(1), '1', 'silent'],
  ['a frozen server whose lease has ended', (cluster) => [cluster.fail(1), cluster.stick(1)], '1', 'frozen'],
  ['a server at whose address another one answers', (cluster) => cluster.noAnswer(1, 'impostor'), '1', 'impostor'],
  ['a server that only a partition names', (cluster) => cluster.editPartition(1, {replicas: [1, 9]}), '9', 'ghost'],
  [
    'a killed router whose lease is still valid',
    ({routers}) => routers.set(router, ended({from: 'router', router, question: 'GET /'})),
    router,
    'failed',
  ],
  [
    'a killed master',
    ({masters}) => masters.push(ended({from: 'master', master: 'http://10.0.0.9:8817', question: 'GET /'})),
    'm1',
    'failed',
  ],
  ['a master that cannot be asked', (cluster) => cluster.metadataOnly(), 'm1', 'known'],
])('%s', (_, change, node, state) => {
  const cluster = new ClusterFixture()
  change(cluster)
  expect(nodeListing(cluster.snapshot()).rows.find(({id}) => id === node)?.state).toBe(state)
})

test('a master without a record is listed, unless it may be a registered one under another address', () => {
  const cluster = new ClusterFixture()
  cluster.masters = [fromMaster('http://localhost:8817', {})]
  const masters = () => nodeListing(cluster.snapshot(), {role: 'master'}).rows.map(({id, state}) => `${id} ${state}`)
  expect(masters()).toEqual(['m1 known'])
  for (const key of cluster.records.keys()) if (key.startsWith(keys.memberPrefix)) cluster.records.delete(key)
  expect(masters()).toEqual(['localhost:8817 up'])
})
