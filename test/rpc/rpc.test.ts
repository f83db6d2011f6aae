import {once} from 'node:events'
import {readFile} from 'node:fs/promises'
import {connect, createServer, type Server} from 'node:net'
import {afterEach, describe, expect, it} from 'vitest'
import {nodeId, partitionId} from '../../src/entity/ids.js'
import type {StopSignal} from '../../src/entity/stop-signal.js'
import {nextTurn, systemClock} from '../../src/env/clock.js'
import {silentLog} from '../../src/env/log.js'
import {frameHeaderBytes} from '../../src/env/net/frame.js'
import type {Address, Network} from '../../src/env/net/network.js'
import {systemEnv} from '../../src/env/system-env.js'
import {CodedError} from '../../src/errors/coded-error.js'
import {RpcClient, type RpcClientOptions} from '../../src/rpc/client.js'
import {DirectCalls} from '../../src/rpc/direct-calls.js'
import type {PsHandlers} from '../../src/rpc/ps-api.js'
import {RpcServer, type RpcServerOptions} from '../../src/rpc/server.js'
import type {RpcHandlers} from '../../src/rpc/session.js'
import {allowedMs} from '../harness/repeatable.js'
import {startTcpProxy} from '../harness/tcp-proxy.js'
import {until} from '../harness/until.js'

const env = systemEnv(silentLog)
const host = '127.0.0.1'
const authKey = 'the key of this cluster'
const flush = {partitionId: partitionId(1)}
/** For calls whose timeout is not under test. */
const patient = {timeoutMs: allowedMs(5_000)}
const stored = {id: 'a', docid: 7, fields: {f: 'ü', n: null, big: 2n ** 62n}, vectors: {v: Float32Array.of(1, 2)}}

const cleanups: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
})

async function serve(
  handlers: RpcHandlers,
  more: Partial<RpcServerOptions> = {},
): Promise<Address & {stop(): Promise<void>}> {
  const server = new RpcServer(env, {host, port: 0, authKey, handlers, ...more})
  cleanups.push(() => server.stop())
  return {host, port: await server.start(), stop: () => server.stop()}
}

function clientOf(more: Partial<RpcClientOptions> = {}): RpcClient {
  const client = new RpcClient(env, {authKey, ...more})
  cleanups.push(() => client.stop())
  return client
}

/** A promise, and the function that resolves it. */
function deferred<T = void>(): {promise: Promise<T>; resolve(value: T): void} {
  let resolve: (value: T) => void = () => {}
  const promise = new Promise<T>((keep) => {
    resolve = keep
  })
  return {promise, resolve}
}

/** Rejects when the signal is aborted, never resolves. */
function hang(signal: StopSignal): Promise<never> {
  return new Promise((_resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason))
  })
}

