import {once} from 'node:events'
import {connect, type Server} from 'node:net'
import {afterEach, describe, expect, it} from 'vitest'
import {type NodeId, nodeId, partitionId} from '../../../src/entity/ids.js'
import {silentLog} from '../../../src/env/log.js'
import {dial} from '../../../src/env/net/dial.js'
import {FrameKind} from '../../../src/env/net/frame.js'
import {encodeIntroduction} from '../../../src/env/net/introduction.js'
import {Listener} from '../../../src/env/net/listener.js'
import type {Address} from '../../../src/env/net/network.js'
import {systemEnv} from '../../../src/env/system-env.js'
import type {RaftMessage} from '../../../src/raft/message.js'
import {type RaftChannel, RaftTransport, type TransportOptions} from '../../../src/raftstore/transport/transport.js'
import {decodePacket, encodePacket, type GroupMessage} from '../../../src/raftstore/transport/wire-message.js'
import {startTcpProxy} from '../../harness/tcp-proxy.js'
import {until} from '../../harness/until.js'

const env = systemEnv(silentLog)
const host = '127.0.0.1'
const anyPort = {heartbeat: {host, port: 0}, replicate: {host, port: 0}}

type Addresses = Readonly<Record<RaftChannel, Address>>

/** A transport on its own ports, and the messages that it received. */
class Host {
  readonly received: GroupMessage[] = []
  readonly unreachable: NodeId[] = []
  readonly transport: RaftTransport
  addresses: Addresses = anyPort

  constructor(
    readonly id: number,
    private readonly known: Map<number, Addresses>,
    more: Partial<TransportOptions> = {},
  ) {
    const options = {
      cluster: 'test',
      node: nodeId(id),
      authKey: 'the key',
      listen: anyPort,
      resolve: (node: NodeId) => known.get(node) ?? null,
      ...more,
    }
    this.transport = new RaftTransport(env, options, {
      received: (message) => this.received.push(message),
      unreachable: (node) => this.unreachable.push(node),
    })
  }

  async start(): Promise<this> {
    const ports = await this.transport.start()
    this.addresses = {heartbeat: {host, port: ports.heartbeat}, replicate: {host, port: ports.replicate}}
    this.known.set(this.id, this.addresses)
    hosts.push(this)
    return this
  }

  send(to: number, message: object, group = 1): void {
    const addressed = {from: nodeId(this.id), to: nodeId(to), term: 1}
    this.transport.send({group: partitionId(group), message: {...addressed, ...message} as RaftMessage})
  }

  sendHeartbeat(to: number, round: number): void {
    this.send(to, {type: 'heartbeat', commit: 0, round})
  }

  get rounds(): number[] {
    return this.received.flatMap(({message}) => (message.type === 'heartbeat' ? [message.round] : []))
  }
}

const hosts: Host[] = []
const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const {transport} of hosts.splice(0)) transport.stop()
  for (const cleanup of cleanups.splice(0)) await cleanup()
})

async function pair(more: Partial<TransportOptions> = {}): Promise<readonly [Host, Host]> {
  const known = new Map<number, Addresses>()
  return [await new Host(1, known).start(), await new Host(2, known, more).start()]
}

function command(bytes: number): object {
  const entries = [{kind: 'command', index: 1, term: 1, payload: new Uint8Array(bytes)}]
  return {type: 'append', previousIndex: 0, previousTerm: 0, commit: 0, entries}
}

