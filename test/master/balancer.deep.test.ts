/** Balancing that cannot go on, on servers that only record what they are told. */
import {expect, onTestFinished} from 'vitest'
import {CodedError} from '../../src/errors/coded-error.js'
import {infoOf, statsOf} from '../admin/cluster-fixture.js'
import {test} from '../harness/with-etcd.js'
import {MasterHarness, spaceBody, startEtcd} from './cluster-harness.js'

test('a notice says why leaders stay uneven, until they are even', async () => {
  const etcd = await startEtcd()
  onTestFinished(() => etcd.stop())
  const harness = await MasterHarness.start(etcd, 2, {balanceSeconds: 0.1})
  onTestFinished(() => harness.stop())
  const {view} = harness.master.master.dependencies
  let diskShare = 0.99
  for (const server of harness.servers) {
    server.behaviour.stats = async () => ({
      ...statsOf(server.node, diskShare),
      partition_infos: [...server.partitions].map((id) => infoOf(id, server.node, {leader: 1, members: [1, 2]})),
    })
    server.behaviour.createPartition = async ({partitionId, space}) => {
      server.partitions.add(partitionId)
      const partition = space.partitions.find(({id}) => id === partitionId)
      if (server.node === 1) void server.register({...partition, leader_name: 1, term: 1})
      return {}
    }
    server.behaviour.transferLeadership = async ({partitionId, to}) => {
      if (to === null) throw new CodedError('PARAM_ERROR')
      await server.register({...view.partitions.get(partitionId), update_time: 0, leader_name: to, term: 2})
      return {leader: to}
    }
  }
  await harness.call('POST', '/dbs/d')
  expect(await harness.call('POST', '/dbs/d/spaces', spaceBody('s', {replica_num: 2}))).toMatchObject({code: 0})
  const notice = () => view.records.get(harness.keys.notice('balance'))
  const metrics = () =>
    Promise.all(['vearch_balance_stalled', 'vearch_balance_steps_total'].map((name) => harness.master.metric(name)))
  await expect.poll(notice).toMatchObject({desc: 'the servers with less load have no room'})
  expect(await metrics()).toEqual([1, 0])
  diskShare = 0.1
  await expect.poll(metrics).toEqual([0, 1])
  expect(notice()).toBeUndefined()
})
