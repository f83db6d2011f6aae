/**
 * Calls to other nodes. One long-lived connection carries all calls to a node at one address.
 *
 * Reading order of `src/rpc`: ps-api (the calls), message (payloads; `env/net` has the frames), link, peer, client (the
 * calling side), session, server (the answering side), document-codec (the documents in the messages).
 *
 * Invariants: an error with the outcome `rejected` means either that no byte of the request can have reached the server,
 * or that the server itself rejected it. A request is sent only after the other end has said that it is the node that is
 * meant. Everything that waits has a bound and a deadline.
 */
import {type DialEnv, type DialOptions, dial, notSent} from '../env/net/dial.js'
import type {NodePlace} from '../env/net/introduction.js'
import {answerFromWire} from './answer-codec.js'
import {Peer} from './peer.js'
import type {PsCaller, PsCallOptions, PsMethod, PsRequest, PsResponse} from './ps-api.js'

export interface RpcClientOptions extends Omit<DialOptions, 'connectTimeoutMs'> {
  /** `router.concurrent_num`: the most calls in flight to one server. */
  readonly inFlightMax?: number
  readonly connectTimeoutMs?: number
}

const defaults = {inFlightMax: 2_000, connectTimeoutMs: 3_000}

export class RpcClient implements PsCaller {
  /** By node and address. */
  readonly #peers = new Map<string, Peer>()
  #stopped = false

  constructor(
    private readonly env: DialEnv,
    private readonly options: RpcClientOptions,
  ) {}

  async call<M extends PsMethod>(
    address: NodePlace,
    method: M,
    request: PsRequest<M>,
    options: PsCallOptions,
  ): Promise<PsResponse<M>> {
    if (this.#stopped) throw notSent(address, 'the connection to the servers is closed')
    const answer = await this.#peer(address).call(method, request, options)
    return answerFromWire(method, answer) as PsResponse<M>
  }

  /** Opens a connection to any port of a server, those of raft too, and closes it again. Errors: those of `dial`. */
  async probe(address: NodePlace, connectTimeoutMs: number): Promise<void> {
    const ignored = {frame: () => {}, closed: () => {}}
    const {connection} = await dial(this.env, address, {...this.options, connectTimeoutMs}, ignored)
    connection.destroy()
  }

  /** Closes every connection. Calls that wait for an answer fail with the outcome `unknown`. */
  async stop(): Promise<void> {
    this.#stopped = true
    for (const peer of this.#peers.values()) peer.close()
    this.#peers.clear()
  }

  #peer({host, port, node}: NodePlace): Peer {
    const newPeer = () => new Peer(this.env, {host, port, node}, {...defaults, ...this.options})
    return this.#peers.getOrInsertComputed(`${node}@${host}:${port}`, newPeer)
  }
}