describe('messages between two hosts', () => {
  it('arrive although the groups together send more in one turn than a frame may have', async () => {
    const [one, two] = await pair()
    for (let group = 1; group <= 5; group++) one.send(2, command(14 * 1024 * 1024), group)
    await until('all messages have arrived', async () => two.received.length === 5)
    expect(two.received.map(({group}) => group)).toEqual([1, 2, 3, 4, 5])
  })

  it('arrive in order on each connection, whatever their group', async () => {
    const [one, two] = await pair()
    for (let round = 0; round < 1_000; round++) {
      one.send(2, {type: 'heartbeat', commit: 0, round}, 1 + (round % 7))
      if (round % 100 === 0) one.send(2, command(1_000), 3)
    }
    await until('all messages have arrived', async () => two.received.length === 1_010)
    expect(two.rounds).toEqual(Array.from({length: 1_000}, (_, round) => round))
    two.sendHeartbeat(1, 5)
    await until('the answer has arrived', async () => one.rounds.length === 1)
    expect([one.unreachable, two.unreachable]).toEqual([[], []])
  })

  it('of a thousand groups in one turn of the event loop are sent as one packet', async () => {
    const known = new Map<number, Addresses>()
    const one = await new Host(1, known).start()
    const packets: number[] = []
    const listener = new Listener(env, {address: {host, port: 0}, authKey: 'the key', protocol: 'raft'}, () => ({
      frame: ({kind, payload}) => {
        if (kind === FrameKind.packet) packets.push(decodePacket(payload).length)
      },
      closed: () => {},
    }))
    const address = {host, port: await listener.start()}
    cleanups.push(() => listener.close())
    known.set(2, {heartbeat: address, replicate: address})
    for (let turn = 0; turn < 3; turn++) {
      for (let group = 1; group <= 1_000; group++) one.send(2, {type: 'heartbeat', commit: 9, round: 1}, group)
      await until('all messages have arrived', async () => packets.length === turn + 1)
    }
    expect(packets).toEqual([1_000, 1_000, 1_000])
  })

  it('on the heartbeat connection arrive while the replication connection stands still', async () => {
    const known = new Map<number, Addresses>()
    const [one, two] = [await new Host(1, known).start(), await new Host(2, known).start()]
    const frozen = await frozenServer()
    known.set(2, {...two.addresses, replicate: frozen})
    for (let round = 0; round < 50; round++) {
      one.send(2, command(1024 * 1024))
      one.sendHeartbeat(2, round)
      await new Promise((resolve) => setImmediate(resolve))
    }
    await until('every heartbeat has arrived', async () => two.rounds.length === 50)
  })

  it('travel one way if only the replication connection breaks, even though it opens again', async () => {
    const known = new Map<number, Addresses>()
    const [one, two] = [await new Host(1, known).start(), await new Host(2, known).start()]
    const proxy = await startTcpProxy(`${host}:${two.addresses.replicate.port}`)
    cleanups.push(() => proxy.stop())
    known.set(2, {...two.addresses, replicate: {host, port: Number(proxy.endpoint.split(':')[1])}})
    const arrives = (count = two.received.length) =>
      until('entries arrive', () => {
        one.send(2, command(10))
        return two.received.length > count
      })
    one.sendHeartbeat(2, 0)
    two.send(1, command(10))
    await until('both have a message', () => one.received.length === 1 && two.received.length === 1)
    await arrives()
    expect(one.transport.replicatesOneWay(nodeId(2))).toBe(false)
    proxy.cut()
    await until('the loss is reported', () => one.unreachable.length > 0)
    proxy.resume()
    await arrives()
    expect(one.transport.replicatesOneWay(nodeId(2))).toBe(true)
  })

  it('to an unreachable node are lost and reported, and arrive again when the node is back at another address', async () => {
    const known = new Map<number, Addresses>()
    const one = await new Host(1, known).start()
    one.sendHeartbeat(2, 0)
    await until('the missing address is reported', async () => one.unreachable.length > 0)
    known.set(2, {heartbeat: {host, port: 1}, replicate: {host, port: 1}})
    const reported = one.unreachable.length
    await until('the refused connection is reported', async () => {
      one.sendHeartbeat(2, 1)
      return one.unreachable.length > reported + 1
    })
    const two = await new Host(2, known).start()
    await until('the node is found', async () => {
      one.sendHeartbeat(2, 2)
      return two.rounds.includes(2)
    })
    expect(two.rounds).not.toContain(0)
  })

  it('to an unreachable node do not accumulate', async () => {
    const known = new Map<number, Addresses>()
    const one = await new Host(1, known).start()
    known.set(2, {heartbeat: await frozenServer(), replicate: await frozenServer()})
    for (let sent = 0; sent < 60_000; sent++) one.sendHeartbeat(2, sent)
    expect(one.unreachable).toEqual([])
    await until('the loss is reported', async () => one.unreachable.length > 0)
    expect(one.unreachable).toEqual([nodeId(2)])
  })

  it.each([
    ['another key', {authKey: 'another'}],
    ['another cluster', {cluster: 'prod'}],
  ])('are refused from a node with %s', async (_what, more) => {
    const [one, two] = await pair(more)
    await until('the refusal is reported', async () => {
      two.sendHeartbeat(1, 1)
      return two.unreachable.length > 1
    })
    expect(one.received).toEqual([])
  })

  it('are ignored from a sender with another node’s id', async () => {
    const [one, two] = await pair()
    const message = {type: 'heartbeat', term: 1, commit: 0, round: 7, from: nodeId(1), to: nodeId(2)} as const
    one.transport.send({group: partitionId(1), message: {...message, from: nodeId(9)}})
    one.sendHeartbeat(2, 8)
    await until('the valid message has arrived', async () => two.rounds.length > 0)
    expect(two.rounds).toEqual([8])
  })

  it('cannot be received if the port is in use', async () => {
    const [one] = await pair()
    const third = new RaftTransport(
      env,
      {cluster: 'test', node: nodeId(3), authKey: 'the key', listen: one.addresses, resolve: () => null},
      {received: () => {}, unreachable: () => {}},
    )
    await expect(third.start()).rejects.toMatchObject({errorName: 'PORT_TAKEN'})
    third.stop()
  })
})

