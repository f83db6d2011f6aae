/**
 * The addresses of the other servers according to the metadata. Raft needs an address synchronously, so a watch keeps
 * this copy up to date. The address of a server that has disappeared is kept, because it is the best guess until the
 * server registers again. If it disappeared before this process started, the address comes from its failure record.
 */
import type {NodeId} from '../../entity/ids.js'
import type {FailServer, Server} from '../../entity/server.js'
import type {Env} from '../../env/env.js'
import type {NodePlace} from '../../env/net/introduction.js'
import type {Address} from '../../env/net/network.js'
import {decodeRecord, type MetaRepository} from '../../meta/repository.js'
import type {KeyValue} from '../../meta/store.js'
import type {RaftChannel} from '../../raftstore/transport/transport.js'

/** A server that was too busy to renew its lease, or whose etcd has just come back, registers again within this time. */
const returnMs = 5_000

export class PeerDirectory {
  readonly #servers = new Map<NodeId, Server>()
  /** The keys of the servers that have a lease. */
  readonly #leased = new Set<string>()
  #leaseEndedAtMs = 0
  readonly #stop = new AbortController()
  #following: Promise<unknown> = Promise.resolve()

  constructor(
    private readonly repository: MetaRepository,
    private readonly env: Pick<Env, 'clock' | 'log'>,
  ) {}

  start(): void {
    const {serverPrefix, failServerPrefix} = this.repository.keys
    this.#following = Promise.all([this.#follow(serverPrefix), this.#follow(failServerPrefix)])
  }

  async stop(): Promise<void> {
    this.#stop.abort()
    await this.#following
  }

  raft(node: NodeId): Readonly<Record<RaftChannel, Address>> | null {
    const server = this.#servers.get(node)
    if (server === undefined) return null
    const {ip: host, raft_heartbeat_port, raft_replicate_port} = server
    return {heartbeat: {host, port: raft_heartbeat_port}, replicate: {host, port: raft_replicate_port}}
  }

  rpc(node: NodeId): NodePlace | null {
    const server = this.#servers.get(node)
    return server === undefined ? null : {node, host: server.ip, port: server.rpc_port}
  }

  /** Whether the server has been without a lease for a while. */
  lacksLease(node: NodeId): boolean {
    const isSettled = this.env.clock.nowMs() - this.#leaseEndedAtMs >= returnMs
    return isSettled && !this.#leased.has(this.repository.keys.server(node))
  }

  async #follow(prefix: string): Promise<void> {
    for await (const message of this.repository.store.watch(prefix, {signal: this.#stop.signal})) {
      if (message.type === 'events') {
        for (const event of message.events) {
          if (event.type === 'put') this.#take(event.kv)
          else this.#end(event.key)
        }
        continue
      }
      for (const key of this.#leased) if (key.startsWith(prefix)) this.#end(key)
      for (const kv of message.kvs) this.#take(kv)
    }
  }

  #end(key: string): void {
    if (this.#leased.delete(key)) this.#leaseEndedAtMs = this.env.clock.nowMs()
  }

  #take({key, value}: KeyValue): void {
    try {
      const isLeased = key.startsWith(this.repository.keys.serverPrefix)
      if (isLeased) this.#leased.add(key)
      const server = isLeased ? decodeRecord<Server>(value) : decodeRecord<FailServer>(value).server
      // A master that never saw the server records its failure without an address.
      if (isLeased || (server.ip !== '' && !this.#servers.has(server.name))) this.#servers.set(server.name, server)
    } catch (thrown) {
      this.env.log.warn('ps.peer.unreadable', {reason: (thrown as Error).message})
    }
  }
}
