/**
 * A load generator that uses little processor time, because it runs on the same machine as the servers. It writes
 * HTTP/1.1 directly to sockets that stay open, and reads into one buffer without a stream.
 */
import {once} from 'node:events'
import {connect, type Socket} from 'node:net'
import type {UpsertReply} from '../src/router/upsert-service.js'

const lineEnd = Buffer.from('\r\n')
const headEnd = '\r\n\r\n'
const headBytesMax = 4_096
/** A router closes a connection after 72 s without a request, and one that is sent at that moment would be lost. */
const idleMsMax = 60_000
const readBuffer = Buffer.allocUnsafe(64 * 1024)

export interface Answer {
  readonly status: number
  readonly body: string
}

/** `receive` gets a view of a buffer that the next read overwrites. */
export function connectLean(host: string, port: number, receive: (bytes: Buffer) => void): Socket {
  const callback = (count: number) => {
    receive(readBuffer.subarray(0, count))
    return true
  }
  return connect({host, port, noDelay: true, onread: {buffer: readBuffer, callback}})
}

/** Lends connections, each to one request at a time. */
export class Lanes<Lane> {
  readonly #idle: Lane[]
  readonly #waiting: ((lane: Lane) => void)[] = []

  constructor(all: readonly Lane[]) {
    this.#idle = [...all]
  }

  async use<T>(request: (lane: Lane) => Promise<T>): Promise<T> {
    const lane = this.#idle.pop() ?? (await new Promise<Lane>((resolve) => this.#waiting.push(resolve)))
    try {
      return await request(lane)
    } finally {
      const next = this.#waiting.shift()
      if (next === undefined) this.#idle.push(lane)
      else next(lane)
    }
  }
}

/** A number of HTTP connections. */
export class Connections {
  readonly #all: Connection[]
  readonly #lanes: Lanes<Connection>
  readonly #headers: string

  constructor(url: string, connections: number, headers: Readonly<Record<string, string>> = {}) {
    const lines = Object.entries({Host: new URL(url).host, ...headers}).map(([name, value]) => `${name}: ${value}\r\n`)
    this.#headers = lines.join('')
    this.#all = Array.from({length: connections}, () => new Connection(new URL(url)))
    this.#lanes = new Lanes(this.#all)
  }

  send(method: string, path: string, body: string | Buffer): Promise<Answer> {
    const parts = this.#encoded(method, path, body)
    return this.#lanes.use((connection) => connection.send(parts))
  }

  /** Encodes the request once. The function sends it. */
  prepare(method: string, path: string, body: string): () => Promise<Answer> {
    const parts = [Buffer.concat(this.#encoded(method, path, body))]
    const send = (connection: Connection) => connection.send(parts)
    return () => this.#lanes.use(send)
  }

  async close(): Promise<void> {
    await Promise.all(this.#all.map((connection) => connection.close()))
  }

  #encoded(method: string, path: string, body: string | Buffer): Buffer[] {
    const bytes = typeof body === 'string' ? Buffer.from(body) : body
    return [Buffer.from(`${method} ${path} HTTP/1.1\r\nContent-Length: ${bytes.length}\r\n${this.#headers}\r\n`), bytes]
  }
}

/** A client of a router. */
export class Client {
  readonly #connections: Connections

  constructor(url: string, connections: number, headers: Readonly<Record<string, string>> = {}) {
    this.#connections = new Connections(url, connections, headers)
  }

  /** Returns the `data` of the response body. Throws unless the code is 0, and if a document was not written. */
  post<T>(path: string, body: string | Buffer): Promise<T> {
    return this.ask('POST', path, body)
  }

  /** As `post`, with any method. */
  async ask<T>(method: string, path: string, body: string | Buffer = ''): Promise<T> {
    const answer = await this.#connections.send(method, path, body)
    const envelope = JSON.parse(answer.body) as {code: number; msg?: string; data: T}
    if (envelope.code !== 0) throw new Error(`${path}: ${envelope.code} ${envelope.msg}`)
    const items = path.startsWith('/document/upsert') ? (envelope.data as UpsertReply).document_ids : []
    const failed = items.find(({code = 0}) => code !== 0)
    if (failed !== undefined) throw new Error(`${path}: document ${failed._id}: ${failed.msg}`)
    return envelope.data
  }

  close(): Promise<void> {
    return this.#connections.close()
  }
}

class Connection {
  #socket: Socket | null = null
  #usedAtMs = 0
  #received: Buffer | null = null
  #answer: {resolve(answer: Answer): void; reject(error: Error): void} | null = null

  constructor(private readonly url: URL) {}

  send(parts: readonly Buffer[]): Promise<Answer> {
    const socket = this.#open()
    return new Promise((resolve, reject) => {
      this.#answer = {resolve, reject}
      if (parts.length > 1) socket.cork()
      for (const part of parts) socket.write(part)
      if (parts.length > 1) socket.uncork()
    })
  }

  async close(): Promise<void> {
    if (this.#socket === null || this.#socket.destroyed) return
    const closed = once(this.#socket, 'close')
    this.#socket.destroy()
    await closed
  }

  #open(): Socket {
    const nowMs = performance.now()
    if (nowMs - this.#usedAtMs > idleMsMax) this.#socket?.destroy()
    this.#usedAtMs = nowMs
    if (this.#socket !== null && !this.#socket.destroyed) return this.#socket
    const socket = connectLean(this.url.hostname, Number(this.url.port), (chunk) => this.#receive(chunk))
    socket.on('error', (error) => this.#answer?.reject(error))
    socket.on('close', () => {
      if (this.#socket === socket) this.#answer?.reject(new Error(`${this.url.host} closed the connection`))
    })
    this.#socket = socket
    this.#received = null
    return socket
  }

  #receive(chunk: Buffer): void {
    const bytes = this.#received === null ? chunk : Buffer.concat([this.#received, chunk])
    const head = bytes.toString('latin1', 0, headBytesMax)
    const end = head.indexOf(headEnd)
    const body = end < 0 ? null : bodyIn(bytes, end + headEnd.length, head.slice(0, end))
    if (body === null) {
      this.#received = bytes === chunk ? Buffer.from(chunk) : bytes
      return
    }
    const answer = this.#answer
    this.#received = this.#answer = null
    answer?.resolve({status: Number(head.slice(9, 12)), body})
  }
}

/** Null until the body is complete. */
function bodyIn(bytes: Buffer, begin: number, head: string): string | null {
  const length = /\ncontent-length: *(\d+)/i.exec(head)?.[1]
  if (length !== undefined) return bytes.length < begin + Number(length) ? null : bytes.toString('utf8', begin)
  if (!/\ntransfer-encoding: *chunked/i.test(head)) return ''
  const chunks: Buffer[] = []
  for (let at = begin, end = bytes.indexOf(lineEnd, at); end >= 0; end = bytes.indexOf(lineEnd, at)) {
    const length = Number.parseInt(bytes.toString('latin1', at, end), 16)
    const from = end + lineEnd.length
    at = from + length + lineEnd.length
    if (at > bytes.length) break
    if (length === 0) return Buffer.concat(chunks).toString()
    chunks.push(bytes.subarray(from, from + length))
  }
  return null
}

/** Runs `work` for every item, `lanes` at a time. Returns the number of items per second. */
export async function throughput<T>(lanes: number, items: readonly T[], work: (item: T) => Promise<unknown>) {
  const queue = items.values()
  const startedAt = performance.now()
  await Promise.all(
    Array.from({length: lanes}, async () => {
      for (const item of queue) await work(item)
    }),
  )
  return items.length / ((performance.now() - startedAt) / 1000)
}
