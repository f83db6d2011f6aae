/**
 * Searches for text among the sentences of `engine/embeddings.py`: the engine beside tantivy, both without a server, and then
 * whole requests for text, for a vector and for both.
 */
import {spawn} from 'node:child_process'
import {mkdtemp, readFile, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {createInterface} from 'node:readline'
import {segmentEngines} from '../../src/engine/segment-engine.js'
import {base64OfFloats} from '../../src/entity/base64-vector.js'
import {systemClock} from '../../src/env/clock.js'
import {systemDisk} from '../../src/env/disk.js'
import {packageRoot} from '../../src/env/process/package-root.js'
import {spaceOf} from '../../test/engine/spaces.js'
import {basic} from '../../test/harness/cluster.js'
import {inlineRuntime} from '../../test/harness/inline-runtime.js'
import {WholeCluster} from '../../test/harness/whole-cluster.js'
import {type DataSet, readDataSet} from '../engine/data-set.js'
import {topK} from '../engine/recall.js'
import type {Settings} from '../engine/settings.js'
import {Client, throughput} from '../http.js'
import {microsDuring} from '../process-figures.js'
import {at, indexAll} from '../space.js'
import {median, type Row} from '../table.js'

/** In the first rounds of the engines, V8 compiles this one, and that is not counted. */
const [rounds, warmUpRounds] = [9, 8]
const batch = 500
const clients = 4
const textField = {name: 'text', type: 'string', index: {name: 'text', type: 'FTS'}} as const

export async function textBench({folder, python}: Settings): Promise<Row[]> {
  const set = await readDataSet(join(folder, 'sentences-384'), null)
  const lines = (await readFile(join(folder, 'sentences.txt'), 'utf8')).split('\n')
  const texts = lines.slice(set.queries.length)
  // The two cut these words alike, and none is an operator of tantivy's queries.
  const words = lines.slice(0, set.queries.length).map((line) => line.match(/[a-z]+/g) ?? ['none'])
  const kinds = {
    'two words': words.map((all) => all.slice(0, 2).join(' ')),
    sentence: words.map((all) => all.join(' ')),
  }
  const directory = await mkdtemp(join(tmpdir(), 'bench-text-'))
  try {
    const compared = await engineRows(join(directory, 'engine'), python, texts, kinds)
    return [...compared, ...(await requestRows(directory, set, texts, kinds.sentence))]
  } finally {
    await rm(directory, {recursive: true, force: true, maxRetries: 5})
  }
}

function startTantivy(python: string, texts: readonly string[]) {
  const child = spawn(python, [join(packageRoot, 'bench', 'text', 'tantivy-searches.py')], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  // If it has ended, the next answer is missing.
  child.stdin.on('error', () => {}).write(`${JSON.stringify({texts, topK})}\n`)
  return {
    async micros(queries: readonly string[]): Promise<number> {
      child.stdin.write(`${JSON.stringify(queries)}\n`)
      const {done, value} = await lines.next()
      if (done) throw new Error(`${python} has not answered; it needs: pip install tantivy`)
      return Number(value)
    },
    stop: () => child.stdin.end(),
  }
}

/** The two take turns, because the speed of a virtual machine changes within seconds. */
async function engineRows(
  directory: string,
  python: string,
  texts: readonly string[],
  kinds: Readonly<Record<string, readonly string[]>>,
): Promise<Row[]> {
  const engine = await segmentEngines(inlineRuntime({clock: systemClock, disk: systemDisk}))(
    directory,
    spaceOf([textField]),
  )
  for (const [docid, text] of texts.entries()) {
    await engine.prepareWrite()
    engine.upsert([{id: String(docid), docid, fields: {text}, vectors: {}}])
  }
  await engine.buildIndex()
  const tantivy = startTantivy(python, texts)
  const rows: Row[] = []
  for (const [kind, queries] of Object.entries(kinds)) {
    const [own, other] = [[] as number[], [] as number[]]
    for (let round = -warmUpRounds; round < rounds; round++) {
      const otherMicros = await tantivy.micros(queries)
      const before = process.cpuUsage()
      for (const text of queries)
        await engine.searchText({field: 'text', text, topK, filter: null, projection: {fields: [], vectors: []}})
      const {user, system} = process.cpuUsage(before)
      if (round < 0) continue
      other.push(otherMicros)
      own.push((user + system) / queries.length)
    }
    const figure = `${Math.round(median(own))} µs; ${Math.round(median(other))} µs; ${(median(own) / median(other)).toFixed(2)}`
    rows.push({what: `${kind}: this engine; tantivy; their ratio`, figure})
  }
  tantivy.stop()
  await engine.close()
  return rows
}

async function requestRows(
  directory: string,
  set: DataSet,
  texts: readonly string[],
  queries: readonly string[],
): Promise<Row[]> {
  const cluster = await WholeCluster.start({directory})
  const client = new Client(cluster.url, clients, {authorization: basic('root', 'secret')})
  try {
    const index = {name: 'v', type: 'HNSW', params: {metric_type: 'InnerProduct', nlinks: 16}}
    const fields = [textField, {name: 'v', type: 'vector', dimension: set.dimension, index}]
    await cluster.ask('POST', `/dbs/${at.db_name}`)
    await cluster.ask('POST', `/dbs/${at.db_name}/spaces`, {
      name: at.space_name,
      partition_num: 1,
      replica_num: 1,
      fields,
    })
    for (let from = 0; from < texts.length; from += batch) {
      const documents = texts
        .slice(from, from + batch)
        .map((text, row) => ({_id: String(from + row), text, v: base64OfFloats(set.vector(from + row))}))
      await client.post('/document/upsert?timeout=60000', JSON.stringify({...at, documents}))
    }
    await indexAll(cluster, at.space_name, texts.length)
    const byText = (query: number) => ({texts: [{field: 'text', text: queries[query]}]})
    const byVector = (query: number) => ({
      vectors: [{field: 'v', feature: base64OfFloats(set.queries[query] as Float32Array)}],
    })
    const kinds = {
      vector: byVector,
      sentence: byText,
      hybrid: (query: number) => ({...byText(query), ...byVector(query)}),
      'hybrid, with all fields': (query: number) => ({...byText(query), ...byVector(query), fields: undefined}),
    }
    const rows: Row[] = []
    for (const [kind, search] of Object.entries(kinds)) {
      const bodies = queries.map((_, query) =>
        Buffer.from(JSON.stringify({...at, limit: topK, fields: ['_id'], ...search(query)})),
      )
      const [micros, rates] = [[] as number[], [] as number[]]
      const searchAll = async () => {
        rates.push(await throughput(clients, bodies, (body) => client.post('/document/search', body)))
      }
      for (let round = 0; round < rounds; round++) micros.push(await microsDuring(cluster.process.pid, searchAll))
      const figure = `${Math.round(median(micros) / bodies.length)} µs, ${Math.round(median(rates))}/s`
      rows.push({what: `a request, ${kind}`, figure})
    }
    return rows
  } finally {
    await client.close()
    await cluster.process.end('SIGKILL')
  }
}