describe('a node whose address another one has taken', () => {
  it.each([
    ['another node', 3, {}],
    ['the same node of another cluster', 2, {cluster: 'prod'}],
  ])('is dialled again until it is found, if that is %s', async (_what, id, more) => {
    const known = new Map<number, Addresses>()
    const one = await new Host(1, known).start()
    const stranger = await new Host(id, new Map(), more).start()
    known.set(2, stranger.addresses)
    await until('both ports are reported', async () => {
      one.sendHeartbeat(2, 1)
      one.send(2, command(1))
      return one.unreachable.length > 2
    })
    const two = await new Host(2, known).start()
    await until('both ports are found', async () => {
      one.sendHeartbeat(2, 2)
      one.send(2, command(1))
      return new Set(two.received.map(({message}) => message.type)).size === 2
    })
    expect(stranger.received).toEqual([])
  })

  it('is found at its new address if the other one is of an earlier version, and does not say who it is', async () => {
    const known = new Map<number, Addresses>()
    const one = await new Host(1, known).start()
    let packets = 0
    const earlier = new Listener(env, {address: {host, port: 0}, authKey: 'the key', protocol: 'raft'}, () => ({
      frame: ({kind}) => {
        if (kind === FrameKind.packet) packets++
      },
      closed: () => {},
    }))
    const address = {host, port: await earlier.start()}
    cleanups.push(() => earlier.close())
    known.set(2, {heartbeat: address, replicate: address})
    one.sendHeartbeat(2, 1)
    await until('the other node has got a message', async () => packets > 0)
    const two = await new Host(2, known).start()
    await until('the node is found', async () => {
      one.sendHeartbeat(2, 2)
      return two.rounds.includes(2)
    })
  })

  it('is dialled again by a peer of an earlier version, because the other one hangs up', async () => {
    const three = await new Host(3, new Map()).start()
    let isClosed = false
    const events = {frame: () => {}, closed: () => (isClosed = true)}
    const options = {authKey: 'the key', connectTimeoutMs: 5_000}
    const {connection} = await dial(env, three.addresses.heartbeat, options, events)
    const message = {type: 'heartbeat', term: 1, commit: 0, round: 7, from: nodeId(1), to: nodeId(2)} as const
    connection.send(0, FrameKind.hello, encodeIntroduction({cluster: 'test', node: nodeId(1)}))
    connection.send(0, FrameKind.packet, encodePacket([{group: partitionId(1), message}]))
    await until('the connection is closed', async () => isClosed)
    expect(three.received).toEqual([])
  })
})

describe('a connection without authentication', () => {
  it('is closed, and the other connections continue', async () => {
    const [one, two] = await pair()
    const socket = connect(two.addresses.heartbeat)
    cleanups.push(() => socket.destroy())
    socket.on('error', () => {})
    await once(socket, 'connect')
    const closed = new Promise((resolve) => socket.on('close', resolve))
    socket.write(Buffer.alloc(100_000, 0xff))
    socket.resume()
    await closed
    one.sendHeartbeat(2, 1)
    await until('the heartbeat has arrived', async () => two.rounds.length === 1)
  })
})

/** Accepts connections and never reads from them. */
async function frozenServer(): Promise<Address> {
  const {createServer} = await import('node:net')
  const server: Server = createServer({pauseOnConnect: true})
  server.listen(0, host)
  await once(server, 'listening')
  cleanups.push(() => server.close())
  const address = server.address()
  return {host, port: typeof address === 'object' && address !== null ? address.port : 0}
}
