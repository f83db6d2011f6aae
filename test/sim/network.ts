/**
 * Streams between processes that behave like TCP. Data arrives in order and once, but it may be late. A connection may
 * break at any moment, or be silent without breaking.
 *
 * - If a link is closed when data should arrive, this data and all that follows wait. Neither end is informed.
 * - If a process ends, its streams end. If its host still runs, the peers learn of it at once. Otherwise they learn of
 *   it when they send something after the host has restarted.
 * - Frames, handshakes and packets are the program's own code. Only the transport of bytes is simulated.
 */
import type {Address, Listening, ListenOptions, Network, Stream} from '../../src/env/net/network.js'
import {CodedError} from '../../src/errors/coded-error.js'
import type {NetworkLink, NetworkLinks} from './network-links.js'
import type {Process} from './process.js'
import type {World} from './world.js'

/** A host on the network. */
export interface NetworkHost {
  readonly ip: string
  /** If a host is up, it refuses connections to ports where no process listens. If it is down, it does not answer. */
  readonly isUp: boolean
}

interface Port {
  readonly process: Process
  readonly accept: (stream: Stream) => void
}

const firstFreePort = 40_000

export class SimNetwork {
  readonly #hosts = new Map<string, NetworkHost>()
  readonly #ports = new Map<string, Port>()
  readonly #streams = new Set<SimStream>()
  #nextPort = firstFreePort

  constructor(
    readonly world: World,
    readonly links: NetworkLinks,
  ) {}

  add(host: NetworkHost): void {
    this.#hosts.set(host.ip, host)
  }

