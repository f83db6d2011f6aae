/** What a router does with a request before it passes it on to a master. */
import {once} from 'node:events'
import {createConnection} from 'node:net'
import {afterAll, beforeAll, expect, onTestFinished, vi} from 'vitest'
import {CodedError} from '../../src/errors/coded-error.js'
import {bodyMemory} from '../../src/http/body-memory.js'
import {startEtcd, type TestEtcd} from '../harness/etcd.js'
import {test} from '../harness/with-etcd.js'
import {basic, signkey} from '../master/cluster-harness.js'
import {RouterCluster} from './cluster.js'

let etcd: TestEtcd
let cluster: RouterCluster
beforeAll(async () => {
  etcd = await startEtcd()
  cluster = await RouterCluster.start(etcd, 0)
})
afterAll(async () => {
  await cluster.stop()
  await etcd.stop()
})

test.each([
  ['without an account', 'POST /dbs/x', '', / 200 .*"code":3,.*auth header is empty/s],
  ['with a wrong password', 'PUT /users', basic('root', 'guess'), / 200 .*"code":3,.*password is invalid/s],
  ['for an unknown path', 'POST /nothing', '', / 404 /],
  ['with an unknown method', 'PATCH /dbs/x', '', / 404 /],
  ['beyond the limit of masters', 'POST /dbs/x', basic('root', signkey), / 413 /],
])('a request %s is answered before its body, and reserves nothing', async (_, line, authorization, answer) => {
  const socket = createConnection(Number(new URL(cluster.front.url).port), '127.0.0.1')
  socket.write(`${line} HTTP/1.1\r\nHost: x\r\nAuthorization: ${authorization}\r\nContent-Length: ${2 ** 28}\r\n\r\n{`)
  expect(String(await once(socket, 'data'))).toMatch(answer)
  expect(bodyMemory.reserved).toBe(0)
  socket.destroy()
})

test('a master has the timeout of the request and five seconds more, and a change that it leaves unanswered is in doubt', async () => {
  const silent = new CodedError('INTERNAL_ERROR', 'no master responded', {outcome: 'unknown'})
  const forward = vi.spyOn(cluster.front.router.proxy, 'forward').mockRejectedValue(silent)
  onTestFinished(() => forward.mockRestore())
  expect(await cluster.front.call('POST', '/dbs/x?timeout=1000')).toMatchObject({status: 500, outcome: 'unknown'})
  expect(await cluster.front.call('GET', '/dbs/x')).not.toHaveProperty('outcome')
  await cluster.front.call('GET', '/dbs/x?timeout=soon')
  expect(forward.mock.calls.map(([{timeoutMs}]) => timeoutMs)).toEqual([6_000, 15_000, 15_000])
})

test('a route that masters serve to anyone needs no account', async () => {
  const {code} = await cluster.front.call('GET', '/config/slow_search_isolation', undefined, {authorization: ''})
  expect(code).toBe(0)
})

test('a password counts as soon as it is set', async () => {
  const {front} = cluster
  const as = async (password: string) =>
    (await front.call('GET', '/dbs', undefined, {authorization: basic('ann', password)})).code
  await front.call('POST', '/users', {name: 'ann', password: 'first', role_name: 'defaultClusterAdmin'})
  expect(await as('first')).toBe(0)
  await front.call('PUT', '/users', {name: 'ann', password: 'second'})
  expect([await as('second'), await as('first')]).toEqual([0, 3])
})
