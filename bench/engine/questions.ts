/** Counts, facets, sorted queries and changes of fields through a router, in a partition of a million documents and in one of a tenth as many. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {WholeCluster} from '../../test/harness/whole-cluster.js'
import {median, type Row} from '../table.js'
import {progress, type Settings} from './settings.js'

const at = {db_name: 'db', space_name: 'chunks'}
const index = {type: 'INVERTED'}
const fields = [
  {name: 'price', type: 'float', index},
  {name: 'source', type: 'string', index},
  {name: 'meta', type: 'json', index},
  {name: 'v', type: 'vector', dimension: 2, index: {type: 'FLAT'}},
]
const batchDocuments = 2_000
const rounds = 9
let added = 0

const where = (field: string, operator: string, value: unknown) => ({
  filters: {operator: 'AND', conditions: [{field, operator, value}]},
})
/** The bound differs in each round, so that no filter is cached. */
const half = (round: number) => where('price', '<', 500 + round)
const [count, query, addFields] = ['/document/count', '/document/query', '/dbs/db/spaces/chunks/fields']
const questions: Readonly<Record<string, (round: number) => readonly [path: string, body: object]>> = {
  'count, by a range that half pass': (round) => [count, half(round)],
  'count, by a JSON path and a value': (round) => [count, where('meta.author.name', '=', `author ${round}`)],
  'count, by a JSON path and a range': (round) => [count, where('meta.page', '<', 150 + round)],
  'facet of 1,000 strings among half': (round) => [count, {...half(round), facets: [{field: 'source'}]}],
  'facet of a JSON path among half': (round) => [count, {...half(round), facets: [{field: 'meta.author.name'}]}],
  'minimum and maximum among half': (round) => [count, {...half(round), facets: [{field: 'price', limit: 0}]}],
  'first 10 by a number': () => [query, {sort: [{price: 'desc'}], limit: 10}],
  'first 10 by a string': () => [query, {sort: ['source'], limit: 10}],
  'first 10 by a JSON path': () => [query, {sort: ['meta.page'], limit: 10}],
  'adding a field': () => [addFields, {fields: [{name: `added${++added}`, type: 'long', index}]}],
}

function documentOf(n: number): object {
  const mixed = Math.imul(n, 0x9e3779b1) >>> 0
  const meta = {page: mixed % 300, author: {name: `author ${mixed % 97}`}}
  return {_id: String(n), price: (mixed / 2 ** 32) * 1_000, source: `source ${n % 1_000}`, meta, v: [n, 1]}
}

export async function questionSection({manyDocuments}: Settings): Promise<Row[]> {
  const directory = await mkdtemp(join(tmpdir(), 'bench-questions-'))
  const cluster = await WholeCluster.start({directory})
  const ask = (path: string, body: object) =>
    cluster.ask('POST', `${path}?timeout=600000`, path === addFields ? body : {...at, ...body})
  try {
    await cluster.ask('POST', '/dbs/db')
    await cluster.ask('POST', '/dbs/db/spaces', {name: at.space_name, replica_num: 1, fields})
    const sizes = [Math.ceil(manyDocuments / 10), manyDocuments]
    const times = new Map(Object.keys(questions).map((what) => [what, [] as string[]]))
    let loaded = 0
    for (const size of sizes) {
      progress(`loading ${size} documents`)
      while (loaded < size) {
        const documents = Array.from({length: Math.min(batchDocuments, size - loaded)}, () => documentOf(loaded++))
        await ask('/document/upsert', {documents})
      }
      await ask('/index/flush', {})
      for (const [what, question] of Object.entries(questions)) {
        const took: number[] = []
        for (let round = 0; round < rounds; round++) {
          const startedAt = performance.now()
          await ask(...question(round))
          took.push(performance.now() - startedAt)
        }
        times.get(what)?.push(`${median(took).toFixed(1)} ms`)
      }
    }
    return [...times].map(([what, figures]) => ({
      what: `${what}, among ${sizes.join(' and ')}`,
      figure: figures.join(', '),
    }))
  } finally {
    await cluster.process.end('SIGKILL')
    await rm(directory, {recursive: true, force: true, maxRetries: 5})
  }
}