describe('a call', () => {
  it('transfers numbers, big integers, bytes and absent values unchanged', async () => {
    const seen: unknown[] = []
    const server = await serve({
      async deleteByFilter(request: unknown) {
        seen.push(request)
        return {deleted: ['a', 'ü']}
      },
      get: async () => ({documents: [stored], left: 2 ** 52, right: -1.5}),
    })
    const client = clientOf()
    const value = 2n ** 62n
    const condition = {field: 'f', operator: '<', value} as const
    const filter = {
      operator: 'AND',
      conditions: [condition, {...condition, value: 5n}, {...condition, value: 5}],
    } as const
    const request = {partitionId: partitionId(2 ** 32 - 1), filter, limit: 3_000_000_000}
    expect(await client.call(server, 'deleteByFilter', request, patient)).toEqual({deleted: ['a', 'ü']})
    expect(seen).toEqual([request])
    const read = {
      partitionId: partitionId(1),
      ids: ['a'],
      projection: {fields: 'all', vectors: []},
      leader: true,
    } as const
    const answer = await client.call(server, 'get', read, patient)
    expect(answer).toEqual({documents: [stored], left: 2 ** 52, right: -1.5})
  })

  it('rejects with the error of the server and all of its fields', async () => {
    const server = await serve({
      flush: async () => {
        throw new CodedError('PARTITION_NOT_LEADER', 'partition 1', {
          outcome: 'rejected',
          hint: 'ask node 3',
          retryable: true,
          facts: {leader: 3},
        })
      },
      forceMerge: async () => {
        throw new TypeError('a bug')
      },
    })
    const client = clientOf()
    await expect(client.call(server, 'flush', flush, patient)).rejects.toMatchObject({
      errorName: 'PARTITION_NOT_LEADER',
      detail: 'partition 1',
      outcome: 'rejected',
      hint: 'ask node 3',
      retryable: true,
      facts: {leader: 3},
    })
    await expect(client.call(server, 'forceMerge', flush, patient)).rejects.toMatchObject({
      errorName: 'INTERNAL_ERROR',
      detail: 'a bug',
      outcome: 'unknown',
    })
  })

  it('rejects with the reason of an abort that a function of Node has wrapped', async () => {
    const signal = AbortSignal.abort(new CodedError('CANCELED', 'the backup was cancelled'))
    const server = await serve({flush: () => readFile(import.meta.filename, {signal}).then(() => ({}))})
    const call = clientOf().call(server, 'flush', flush, patient)
    await expect(call).rejects.toMatchObject({errorName: 'CANCELED', detail: 'the backup was cancelled'})
  })

  it.each(['stats', 'toString', '__proto__', 'constructor'])('of an unknown method (%s) is refused', async (method) => {
    const server = await serve({flush: async () => ({})})
    const call = clientOf().call(server, method as 'flush', flush, patient)
    await expect(call).rejects.toMatchObject({errorName: 'METHOD_NOT_IMPLEMENT'})
  })

  it('shares a write to the socket with the calls that other events of the same turn make', async () => {
    const server = await serve({flush: async () => ({})})
    let writes = 0
    const dial: Network['dial'] = (address) => {
      const stream = env.network.dial(address)
      const write = stream.write.bind(stream)
      stream.write = (bytes) => {
        if (bytes.length > frameHeaderBytes) writes++
        return write(bytes)
      }
      return stream
    }
    const client = new RpcClient({...env, network: {...env.network, dial}}, {authKey})
    cleanups.push(() => client.stop())
    const call = () => client.call(server, 'flush', flush, patient)
    await call()
    writes = 0
    await Promise.all(Array.from({length: 20}, () => nextTurn(systemClock).then(call)))
    expect(writes).toBe(1)
  })

  it('shares one connection with ten thousand concurrent calls', async () => {
    let connections = 0
    const server = await serve(
      {get: async ({ids}: {ids: string[]}) => ({documents: [{...stored, id: ids[0] ?? ''}]})},
      {inFlightPerConnectionMax: 10_000},
    )
    const proxy = createServer((near) => {
      connections += 1
      near.pipe(connect(server)).pipe(near)
    }).listen(0, host)
    await once(proxy, 'listening')
    cleanups.push(async () => proxy.close())
    const client = clientOf({inFlightMax: 10_000})
    const calls = Array.from({length: 10_000}, async (_, at) => {
      const request = {
        partitionId: partitionId(1),
        ids: [`${at}`],
        projection: {fields: [], vectors: []},
        leader: false,
      }
      const {documents} = await client.call(portOf(proxy), 'get', request, {timeoutMs: allowedMs(30_000)})
      expect(documents).toEqual([{...stored, id: `${at}`}])
    })
    await Promise.all(calls)
    expect(connections).toBe(1)
  })

  it('may be tens of megabytes long, and is refused before sending if it exceeds the largest frame', async () => {
    const server = await serve({
      upsert: async ({documents}: {documents: Uint8Array}) => ({results: [{id: `${documents.length}`, code: 0}]}),
    })
    const client = clientOf()
    const upsert = (bytes: number) =>
      client.call(
        server,
        'upsert',
        {partitionId: partitionId(1), documents: Buffer.alloc(bytes)},
        {timeoutMs: allowedMs(30_000)},
      )
    expect(await upsert(40_000_000)).toEqual({results: [{id: '40000000', code: 0}]})
    await expect(upsert(64 * 1024 * 1024)).rejects.toMatchObject({errorName: 'RPC_PARAM_ERROR', outcome: 'rejected'})
    expect(await upsert(1)).toEqual({results: [{id: '1', code: 0}]})
  })

  it('fails with an unknown outcome if the answer exceeds the largest frame, because the handler has already run', async () => {
    const server = await serve({checkpointBytes: async () => ({bytes: Buffer.alloc(64 * 1024 * 1024)})})
    const request = {partitionId: partitionId(1), index: 1, path: '', offset: 0, length: 1}
    const call = clientOf().call(server, 'checkpointBytes', request, {timeoutMs: allowedMs(30_000)})
    await expect(call).rejects.toMatchObject({errorName: 'RPC_PARAM_ERROR', outcome: 'unknown'})
  })
})

