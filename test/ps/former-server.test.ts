/** A server that starts without data says so if another one had replicas in the same directory. */
import {afterAll, beforeAll, expect, test} from 'vitest'
import {nodeId, partitionId} from '../../src/entity/ids.js'
import {stringifyJson} from '../../src/entity/json.js'
import {Keys} from '../../src/meta/keys.js'
import {MetaRepository} from '../../src/meta/repository.js'
import {formerServerWarning} from '../../src/ps/server/former-server.js'
import {startEmbedded, type TestStore} from '../harness/embedded-store.js'

let metadata: TestStore
let repository: MetaRepository

beforeAll(async () => {
  metadata = await startEmbedded()
  repository = new MetaRepository(metadata.store, new Keys('c'))
  const {keys} = repository
  const put = (key: string, value: unknown) =>
    metadata.store.transact({then: [{type: 'put', key, value: stringifyJson(value)}]})
  const place = {ip: '10.0.0.1', data: ['/data', '/data2'], sinceMs: 1}
  await put(keys.startedServer(nodeId(3)), {...place, rpc_port: 8081})
  await put(keys.startedServer(nodeId(4)), {...place, rpc_port: 8082})
  await put(keys.partition(partitionId(1)), {id: 1, replicas: [1, 3]})
})
afterAll(() => metadata?.stop())

const warning = async (change: {rpc_port?: number; directory?: string; ip?: string; name?: number} = {}) => {
  const {name = 5, ...place} = change
  const own = {ip: '10.0.0.1', rpc_port: 8081, directory: '/data', ...place, name: nodeId(name)}
  const found = await formerServerWarning(own, repository, new AbortController().signal)
  return found === null ? null : String(found)
}

test('at the address and in the directory of a server with replicas, it says what to do', async () => {
  const text = await warning()
  expect(text).toMatch(/^node 5 has no data in \/data, where node 3 had its replicas: if the disk is not m/)
  expect(text).toMatch(/vearchctl node replace 3 --to 5$/)
})

test.each<[string, Parameters<typeof warning>[0]]>([
  ['in another directory', {directory: '/data.new'}],
  ['on another machine', {ip: '10.0.0.2'}],
  ['in the place of a server without replicas', {rpc_port: 8082}],
  ['in its own place', {name: 3}],
])('%s, it says nothing', async (_, change) => {
  expect(await warning(change)).toBeNull()
})
