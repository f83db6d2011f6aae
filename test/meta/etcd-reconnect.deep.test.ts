import {once} from 'node:events'
import {type AddressInfo, createServer, type Socket} from 'node:net'
import {expect, onTestFinished, test} from 'vitest'
import {EtcdStore} from '../../src/meta/etcd-store.js'
import {testEnv} from '../ps/fixtures.js'

test('another connection to etcd is tried when the first does not come about', async () => {
  // To gRPC, a server that never answers looks like a host that drops packets.
  const sockets: Socket[] = []
  const server = createServer((socket) => sockets.push(socket.on('error', () => {}))).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const store = new EtcdStore({endpoints: [`127.0.0.1:${(server.address() as AddressInfo).port}`]}, testEnv)
  onTestFinished(async () => {
    await store.close()
    for (const socket of sockets) socket.destroy()
    server.close()
  })
  await expect(store.get('/a', {timeoutMs: 12_000})).rejects.toMatchObject({errorName: 'META_UNREACHABLE'})
  expect(sockets.length).toBeGreaterThan(1)
  expect(sockets.length).toBeLessThan(5)
})