describe('the timeout of a call', () => {
  it('ends the call on both sides, and the outcome is unknown', async () => {
    const aborted = deferred<unknown>()
    let isConnected = false
    const server = await serve({
      flush: async (_request: unknown, {signal}) => {
        if (isConnected) await hang(signal).catch((reason) => aborted.resolve(reason))
        return {}
      },
    })
    const client = clientOf()
    await client.call(server, 'flush', flush, {timeoutMs: 60_000})
    isConnected = true
    await expect(client.call(server, 'flush', flush, {timeoutMs: 50})).rejects.toMatchObject({
      errorName: 'TIMEOUT',
      outcome: 'unknown',
    })
    expect(await aborted.promise).toBeInstanceOf(CodedError)
  })

  it('ends a call that waits for a connection, and the outcome is "rejected" because nothing was sent', async () => {
    const unresponsive = createServer(() => {}).listen(0, host)
    await once(unresponsive, 'listening')
    cleanups.push(async () => unresponsive.close())
    const client = clientOf()
    await expect(client.call(portOf(unresponsive), 'flush', flush, {timeoutMs: 50})).rejects.toMatchObject({
      errorName: 'TIMEOUT',
      outcome: 'rejected',
    })
  })

  it('can be cut short by an abort signal, which also aborts the handler', async () => {
    const aborted = deferred()
    const started = deferred()
    const server = await serve({
      flush: (_request: unknown, {signal}) => {
        started.resolve()
        return hang(signal).catch(() => aborted.resolve())
      },
    })
    const client = clientOf()
    const controller = new AbortController()
    const call = client.call(server, 'flush', flush, {timeoutMs: 60_000, signal: controller.signal})
    await started.promise
    controller.abort()
    await expect(call).rejects.toMatchObject({errorName: 'CANCELED', outcome: 'unknown'})
    await aborted.promise
    const late = client.call(server, 'flush', flush, {timeoutMs: 60_000, signal: controller.signal})
    await expect(late).rejects.toMatchObject({errorName: 'CANCELED', outcome: 'rejected'})
  })
})

describe('the limit of concurrent calls', () => {
  it('of the client refuses one more call before sending it', async () => {
    const release = deferred()
    const server = await serve({flush: () => release.promise.then(() => ({}))})
    const client = clientOf({inFlightMax: 2})
    const held = [1, 2].map(() => client.call(server, 'flush', flush, patient))
    const refused = client.call(server, 'flush', flush, patient)
    await expect(refused).rejects.toMatchObject({
      errorName: 'CALL_RPCCLIENT_FAILED',
      outcome: 'rejected',
      retryable: true,
    })
    release.resolve()
    await Promise.all(held)
    await client.call(server, 'flush', flush, patient)
  })

  it.each([{inFlightMax: 2}, {inFlightPerConnectionMax: 2}])(
    'of the server refuses one more call: %o',
    async (bounds) => {
      const release = deferred()
      const server = await serve({flush: () => release.promise.then(() => ({}))}, bounds)
      const client = clientOf()
      const calls = [1, 2, 3].map(() => client.call(server, 'flush', flush, patient))
      await expect(calls[2]).rejects.toMatchObject({
        errorName: 'SERVICE_UNAVAILABLE',
        outcome: 'rejected',
        retryable: true,
      })
      release.resolve()
      await Promise.all(calls.slice(0, 2))
    },
  )
})

