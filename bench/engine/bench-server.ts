/** A node with all roles, whose one space of one partition takes the vectors of a data set. Its settings are the defaults. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {base64OfFloats} from '../../src/entity/base64-vector.js'
import {basic, binary} from '../../test/harness/cluster.js'
import {until} from '../../test/harness/until.js'
import {WholeCluster} from '../../test/harness/whole-cluster.js'
import {Client, throughput} from '../http.js'
import {microsDuring, type ProcessFigures, processFigures} from '../process-figures.js'
import {at} from '../space.js'
import {allocatedBytes} from './allocated-bytes.js'
import type {DataSet} from './data-set.js'
import {topK} from './recall.js'

export interface ServerOptions {
  readonly program?: string
  readonly type?: string
  readonly params?: object
}

/** Functions that make the bodies of upserts. */
export type Batches = readonly (() => string | Buffer)[]

interface PartitionState {
  readonly doc_num: number
  readonly index_num?: number
  readonly index_status?: number
}

const batchDocuments = 100
const writers = 4
/** Longer than any load, build or backup should take. */
const patienceMs = 4 * 3_600_000
const pollMs = 100
/**
 * After this time without writes, a server has removed its older checkpoint and given back the memory of its builds. That takes a whole
 * idle interval of `memory-release.ts`, after the last merge.
 */
const restMs = 40_000
const spacePath = `/dbs/${at.db_name}/spaces/${at.space_name}`
const headers = {authorization: basic('root', 'secret')}

/** Runs `task` with a function that starts servers, and ends them all afterwards. */
export async function withServers<Result>(
  task: (start: (set: DataSet, options?: ServerOptions) => Promise<BenchServer>) => Promise<Result>,
): Promise<Result> {
  const servers: BenchServer[] = []
  try {
    return await task(async (set, {program = binary, type = 'HNSW', params = {}} = {}) => {
      const directory = await mkdtemp(join(tmpdir(), 'bench-engine-'))
      const server = new BenchServer(set, directory, program, await WholeCluster.start({directory, program}))
      servers.push(server)
      await server.createSpace(type, params)
      return server
    })
  } finally {
    for (const server of servers) await server.remove()
  }
}

export class BenchServer {
  readonly #cluster: WholeCluster
  #client: Client

  constructor(
    readonly set: DataSet,
    private readonly directory: string,
    private readonly program: string,
    cluster: WholeCluster,
  ) {
    this.#cluster = cluster
    this.#client = clientOf(cluster)
  }

