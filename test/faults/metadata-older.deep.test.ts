import {cp, rename, rm} from 'node:fs/promises'
import {dirname, join} from 'node:path'
import {afterEach, expect} from 'vitest'
import {test} from '../harness/with-etcd.js'
import {ClusterUnderFault} from './cluster-under-fault.js'

let under: ClusterUnderFault
afterEach(() => under.stop())

test('etcd is restored to an earlier time: one finding says so, and its command brings the newer space back', async () => {
  under = await ClusterUnderFault.start({ps: 1})
  const {cluster, operator} = under
  const [[master], [server]] = [cluster.masters, cluster.servers]
  const directory = join(dirname(cluster.conf), 'data', 'etcd')
  const older = join(cluster.directory, 'older-etcd')
  const withoutMaster = async (work: () => Promise<void>) => {
    await master?.process.end()
    await work()
    master?.process.start()
  }
  await withoutMaster(() => cp(directory, older, {recursive: true}))
  await operator.says(['health'], /^OK /m)
  const fields = [{name: 'v', type: 'vector', dimension: 2, index: {name: 'v', type: 'FLAT'}}]
  await cluster.ask('POST', '/dbs/db/spaces', {name: 'newer', partition_num: 2, replica_num: 1, fields})
  const at = {db_name: 'db', space_name: 'newer'}
  await cluster.ask('POST', '/document/upsert', {...at, documents: [...'abcdefgh'].map((_id) => ({_id, v: [1, 2]}))})
  await operator.says(['health'], /^OK /m)

  await withoutMaster(async () => {
    await rm(directory, {recursive: true})
    await rename(older, directory)
  })
  const {stdout} = await operator.names('etcd is older than the servers', ['doctor', '--severity', 'critical'], /VC153/)
  expect(stdout.match(/^VC\d+/gm)).toEqual(['VC153'])
  await operator.says(['health', '--explain'], /^CRITICAL.*the metadata is older than the servers/s)
  const [, advice = ''] = /vearchctl (meta restore \S+known-.*?) {2}#/.exec(stdout) ?? []
  // A server that starts raises the sequence, and leaves the newer replicas closed.
  await server?.process.end()
  server?.process.start()
  await operator.says(['why', 'node', '1'], /node 1 is up/)
  // This asks no server for its replicas, so it must not replace the copy that the advice names.
  await operator.does('node', 'logs', 'm1')
  await operator.says(['doctor'], /VC153 /)
  await server?.process.end()
  await operator.says(['why', 'node', '1'], /node 1 is down|not registered/)
  await operator.does(...advice.split(' '))
  server?.process.start()
  await operator.isHealthyAfter('vearchctl meta restore')
  expect(await cluster.ask('POST', '/document/query', {...at, document_ids: ['a'], limit: 1})).toMatchObject({total: 1})
})