describe('a connection', () => {
  it('that breaks during a call leaves the outcome unknown, and the next call opens a new connection', async () => {
    const started = deferred()
    let calls = 0
    const server = await serve({
      flush: async (_request: unknown, {signal}) => {
        started.resolve()
        if (calls++ === 0) await hang(signal)
        return {}
      },
    })
    const proxy = await startTcpProxy(`${host}:${server.port}`)
    cleanups.push(() => proxy.stop())
    const through = {host, port: Number(proxy.endpoint.split(':')[1])}
    const client = clientOf()
    const call = client.call(through, 'flush', flush, {timeoutMs: 60_000})
    await started.promise
    proxy.cut()
    await expect(call).rejects.toMatchObject({errorName: 'CALL_RPCCLIENT_FAILED', outcome: 'unknown', retryable: true})
    await expect(client.call(through, 'flush', flush, {timeoutMs: 60_000})).rejects.toMatchObject({outcome: 'rejected'})
    proxy.resume()
    await until('a call gets through again', () => succeeds(client.call(through, 'flush', flush, {timeoutMs: 1_000})))
  })

  it('that stops answering is closed long before the timeout of the call', async () => {
    const clock = new FastClock(50)
    const started = deferred()
    const server = await serve({
      flush: (_request: unknown, {signal}) => {
        started.resolve()
        return hang(signal)
      },
    })
    const proxy = await startTcpProxy(`${host}:${server.port}`)
    cleanups.push(() => proxy.stop())
    const client = new RpcClient({...env, clock}, {authKey})
    cleanups.push(() => client.stop())
    const through = {host, port: Number(proxy.endpoint.split(':')[1])}
    const call = client.call(through, 'flush', flush, {timeoutMs: 10_000_000})
    await started.promise
    proxy.hold()
    await expect(call).rejects.toMatchObject({
      errorName: 'CALL_RPCCLIENT_FAILED',
      outcome: 'unknown',
      message: expect.stringContaining('has sent nothing'),
    })
  })

  it('is opened again after the server has restarted on the same port', async () => {
    const handlers = {flush: async () => ({})}
    const first = await serve(handlers)
    const client = clientOf()
    await client.call(first, 'flush', flush, patient)
    await first.stop()
    await expect(client.call(first, 'flush', flush, patient)).rejects.toMatchObject({outcome: 'rejected'})
    await serve(handlers, {port: first.port})
    await until('a call gets through again', () => succeeds(client.call(first, 'flush', flush, {timeoutMs: 1_000})))
  })

  it('is opened at once for a ping, even if the attempts before it have failed', async () => {
    const handlers = {flush: async () => ({}), ping: async () => ({})} as unknown as RpcHandlers
    const first = await serve(handlers)
    await first.stop()
    const client = clientOf()
    for (let attempt = 0; attempt < 8; attempt++) {
      expect(await succeeds(client.call(first, 'ping', {}, patient))).toBe(false)
    }
    await serve(handlers, {port: first.port})
    await expect(client.call(first, 'ping', {}, patient)).resolves.toEqual({})
    await expect(client.call(first, 'flush', flush, patient)).resolves.toEqual({})
  })

  it('that could not be opened gives its reason to a ping that is shorter than the next attempt', async () => {
    const server = await serve({ping: async () => ({})} as unknown as RpcHandlers)
    const proxy = await startTcpProxy(`${host}:${server.port}`)
    cleanups.push(() => proxy.stop())
    proxy.holdAll()
    const through = {host, port: Number(proxy.endpoint.split(':')[1])}
    const client = clientOf({connectTimeoutMs: 200})
    const ping = (timeoutMs: number) => client.call(through, 'ping', {}, {timeoutMs})
    await expect(ping(10)).rejects.toMatchObject({errorName: 'TIMEOUT'})
    await expect(ping(60_000)).rejects.toThrow('no connection within 200 ms')
    await expect(ping(10)).rejects.toThrow('no connection within 200 ms')
  })

  it('to a client that does not read does not block other clients', async () => {
    const server = await serve({checkpointBytes: async () => ({bytes: Buffer.alloc(8_000_000)})})
    const proxy = await startTcpProxy(`${host}:${server.port}`)
    cleanups.push(() => proxy.stop())
    const request = {partitionId: partitionId(1), index: 1, path: '', offset: 0, length: 1}
    const slow = clientOf()
    const through = {host, port: Number(proxy.endpoint.split(':')[1])}
    await slow.call(through, 'checkpointBytes', request, {timeoutMs: allowedMs(10_000)})
    proxy.hold()
    const unread = Array.from({length: 40}, () => slow.call(through, 'checkpointBytes', request, {timeoutMs: 300}))
    await Promise.allSettled(unread)
    const {bytes} = await clientOf().call(server, 'checkpointBytes', request, {timeoutMs: 10_000})
    expect(bytes.length).toBe(8_000_000)
  })
})