  /** The field `n` is the number of the row, so it grows as a time would. */
  async createSpace(type: string, params: object): Promise<void> {
    const metric_type = this.set.isEmbedding ? 'InnerProduct' : 'L2'
    const index = {name: 'v', type, params: {metric_type, ...params}}
    await this.#cluster.ask('POST', `/dbs/${at.db_name}`)
    await this.#cluster.ask('POST', `/dbs/${at.db_name}/spaces?timeout=60000`, {
      name: at.space_name,
      partition_num: 1,
      replica_num: 1,
      fields: [
        {name: 'n', type: 'integer', index: {name: 'n', type: 'INVERTED'}},
        {name: 'v', type: 'vector', dimension: this.set.dimension, index},
      ],
    })
  }

  /** The bytes of the documents in these rows: id, integer and vector. */
  rawBytes(rows = this.set.documents): number {
    return rows * (String(rows).length + 4 + 4 * this.set.dimension)
  }

  batches(from: number, to: number): (() => string)[] {
    return Array.from({length: Math.ceil((to - from) / batchDocuments)}, (_, batch) => () => {
      const first = from + batch * batchDocuments
      const rows = Array.from({length: Math.min(batchDocuments, to - first)}, (_, at) => first + at)
      return JSON.stringify({
        ...at,
        documents: rows.map((n) => ({_id: String(n), n, v: base64OfFloats(this.set.vector(n))})),
      })
    })
  }

  /** As `batches`, but the bodies are made now, so that making them takes no time from the server or from a reader. */
  preparedBatches(from: number, to: number): Batches {
    const bodies = this.batches(from, to).map((make) => Buffer.from(make()))
    return bodies.map((body) => () => body)
  }

  async write(batches: Batches): Promise<void> {
    await throughput(writers, batches, (body) => this.#client.post('/document/upsert?timeout=600000', body()))
  }

  /** Writes the rows, waits until they are indexed, and returns the seconds that this took. */
  async load(batches: Batches = this.batches(0, this.set.documents)): Promise<number> {
    const startedAt = performance.now()
    await this.write(batches)
    // The baseline pauses for up to a minute between builds, which is not held against it.
    if (this.program !== binary) await this.merge()
    return ((await this.untilIndexed()) - startedAt) / 1_000
  }

  async merge(): Promise<void> {
    await this.#client.post('/index/forcemerge', JSON.stringify(at))
  }

  async checkpoint(): Promise<void> {
    await this.#client.post('/index/flush?timeout=600000', JSON.stringify(at))
  }

  /** Waits until all documents are indexed, and no build has run for three looks. Returns the time of the first of them. */
  async untilIndexed(): Promise<number> {
    let looks: number[] = []
    const isIndexed = async () => {
      const [partition] = (await this.#client.ask<{partitions: PartitionState[]}>('GET', spacePath)).partitions
      const isDone = partition?.index_num === partition?.doc_num && partition?.index_status !== 1
      looks = isDone ? [...looks, performance.now()] : []
      return looks.length >= 3
    }
    await until('everything is indexed', isIndexed, patienceMs, pollMs)
    return Math.min(...looks)
  }

  rest(): Promise<void> {
    return delay(restMs)
  }

  /** Makes an incremental backup, and returns the bytes that all backups take. */
  async backUp(): Promise<number> {
    const directory = join(this.directory, 'backups')
    const begun = await this.#cluster.ask<{version_id: string}>('POST', `/backup${spacePath}`, {
      command: 'backup',
      directory,
    })
    const isDone = async () => {
      const path = `/backup${spacePath}/versions/${begun.version_id}/progress`
      const {status, error} = await this.#cluster.ask<{status: string; error?: string}>('GET', path)
      if (status === 'failed') throw new Error(`the backup failed: ${error}`)
      return status === 'completed'
    }
    await until('the backup is complete', isDone, patienceMs, pollMs)
    return allocatedBytes(directory)
  }

  /** Returns the rows of the nearest documents. Without an effort, the index has its default. */
  async search(query: Float32Array, efSearch?: number): Promise<number[]> {
    const vectors = [{field: 'v', feature: base64OfFloats(query)}]
    const body = {...at, limit: topK, fields: ['_id'], vectors, index_params: efSearch && {efSearch}}
    const {documents} = await this.#client.post<{documents: {_id: string}[][]}>(
      '/document/search',
      JSON.stringify(body),
    )
    return (documents[0] ?? []).map(({_id}) => Number(_id))
  }

  /** Searches one query after the other. */
  async searchAll(queries: readonly Float32Array[], efSearch?: number): Promise<number[][]> {
    const found: number[][] = []
    for (const query of queries) found.push(await this.search(query, efSearch))
    return found
  }

  async query(selection: object): Promise<void> {
    const body = JSON.stringify({...at, fields: ['n'], ...selection})
    const {documents} = await this.#client.post<{documents: unknown[]}>('/document/query', body)
    if (documents.length === 0) throw new Error(`no document for ${body}`)
  }

  /** The server's processor time during `task`, in microseconds. */
  microsOf(task: () => Promise<unknown>): Promise<number> {
    return microsDuring(this.#cluster.process.pid, task)
  }

  figures(): Promise<ProcessFigures> {
    return processFigures(this.#cluster.process.pid)
  }

  /** The engine with its checkpoints, without the log. */
  bytesOnDisk(): Promise<number> {
    return allocatedBytes(join(this.directory, 'data', 'data'))
  }

  /** Ends the server by kill -9 and starts it with the same ports. Returns the seconds from the start to the first answer to a search. */
  async restart(program = this.program): Promise<number> {
    await this.#kill()
    const startedAt = performance.now()
    this.#cluster.process.program = program
    this.#cluster.process.start()
    this.#client = clientOf(this.#cluster)
    const answers = () => this.search(this.set.vector(0)).then(Boolean, () => false)
    await until('a search is answered', answers, patienceMs)
    return (performance.now() - startedAt) / 1_000
  }

  async remove(): Promise<void> {
    await this.#kill()
    await rm(this.directory, {recursive: true, force: true, maxRetries: 5})
  }

  async #kill(): Promise<void> {
    await this.#client.close()
    await this.#cluster.process.end('SIGKILL')
  }
}

/** With connections for a reader and a checkpoint beside those of the writers. `fetch` would hold up the reader for milliseconds. */
function clientOf(cluster: WholeCluster): Client {
  return new Client(cluster.url, writers + 2, headers)
}