  /** The network as one process uses it. */
  of(process: Process, ip: string): Network {
    process.onEnd(() => this.#ended(process))
    return {
      dial: (address) => this.#dial(process, ip, address),
      listen: (address, options, accept) => this.#listen(process, address, options, accept),
    }
  }

  /** Breaks the connections that `concerns` selects. */
  reset(concerns: (stream: SimStream) => boolean): void {
    for (const stream of [...this.#streams]) if (concerns(stream)) stream.break('ECONNRESET')
  }

  /** Reschedules the data in flight with the current delays. */
  applyCurrentDelays(): void {
    for (const stream of this.#streams) stream.applyCurrentDelays()
  }

  /** What is sent to a listening port passes this link too. It has no delay. */
  entrance(ip: string, port: number): NetworkLink {
    return this.links.between('anywhere', `${ip}:${port}`)
  }

  isUp(ip: string): boolean {
    return this.#hosts.get(ip)?.isUp ?? false
  }

  forget(stream: SimStream): void {
    this.#streams.delete(stream)
  }

  #open(process: Process, from: string, to: string, entrance: NetworkLink | null = null): SimStream {
    const stream = new SimStream(this, process, from, to, this.#nextPort++, entrance)
    this.#streams.add(stream)
    return stream
  }

  #dial(process: Process, from: string, {host: to, port}: Address): SimStream {
    const dialed = this.#open(process, from, to, this.entrance(to, port))
    dialed.send(0, () => {
      const listening = this.#ports.get(`${to}:${port}`)
      if (listening === undefined || !listening.process.isAlive) {
        if (this.isUp(to))
          this.world.after(dialed.back.delayUs(0), process, 'refused', () => dialed.break('ECONNREFUSED'))
        return
      }
      const accepted = this.#open(listening.process, to, from)
      dialed.join(accepted)
      this.world.after(0, listening.process, 'accept', () => listening.accept(accepted))
    })
    return dialed
  }

  async #listen(
    process: Process,
    {host, port: wanted}: Address,
    _options: ListenOptions,
    accept: (stream: Stream) => void,
  ): Promise<Listening> {
    const port = wanted === 0 ? this.#nextPort++ : wanted
    const name = `${host}:${port}`
    if (this.#ports.get(name)?.process.isAlive) throw new CodedError('PORT_TAKEN', `${name} is in use`)
    const here = {process, accept}
    this.#ports.set(name, here)
    return {
      port,
      close: async () => {
        if (this.#ports.get(name) === here) this.#ports.delete(name)
      },
    }
  }

  #ended(process: Process): void {
    for (const stream of [...this.#streams]) if (stream.process === process) stream.abandon()
  }
}

interface Chunk {
  atUs: number
  readonly bytes: number
  arrive(): void
}

export class SimStream implements Stream {
  destroyed = false
  writableEnded = false
  writableLength = 0
  readonly remotePort: number
  #peer: SimStream | null = null
  #corked: Uint8Array[] | null = null
  /** The data in flight, in order. */
  readonly #inFlight: Chunk[] = []
  #lastArrivalUs = 0
  #isWaiting = false
  #onData: (chunk: Buffer) => void = () => {}
  #onError: (error: Error) => void = () => {}
  #onClose: () => void = () => {}
  readonly #out: NetworkLink
  readonly back: NetworkLink

  constructor(
    private readonly network: SimNetwork,
    readonly process: Process,
    readonly from: string,
    readonly to: string,
    port: number,
    private readonly entrance: NetworkLink | null,
  ) {
    this.remotePort = port
    this.#out = network.links.between(from, to)
    this.back = network.links.between(to, from)
  }

  get remoteAddress(): string {
    return this.to
  }

  join(peer: SimStream): void {
    this.#peer = peer
    peer.#peer = this
  }

  on(event: 'data' | 'error' | 'close', listener: ((chunk: Buffer) => void) | ((error: Error) => void)): this {
    if (event === 'data') this.#onData = listener as (chunk: Buffer) => void
    else if (event === 'error') this.#onError = listener as (error: Error) => void
    else this.#onClose = listener as () => void
    return this
  }

  write(bytes: Uint8Array): boolean {
    if (this.destroyed || this.writableEnded || !this.process.isAlive) return false
    if (this.#corked !== null) this.#corked.push(bytes)
    else this.#transmit(Buffer.from(bytes))
    return true
  }

  cork(): void {
    this.#corked ??= []
  }

  uncork(): void {
    const corked = this.#corked
    this.#corked = null
    if (corked !== null && corked.length > 0 && !this.destroyed && this.process.isAlive) {
      this.#transmit(Buffer.concat(corked))
    }
  }

  end(): void {
    if (this.destroyed || this.writableEnded || !this.process.isAlive) return
    this.writableEnded = true
    this.#sendClose()
  }

  destroy(): void {
    if (this.destroyed || !this.process.isAlive) return
    if (!this.writableEnded) this.#sendClose()
    this.#close(null)
  }

  /** Breaks the connection. The process gets the error, and so does its peer if the message reaches it. */
  break(code: 'ECONNRESET' | 'ECONNREFUSED'): void {
    this.#toPeer((peer) => peer.#close('ECONNRESET'))
    this.#close(code)
  }

  /** Called when the process has ended. If its host still runs, the host closes the connection. */
  abandon(): void {
    this.network.forget(this)
    this.destroyed = true
    if (this.network.isUp(this.from)) this.#toPeer((peer) => peer.#close('ECONNRESET'))
  }

  /** Calls `arrive` at the other end, after everything that was sent before has arrived. */
  send(bytes: number, arrive: () => void): void {
    const {world} = this.network
    const atUs = Math.max(this.#lastArrivalUs, Math.ceil(world.nowUs + this.#out.delayUs(bytes)))
    this.#lastArrivalUs = atUs
    this.#inFlight.push({atUs, bytes, arrive})
    this.writableLength += bytes
    world.after(atUs - world.nowUs, null, 'net', () => this.#deliver())
  }

  applyCurrentDelays(): void {
    const {world} = this.network
    const soonUs = Math.ceil(world.nowUs + this.#out.delayUs(0))
    for (const chunk of this.#inFlight) chunk.atUs = Math.min(chunk.atUs, soonUs)
    this.#lastArrivalUs = Math.min(this.#lastArrivalUs, soonUs)
    if (this.#inFlight.length > 0) world.after(soonUs - world.nowUs, null, 'net', () => this.#deliver())
  }

  #transmit(bytes: Buffer): void {
    this.send(bytes.length, () =>
      this.#toPeerNow((peer) => {
        if (!peer.destroyed) peer.#onData(bytes)
      }),
    )
  }

  #sendClose(): void {
    this.send(0, () =>
      this.#toPeerNow((peer) => {
        if (peer.destroyed) return
        if (!peer.writableEnded) peer.end()
        peer.#close(null)
      }),
    )
  }

  #deliver(): void {
    const {world} = this.network
    while (this.#inFlight.length > 0) {
      const [first] = this.#inFlight
      if (first === undefined || first.atUs > world.nowUs) return
      const link = this.entrance?.isOpen === false ? this.entrance : this.#out
      if (!link.isOpen) {
        this.#waitFor(link)
        return
      }
      this.#inFlight.shift()
      this.writableLength -= first.bytes
      world.trace.mix(first.bytes)
      first.arrive()
    }
  }

  #waitFor(link: NetworkLink): void {
    if (this.#isWaiting) return
    this.#isWaiting = true
    link.whenOpen(() => {
      this.#isWaiting = false
      this.network.world.after(this.#out.reopenDelayUs(), null, 'net', () => this.#deliver())
    })
  }

  #toPeer(action: (peer: SimStream) => void): void {
    this.send(0, () => this.#toPeerNow(action))
  }

  /** If the peer's process has ended, its host answers with a reset, provided that the host is up. */
  #toPeerNow(action: (peer: SimStream) => void): void {
    const peer = this.#peer
    if (peer === null) return
    if (peer.process.isAlive) {
      if (peer.process.hasDeferredEvents) peer.process.after(0, 'net', () => action(peer))
      else action(peer)
      return
    }
    if (!this.network.isUp(this.to)) return
    this.network.world.after(this.back.delayUs(0), this.process, 'reset', () => this.#close('ECONNRESET'))
  }

  #close(code: string | null): void {
    if (this.destroyed) return
    this.destroyed = true
    this.network.forget(this)
    this.process.after(0, 'closed', () => {
      if (code !== null) this.#onError(Object.assign(new Error(`${code} ${this.to}`), {code}))
      this.#onClose()
    })
  }
}