describe.each([
  ['introduces itself', true],
  ['is of an earlier version', false],
])('a server that %s', (_what, isIntroduced) => {
  const serveAs = async (cluster: string, id: number, port = 0) => {
    const flushed: unknown[] = []
    const handlers = {ping: async () => ({nodeId: id, cluster}), flush: async () => ({count: flushed.push(1)})}
    const introduced = isIntroduced ? {introduction: {cluster, node: nodeId(id)}} : {}
    return {flushed, handlers, ...(await serve(handlers, {port, ...introduced}))}
  }
  const placeOf = ({port}: Address, id: number) => ({host, port, node: nodeId(id)})

  it.each([
    ['another node', 'shop', 3],
    ['the same node of another cluster', 'test', 2],
  ])('gets no call for %s, which is reached when it has the address again', async (_other, cluster, id) => {
    const stranger = await serveAs(cluster, id)
    const client = clientOf({cluster: 'shop'})
    await expect(client.call(placeOf(stranger, 2), 'flush', flush, patient)).rejects.toMatchObject({
      errorName: 'CALL_RPCCLIENT_FAILED',
      outcome: 'rejected',
      retryable: true,
      detail: `${host}:${stranger.port}: node ${id} of cluster ${cluster} answers instead`,
    })
    expect(stranger.flushed).toEqual([])
    await stranger.stop()
    const meant = await serveAs('shop', 2, stranger.port)
    await until('the call has arrived', async () => {
      await client.call(placeOf(meant, 2), 'flush', flush, patient).catch(() => {})
      return meant.flushed.length === 1
    })
  })

  it('gets no call for another node from a client that is connected to it, or in its process', async () => {
    const three = await serveAs('shop', 3)
    const client = clientOf({cluster: 'shop'})
    const direct = new DirectCalls(env, client)
    direct.servers.push({...placeOf(three, 3), handlers: three.handlers as unknown as PsHandlers})
    for (const caller of [client, direct]) {
      await caller.call(placeOf(three, 3), 'flush', flush, patient)
      await expect(caller.call(placeOf(three, 2), 'flush', flush, patient)).rejects.toThrow('node 3 of cluster shop')
    }
    expect(three.flushed).toHaveLength(2)
  })

  it('is checked for its cluster if the address names no node', async () => {
    const {port, flushed} = await serveAs('shop', 3)
    await clientOf({cluster: 'shop'}).call({host, port}, 'flush', flush, patient)
    await expect(clientOf({cluster: 'test'}).call({host, port}, 'flush', flush, patient)).rejects.toThrow('instead')
    expect(flushed).toHaveLength(1)
  })
})

describe('an unauthenticated peer', () => {
  it('with another key is refused by the server and by the client', async () => {
    const server = await serve({flush: async () => ({})})
    await expect(clientOf({authKey: 'wrong'}).call(server, 'flush', flush, patient)).rejects.toMatchObject({
      errorName: 'AUTHENTICATION_FAILED',
      outcome: 'rejected',
      hint: expect.stringContaining('signkey'),
    })
    await expect(clientOf({authKey: ''}).call(server, 'flush', flush, patient)).rejects.toMatchObject({
      errorName: 'AUTHENTICATION_FAILED',
    })
  })

  it('may have either of two keys while the key of the cluster changes', async () => {
    const server = await serve({flush: async () => ({})}, {secondAuthKey: 'the next key'})
    const callWith = (key: string) => clientOf({authKey: key}).call(server, 'flush', flush, patient)
    await Promise.all([authKey, 'the next key'].map(callWith))
    await expect(callWith('another')).rejects.toMatchObject({errorName: 'AUTHENTICATION_FAILED'})
    const open = await serve({flush: async () => ({})}, {secondAuthKey: ''})
    const call = clientOf({authKey: ''}).call(open, 'flush', flush, patient)
    await expect(call).rejects.toMatchObject({errorName: 'AUTHENTICATION_FAILED'})
  })

  it('that poses as a server is detected before the client sends a request', async () => {
    const received: Buffer[] = []
    const impostor = createServer((socket) => {
      socket.on('data', (chunk: Buffer) => received.push(chunk))
      socket.on('error', () => {})
      const greeting = Buffer.concat([Buffer.from('VRPC'), Buffer.from([1]), Buffer.alloc(16)])
      socket.write(frame(1, greeting))
      socket.write(frame(1, Buffer.alloc(32)))
    }).listen(0, host)
    await once(impostor, 'listening')
    cleanups.push(async () => impostor.close())
    const call = clientOf().call(portOf(impostor), 'flush', flush, patient)
    await expect(call).rejects.toMatchObject({errorName: 'AUTHENTICATION_FAILED', outcome: 'rejected'})
    expect(Buffer.concat(received).includes('flush')).toBe(false)
  })

  it.each([
    {what: 'HTTP', bytes: Buffer.from('GET / HTTP/1.1\r\nHost: x\r\n\r\n')},
    {what: 'an empty frame', bytes: Buffer.alloc(4)},
    {what: 'a frame of four gigabytes', bytes: Buffer.from([255, 255, 255, 255, 0, 0])},
    {what: 'a request without a handshake', bytes: frame(2, Buffer.from([0x93, 0xa5]))},
    {what: 'a wrong proof', bytes: frame(1, Buffer.alloc(48))},
    {what: 'a short proof', bytes: frame(1, Buffer.alloc(3))},
    {what: 'a handshake that is too long', bytes: frame(1, Buffer.alloc(5_000))},
  ])('that sends $what is disconnected, and other clients are still served', async ({bytes}) => {
    const server = await serve({flush: async () => ({})})
    const socket = connect(server)
    socket.on('error', () => {})
    const closed = once(socket, 'close')
    socket.resume()
    socket.write(bytes)
    await closed
    await clientOf().call(server, 'flush', flush, patient)
  })

  it('that sends half a frame and disconnects does not affect other clients', async () => {
    const server = await serve({flush: async () => ({})})
    for (let length = 1; length < 12; length++) {
      const socket = connect(server)
      await once(socket, 'connect')
      socket.end(frame(1, Buffer.alloc(48)).subarray(0, length))
      socket.resume()
      await once(socket, 'close')
    }
    await clientOf().call(server, 'flush', flush, patient)
  })
})

