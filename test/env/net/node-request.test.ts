import {once} from 'node:events'
import {createServer as createHttpServer} from 'node:http'
import {type AddressInfo, createServer, type Socket} from 'node:net'
import {expect, onTestFinished, test, vi} from 'vitest'
import {request} from '../../../src/env/net/node-request.js'

test('a request that is still connecting ends with its signal', async () => {
  // The server never answers, so the TLS handshake does not end.
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const stop = new AbortController()
  const asked = request(`https://127.0.0.1:${(server.address() as AddressInfo).port}/`, {signal: stop.signal})
  const [socket] = (await once(server, 'connection')) as [Socket]
  onTestFinished(() => {
    socket.destroy()
    server.close()
  })
  stop.abort(new Error('given up'))
  await expect(Promise.race([asked, new Promise(setImmediate)])).rejects.toThrow('given up')
})

test('many requests may share a signal without a warning of a leak', async () => {
  const warned = vi.spyOn(process, 'emitWarning')
  onTestFinished(() => warned.mockRestore())
  const server = createHttpServer((_, response) => response.end('ok')).listen(0, '127.0.0.1')
  onTestFinished(() => server.close().closeAllConnections())
  await once(server, 'listening')
  const {signal} = new AbortController()
  const ask = async () =>
    (await request(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`, {signal})).body.text()
  expect(await Promise.all(Array.from({length: 20}, ask))).toEqual(Array(20).fill('ok'))
  expect(warned).not.toHaveBeenCalled()
})
