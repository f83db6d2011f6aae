/**
 * Upserts and searches with vectors of the size that embedding models have, sent as arrays of numbers and as base64.
 *
 * With `BENCH_BASELINE`, the directory of another build, both get the same requests in turns.
 */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {base64OfFloats} from '../src/entity/base64-vector.js'
import {basic} from '../test/harness/cluster.js'
import {SeededRandom} from '../test/harness/random.js'
import {WholeCluster} from '../test/harness/whole-cluster.js'
import {comparedBuilds} from './builds.js'
import {Client, throughput} from './http.js'
import {indexAll} from './space.js'
import {median, type Row} from './table.js'
import {embedding} from './vectors.js'

const dimensions = [768, 1_536]
const clients = 2
const rounds = 5
const batch = 100
const perRound = {documents: 2_000, queries: 600}
const queriesTogether = 20
const forms = {
  arrays: (vector: Float32Array) => Array.from(vector),
  base64: base64OfFloats,
}

interface Build {
  readonly name: string
  readonly cluster: WholeCluster
  readonly client: Client
}

/** One kind of request. A round has `items` documents or queries. */
interface Load {
  readonly what: string
  readonly path: string
  readonly items: number
  bodies(round: number): readonly object[]
}

export async function dimensionsBench(): Promise<Row[]> {
  const directory = await mkdtemp(join(tmpdir(), 'bench-dimensions-'))
  const builds: Build[] = []
  try {
    for (const [name, program] of comparedBuilds()) {
      const cluster = await WholeCluster.start({directory: join(directory, String(builds.length)), program})
      builds.push({name, cluster, client: new Client(cluster.url, clients, {authorization: basic('root', 'secret')})})
      await cluster.ask('POST', '/dbs/bench')
    }
    const rows: Row[] = []
    for (const dimension of dimensions) {
      const random = new SeededRandom(dimension)
      const vectors = Array.from({length: perRound.documents + perRound.queries}, () => embedding(random, dimension))
      const [stored, queries] = [vectors.slice(0, perRound.documents), vectors.slice(perRound.documents)]
      for (const build of builds) await createSpaces(build, dimension, stored)
      for (const load of loadsOf(dimension, stored, queries)) rows.push(...(await measure(builds, load)))
    }
    return rows
  } finally {
    for (const {client, cluster} of builds) {
      await client.close()
      await cluster.process.end('SIGKILL')
    }
    await rm(directory, {recursive: true, force: true, maxRetries: 5})
  }
}

const written = (dimension: number) => ({db_name: 'bench', space_name: `written${dimension}`})
const searched = (dimension: number) => ({db_name: 'bench', space_name: `searched${dimension}`})

/** Neither space builds an index while it is measured. */
async function createSpaces({cluster}: Build, dimension: number, stored: readonly Float32Array[]): Promise<void> {
  const index = {name: 'v', type: 'HNSW', params: {metric_type: 'InnerProduct', nlinks: 32, efConstruction: 200}}
  const fields = [{name: 'v', type: 'vector', dimension, index}]
  for (const {space_name: name} of [written(dimension), searched(dimension)]) {
    await cluster.ask('POST', '/dbs/bench/spaces?timeout=60000', {name, partition_num: 1, replica_num: 1, fields})
    await cluster.ask('POST', `/config/bench/${name}`, {refresh_interval: -1})
  }
  const at = searched(dimension)
  const documents = stored.map((v, n) => ({_id: `d${n}`, v: base64OfFloats(v)}))
  await cluster.ask('POST', '/document/upsert?timeout=60000', {...at, documents})
  await indexAll(cluster, at.space_name, stored.length)
}

function loadsOf(dimension: number, stored: readonly Float32Array[], queries: readonly Float32Array[]): Load[] {
  return Object.entries(forms).flatMap(([form, encode]) => {
    const searches = (together: number): Load => ({
      what: `${dimension}, ${form}: queries per second, ${together} in a request`,
      path: '/document/search',
      items: queries.length,
      bodies: () =>
        inGroups(queries, together).map((some) => ({
          ...{...searched(dimension), limit: 10, fields: ['_id'], index_params: {efSearch: 16}},
          vectors: [{field: 'v', feature: encode(Float32Array.from(some.flatMap((query) => [...query])))}],
        })),
    })
    const upserts: Load = {
      what: `${dimension}, ${form}: documents per second`,
      path: '/document/upsert?timeout=60000',
      items: stored.length,
      bodies(round) {
        const documents = stored.map((v, n) => ({_id: `${form}${round}-${n}`, v: encode(v)}))
        return inGroups(documents, batch).map((some) => ({...written(dimension), documents: some}))
      },
    }
    return [searches(1), searches(queriesTogether), upserts]
  })
}

async function measure(builds: readonly Build[], {what, path, items, bodies}: Load): Promise<Row[]> {
  const rates = new Map(builds.map((build) => [build, [] as number[]]))
  for (let round = 0; round <= rounds; round++) {
    const sent = bodies(round).map((body) => Buffer.from(JSON.stringify(body)))
    for (const build of round % 2 === 0 ? builds : builds.toReversed()) {
      const perSecond = await throughput(clients, sent, (body) => build.client.post(path, body))
      // The first round only warms up the compiler.
      if (round > 0) rates.get(build)?.push((perSecond * items) / sent.length)
    }
  }
  return [...rates].map(([{name}, rates]) => ({what: `${name}, ${what}`, figure: String(Math.round(median(rates)))}))
}

function inGroups<T>(items: readonly T[], size: number): T[][] {
  return Array.from({length: Math.ceil(items.length / size)}, (_, at) => items.slice(at * size, (at + 1) * size))
}
