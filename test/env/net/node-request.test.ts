import {once} from 'node:events'
import {type AddressInfo, createServer, type Socket} from 'node:net'
import {expect, onTestFinished, test} from 'vitest'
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
