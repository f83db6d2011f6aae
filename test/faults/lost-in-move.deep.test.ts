import {expect, onTestFinished, vi} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {until} from '../harness/until.js'
import {test} from '../harness/with-etcd.js'
import {Operator} from './operator.js'

test('a server is lost for good while its only replica moves, and both replicas vote', async () => {
  vi.stubEnv('VEARCHCTL_FAILPOINTS', 'leadership.transfer.before=crash')
  const cluster = await TestCluster.start({ps: 2}).finally(() => vi.unstubAllEnvs())
  onTestFinished(() => cluster.stop())
  const operator = await Operator.with(cluster.conf)
  onTestFinished(() => operator.leave())
  const items = {db_name: 'db', space_name: 'items'}
  const documents = Array.from({length: 60}, (_, at) => ({_id: `d${at}`, v: [at, 1]}))
  await cluster.createSpace({name: 'items', partition_num: 1, replica_num: 1, dimension: 2})
  await cluster.ask('POST', '/document/upsert', {...items, documents})
  const from = Number((await operator.run('partitions', 'list', '-o', 'jsonpath=[0].replicas[0]')).stdout)
  await cluster.ask('POST', '/partitions/move_replica', {partition_ids: [1], from, to: 3 - from, wait: false})
  const crashed = () => cluster.servers.find(({process}) => !process.isRunning)
  await until('the old server has crashed', () => crashed() !== undefined, 60_000)

  const advice = /1 of 2 replicas up.*vearchctl partitions restore 1 --force=down/s
  await operator.names('a server is lost while its only replica moves', ['why', 'partition', '1'], advice)
  await operator.says(['why', 'partition', '1'], /its lease expired.*vearchctl partitions restore 1 --force=down/s)
  await operator.does('partitions', 'restore', '1', '--force=down')
  await cluster.ask('POST', '/document/upsert?timeout=30000', {...items, documents: [{_id: 'later', v: [1, 1]}]})
  crashed()?.process.start()
  await operator.isHealthyAfter('vearchctl partitions restore')
  const document_ids = [...documents.map(({_id}) => _id), 'later']
  expect(await cluster.ask('POST', '/document/query', {...items, document_ids, limit: 100})).toMatchObject({total: 61})
})
