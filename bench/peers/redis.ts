import {topK} from '../engine/recall.js'
import {connectLean, Lanes} from '../http.js'
import {clients, collection, type Document, graph, type Peer, type Prepared, type Search} from './peer.js'

type Word = string | number | Float32Array

/** Vector sets, with their default 8-bit quantisation. Redis does not fsync these writes, and checks no password. */
export async function redis(url: string): Promise<Peer> {
  const {hostname, port} = new URL(url)
  const connections = Array.from({length: clients}, () => new RedisConnection(hostname, Number(port || 6_379)))
  const lanes = new Lanes(connections)
  const prepare = (...commands: readonly (readonly Word[])[]): Prepared<string[]> => {
    const bytes = Buffer.concat(commands.flatMap(encoded))
    return () => lanes.use((connection) => connection.send(bytes, commands.length))
  }
  const remove = prepare(['DEL', collection])
  const info = await prepare(['INFO', 'server'])()
  let size = 0
  return {
    name: `Redis ${/redis_version:(\S+)/.exec(info.join())?.[1]}`,
    ports: [Number(port || 6_379)],
    async create() {
      await remove()
    },
    add(documents: readonly Document[]) {
      const options = ['CAS', 'EF', graph.efConstruction, 'M', graph.links]
      return prepare(
        ...documents.map(({id, g, v}) => ['VADD', collection, 'FP32', v, id, ...options, 'SETATTR', `{"g":${g}}`]),
      )
    },
    async index(documents: number) {
      size = Number(await prepare(['VCARD', collection])())
      if (size !== documents) throw new Error(`Redis has ${size} of ${documents} documents`)
    },
    search({vector, below, effort}: Search) {
      // Without `FILTER-EF`, a search gives up before it has found enough documents that pass.
      const filter = below === null ? [] : ['FILTER', `.g < ${below}`, 'FILTER-EF', size]
      const send = prepare(['VSIM', collection, 'FP32', vector, 'COUNT', topK, 'EF', effort, ...filter])
      return async () => (await send()).map(Number)
    },
    async close() {
      await remove()
      for (const connection of connections) connection.socket.destroy()
    },
  }
}

function encoded(words: readonly Word[]): Buffer[] {
  const bytesOf = (word: Word) =>
    typeof word === 'object' ? Buffer.from(word.buffer, word.byteOffset, word.byteLength) : Buffer.from(`${word}`)
  const bulk = (bytes: Buffer) => [Buffer.from(`$${bytes.length}\r\n`), bytes, Buffer.from('\r\n')]
  return [Buffer.from(`*${words.length}\r\n`), ...words.map(bytesOf).flatMap(bulk)]
}

class RedisConnection {
  readonly socket
  #received = ''
  #waiting: {replies: number; resolve(values: string[]): void; reject(error: unknown): void} | null = null

  constructor(host: string, port: number) {
    this.socket = connectLean(host, port, (bytes) => {
      this.#received += bytes.toString('latin1')
      try {
        const values = valuesIn(this.#received, this.#waiting?.replies ?? 0)
        if (values !== null) this.#waiting?.resolve(values)
      } catch (thrown) {
        this.#waiting?.reject(thrown)
      }
    })
    this.socket.on('error', (error) => this.#waiting?.reject(error))
    this.socket.on('close', () => this.#waiting?.reject(new Error('Redis closed the connection')))
  }

  /** Returns the values of all replies, those of lists one after the other. */
  send(commands: Buffer, replies: number): Promise<string[]> {
    return new Promise((resolve, reject) => {
      this.#received = ''
      this.#waiting = {replies, resolve, reject}
      this.socket.write(commands)
    })
  }
}

/** Null until all replies have arrived. */
function valuesIn(text: string, replies: number): string[] | null {
  const values: string[] = []
  for (let at = 0, left = replies; left > 0; left--) {
    const end = text.indexOf('\r\n', at)
    if (end < 0) return null
    const [kind, line] = [text[at], text.slice(at + 1, end)]
    at = end + 2
    if (kind === '-') throw new Error(`Redis: ${line}`)
    if (kind === '*') left += Number(line)
    else if (kind !== '$') values.push(line)
    else {
      values.push(text.slice(at, at + Number(line)))
      at += Number(line) + 2
      if (at > text.length) return null
    }
  }
  return values
}
