/** A cluster whose embedded metadata asks for the signkey: nodes and commands log in by themselves, nobody else gets in. */
import {afterAll, beforeAll, expect, test} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {etcdClient} from '../harness/etcd-client.js'
import {runCli, untilHealthy} from '../harness/run-cli.js'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({embedded: true, withAuth: true})
  await cluster.createSpace({name: 'space', partition_num: 1, replica_num: 1, dimension: 2})
})
afterAll(async () => cluster?.stop())

test('commands read the metadata with the configuration file of the cluster', async () => {
  await untilHealthy(cluster.conf)
  const spaces = await runCli(['meta', 'show', 'spaces', '--conf', cluster.conf])
  expect(spaces).toMatchObject({code: 0, stdout: expect.stringContaining('space')})
})

test('a client without a password is refused, and a command says what to do', async () => {
  const etcd = cluster.masters[0]?.etcd ?? ''
  const client = etcdClient(etcd)
  await expect(client.getAll().prefix('/test/user/').keys()).rejects.toThrow('user name is empty')
  await expect(client.delete().all()).rejects.toThrow('user name is empty')
  client.close()
  const {code, stderr} = await runCli(['meta', 'show', 'spaces', '--etcd', etcd])
  expect([code, stderr]).toEqual([5, expect.stringContaining('support_etcd_auth = true')])
})
