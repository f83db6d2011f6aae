/** How a router forwards requests to masters that are down, slow or disconnected. */
import {createServer, type Server} from 'node:http'
import type {AddressInfo} from 'node:net'
import {afterEach, describe, expect, onTestFinished, test} from 'vitest'
import type {MasterConfig} from '../../src/config/config.js'
import {nodeRequest} from '../../src/env/net/node-request.js'
import {httpSend} from '../../src/router/http-send.js'
import {MasterProxy, type ProxiedRequest} from '../../src/router/master-proxy.js'
import {startLostHost} from '../harness/lost-host.js'
import {testConfig, testEnv} from '../ps/fixtures.js'

type Behaviour = 'answer' | 'hang' | 'cut' | 'lack etcd' | 'freeze' | 'say cut off'

class TestMaster {
  readonly seen: string[] = []
  behaviour: Behaviour = 'answer'
  readonly #server: Server

  constructor() {
    this.#server = createServer(async (request, response) => {
      if (request.url === '/?probe') {
        if (this.behaviour === 'say cut off') response.end('{"code":0,"data":{"cut_off":true}}')
        else if (this.behaviour !== 'freeze') response.end('{"code":0,"data":{}}')
        return
      }
      let body = ''
      for await (const chunk of request) body += chunk
      this.seen.push(`${request.method} ${request.url} ${request.headers.authorization} ${body}`)
      if (this.behaviour === 'cut') request.socket.destroy()
      if (this.behaviour === 'lack etcd') response.writeHead(404).end('{"code":1,"msg":"cannot reach etcd: no leader"}')
      if (this.behaviour !== 'answer') return
      response.writeHead(422, {'content-type': 'application/json'}).end('{"code":201,"msg":"db_exist"}')
    })
  }

  async start(): Promise<MasterConfig> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve))
    return masterAt((this.#server.address() as AddressInfo).port)
  }

  stop(): void {
    this.#server.close().closeAllConnections()
  }
}

function masterAt(port: number): MasterConfig {
  const [master] = testConfig([], [port]).masters
  if (master === undefined) throw new Error('a configuration has a master')
  return master
}

const masters: TestMaster[] = []
afterEach(() => {
  for (const master of masters.splice(0)) master.stop()
})

async function started(behaviour: Behaviour = 'answer'): Promise<{master: TestMaster; config: MasterConfig}> {
  const master = new TestMaster()
  master.behaviour = behaviour
  masters.push(master)
  return {master, config: await master.start()}
}

/** A proxy that tries the masters in the given order. */
function proxyTo(...configs: MasterConfig[]): MasterProxy {
  const proxy = new MasterProxy(configs, httpSend(nodeRequest(null, 1_000)), {
    ...testEnv,
    random: {...testEnv.random, below: () => 0},
  })
  onTestFinished(() => proxy.stop())
  return proxy
}

function request(method: ProxiedRequest['method'], timeoutMs = 5_000): ProxiedRequest {
  const body = method === 'GET' ? '' : '{"a":1}'
  return {
    method,
    url: '/dbs/x?detail=true',
    authorization: 'Basic abc',
    body: new TextEncoder().encode(body),
    timeoutMs,
  }
}

const unreachable = masterAt(1)

describe('a request for a master', () => {
  test.each(['GET', 'POST', 'PUT', 'DELETE'] as const)('is forwarded unchanged: %s', async (method) => {
    const {master, config} = await started()
    const {status, body} = await proxyTo(config).forward(request(method))
    expect(status).toBe(422)
    expect(new TextDecoder().decode(body)).toBe('{"code":201,"msg":"db_exist"}')
    expect(master.seen).toEqual([`${method} /dbs/x?detail=true Basic abc ${method === 'GET' ? '' : '{"a":1}'}`])
  })

  test.each(['GET', 'POST', 'DELETE'] as const)(
    'is sent to the next master if the first cannot be reached: %s',
    async (method) => {
      const {master, config} = await started()
      expect((await proxyTo(unreachable, config).forward(request(method))).status).toBe(422)
      expect(master.seen).toHaveLength(1)
    },
  )

  test('is sent to another master once the first has not reached etcd', async () => {
    const proxy = proxyTo((await started('lack etcd')).config, (await started()).config)
    expect((await proxy.forward(request('POST'))).status).toBe(404)
    expect((await proxy.forward(request('POST'))).status).toBe(422)
  })

  test.each(['freeze', 'say cut off'] as const)(
    'is not sent to a master that fails the probe: %s',
    async (behaviour) => {
      const [first, second] = [await started(behaviour), await started()]
      expect((await proxyTo(first.config, second.config).forward(request('POST'))).status).toBe(422)
      expect([first.master.seen.length, second.master.seen.length]).toEqual([0, 1])
    },
  )

  test('is sent to the next master after the connect timeout if the first one drops packets', async () => {
    const {master, config} = await started()
    const lost = await startLostHost(`127.0.0.1:${config.api_port}`)
    onTestFinished(() => lost.stop())
    await lost.disappear()
    const call = {
      method: 'GET',
      headers: {},
      body: null,
      timeoutMs: 60_000,
      signal: new AbortController().signal,
    } as const
    await expect(httpSend(nodeRequest(null, 100))(`http://${lost.endpoint}/`, call)).rejects.toThrow('timeout: 100ms')
    expect((await proxyTo(masterAt(lost.port), config).forward(request('POST'))).status).toBe(422)
    expect(master.seen).toHaveLength(1)
  })

  test.each(['hang', 'cut'] as const)(
    'is repeated at the next master if it is a GET and the first one fails with: %s',
    async (behaviour) => {
      const first = await started(behaviour)
      const second = await started()
      expect((await proxyTo(first.config, second.config).forward(request('GET', 500))).status).toBe(422)
      expect(second.master.seen).toHaveLength(1)
    },
  )

  test.each([
    ['POST', 'cut'],
    ['PUT', 'cut'],
    ['DELETE', 'cut'],
    ['POST', 'hang'],
  ] as const)(
    'is not repeated if it is a %s, which the first master has received before it fails with: %s',
    async (method, behaviour) => {
      const first = await started(behaviour)
      const second = await started()
      await expect(proxyTo(first.config, second.config).forward(request(method, 500))).rejects.toMatchObject({
        code: 1,
        outcome: 'unknown',
      })
      expect([first.master.seen.length, second.master.seen.length]).toEqual([1, 0])
    },
  )

  test('goes last to the master that failed most recently', async () => {
    const [first, second] = [await started('hang'), await started()]
    const proxy = proxyTo(first.config, second.config)
    const seen = () => [first.master.seen.length, second.master.seen.length]
    await expect(proxy.forward(request('POST', 500))).rejects.toMatchObject({outcome: 'unknown'})
    await proxy.forward(request('POST'))
    expect(seen()).toEqual([1, 1])

    first.master.behaviour = 'answer'
    second.master.behaviour = 'cut'
    await proxy.forward(request('GET'))
    expect(seen()).toEqual([2, 2])
    await proxy.forward(request('POST'))
    expect(seen()).toEqual([3, 2])
  })

  test('fails with the addresses and errors of all masters if none can be reached', async () => {
    await expect(proxyTo(unreachable, unreachable).forward(request('POST'))).rejects.toMatchObject({
      code: 1,
      outcome: 'rejected',
      message: 'internal_error:no master responded: 127.0.0.1:1: ECONNREFUSED; 127.0.0.1:1: ECONNREFUSED',
    })
  })
})