describe('TLS', () => {
  const psk = Buffer.from('a secret of the transport')
  const ciphers = 'PSK'
  const tls = {ciphers, pskCallback: () => ({psk, identity: 'node'}), checkServerIdentity: () => undefined}

  it('connects a server and a client that both use it, and refuses a client without TLS or with a wrong key', async () => {
    const server = await serve({flush: async () => ({})}, {tls: {ciphers, pskCallback: () => psk}})
    expect(await clientOf({tls}).call(server, 'flush', flush, patient)).toEqual({})
    await expect(clientOf().call(server, 'flush', flush, patient)).rejects.toMatchObject({
      outcome: 'rejected',
    })
    await expect(clientOf({tls, authKey: 'wrong'}).call(server, 'flush', flush, patient)).rejects.toMatchObject({
      errorName: 'AUTHENTICATION_FAILED',
    })
  })
})

describe('the server', () => {
  it('names the port that is in use', async () => {
    const first = await serve({})
    const second = new RpcServer(env, {host, port: first.port, authKey, handlers: {}})
    await expect(second.start()).rejects.toMatchObject({
      errorName: 'PORT_TAKEN',
      detail: `${host}:${first.port} is in use`,
    })
    await second.stop()
  })

  it('finishes running calls when it stops, and refuses new ones', async () => {
    const release = deferred()
    const started = deferred()
    const server = await serve({
      flush: async () => {
        started.resolve()
        await release.promise
        return {}
      },
    })
    const client = clientOf()
    const running = client.call(server, 'flush', flush, {timeoutMs: allowedMs(10_000)})
    await started.promise
    const stopped = server.stop()
    await expect(client.call(server, 'flush', flush, {timeoutMs: allowedMs(10_000)})).rejects.toMatchObject({
      errorName: 'SERVICE_UNAVAILABLE',
      outcome: 'rejected',
    })
    release.resolve()
    expect(await running).toEqual({})
    await stopped
    await server.stop()
  })
})

function frame(kind: number, payload: Buffer): Buffer {
  const header = Buffer.alloc(9)
  header.writeUInt32LE(5 + payload.length, 0)
  header[8] = kind
  return Buffer.concat([header, payload])
}

function portOf(server: Server): Address {
  const address = server.address()
  if (address === null || typeof address === 'string') throw new Error('the server does not listen')
  return {host, port: address.port}
}

function succeeds(call: Promise<unknown>): Promise<boolean> {
  return call.then(
    () => true,
    () => false,
  )
}

/** The system clock, but faster, so that waits of seconds end within milliseconds. */
class FastClock {
  readonly wallMs = systemClock.wallMs
  constructor(private readonly factor: number) {}

  nowMs(): number {
    return systemClock.nowMs() * this.factor
  }

  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    return systemClock.sleep(ms / this.factor, signal)
  }

  after(ms: number, callback: () => void): ReturnType<typeof systemClock.after> {
    return systemClock.after(ms / this.factor, callback)
  }

  readonly soon = systemClock.soon
}
