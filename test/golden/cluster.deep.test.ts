/**
 * Opens the data directory of a whole cluster that a released version wrote, and whose servers were killed.
 * `format-<name>-cluster/` has the directory, the answers that its clients received, and from `1-entries-2` on a
 * backup. A new format adds a directory beside the existing ones, which never change:
 *
 *     GOLDEN=write npm run test:deep -- test/golden/cluster
 *
 * lets the program of this checkout write the newest one, in place of what is there, together with that of `golden.test.ts`. The
 * commit is recorded in `acknowledged.json`. The documents of `format-1*` are in zvec, so opening these converts them.
 */
import {execFile} from 'node:child_process'
import {existsSync} from 'node:fs'
import {mkdir, mkdtemp, readdir, readFile, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {promisify} from 'node:util'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {compareScores} from '../../src/engine/metric.js'
import {isObject, parseJson, stringifyJson} from '../../src/entity/json.js'
import {basic, binary} from '../harness/cluster.js'
import {hasAvx2} from '../harness/has-avx2.js'
import {runJson} from '../harness/run-cli.js'
import {scoreOf} from '../harness/score-of.js'
import {until} from '../harness/until.js'
import {WholeCluster} from '../harness/whole-cluster.js'
import {writeOneServer} from './one-server-data.js'
import {fillCluster, serversOfCluster, type WrittenCluster, type WrittenDocument} from './released-cluster.js'

const run = promisify(execFile)
const here = import.meta.dirname
const newest = 'format-2-cluster'
const isWriting = process.env.GOLDEN === 'write'
const found = (await readdir(here)).filter((name) => /^format-.+-cluster$/.test(name))
const formats = isWriting ? [newest] : found
/** zvec opens its compressed indexes only with AVX2. */
const opensHere = (name: string) => name !== 'format-1-entries-2-cluster' || hasAvx2()
/** Limit on the ids of one query. */
const idsMax = 400
/** The options for `tar`. Locks name a process of the machine that wrote them. */
const packing = ['--create', '--gzip', '--sparse', '--exclude=LOCK.*']

if (isWriting) {
  it('writes the present format', {timeout: 900_000}, async () => {
    const directory = await mkdtemp(join(tmpdir(), 'golden-cluster-'))
    const commit = (await run('git', ['-C', here, 'rev-parse', 'HEAD'])).stdout.trim()
    const cluster = await WholeCluster.start({directory, servers: serversOfCluster})
    const to = ['--to', join(directory, 'backup'), '--conf', cluster.conf]
    const backUp = (db: string) => run(process.execPath, [binary, 'backup', 'create', db, ...to])
    const written = await fillCluster(cluster, backUp).finally(() => cluster.process.end('SIGKILL'))
    await mkdir(join(here, newest), {recursive: true})
    for (const part of ['data', 'backup'])
      await run('tar', [...packing, `--file=${join(here, newest, `${part}.tar.gz`)}`, '-C', directory, part])
    // One document per line.
    const text = stringifyJson({commit, ...written}).replaceAll('{"_id":', '\n{"_id":')
    await writeFile(join(here, newest, 'acknowledged.json'), `${text}\n`)
    await rm(directory, {recursive: true, force: true})
    await writeOneServer(join(here, 'format-2-last-terms'))
  })
}

describe.each(formats.filter(opensHere))('%s', (name) => {
  let directory: string
  let cluster: WholeCluster
  let expected: WrittenCluster
  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'golden-cluster-'))
    expected = parseJson(await readFile(join(here, name, 'acknowledged.json'), 'utf8')) as WrittenCluster
    await unpack('data')
    cluster = await WholeCluster.start({directory, servers: serversOfCluster})
  })
  afterAll(async () => {
    await cluster?.process.end('SIGKILL')
    await rm(directory, {recursive: true, force: true})
  })

  const unpack = (part: string) =>
    run('tar', ['--extract', `--file=${join(here, name, `${part}.tar.gz`)}`, '-C', directory])
  const named = (space: string, db = expected.db) => ({db_name: db, space_name: space})

  async function documentsOf(space: string, ids: readonly string[], db?: string): Promise<readonly WrittenDocument[]> {
    const documents: WrittenDocument[] = []
    for (let from = 0; from < ids.length; from += idsMax) {
      const some = ids.slice(from, from + idsMax)
      const query = {...named(space, db), document_ids: some, vector_value: true, load_balance: 'leader'}
      documents.push(...(await cluster.ask<{documents: WrittenDocument[]}>('POST', '/document/query', query)).documents)
    }
    return documents
  }

  async function expectWhole(spaces = expected.spaces, db = expected.db): Promise<void> {
    for (const {name: space, documents, deleted} of spaces) {
      const ids = documents.map(({_id: id}) => id)
      const isServed = () =>
        documentsOf(space, ids, db).then(
          () => true,
          () => false,
        )
      await until(`${space} is served`, isServed, 60_000)
      expect(await documentsOf(space, ids, db)).toEqual(documents)
      if (deleted.length > 0) expect(await documentsOf(space, deleted, db)).toEqual([])
    }
  }

  async function expectSearchable(spaces = expected.spaces, db = expected.db): Promise<void> {
    const indexes = spaces.flatMap((space) => space.vectors.map((field) => ({...space, field})))
    for (const {name: space, field, metric, documents} of indexes) {
      const vectors = documents.map((document) => Float32Array.from(document[field] as number[]))
      for (const feature of vectors.slice(0, 5)) {
        const search = {
          ...named(space, db),
          vectors: [{field, feature: [...feature]}],
          limit: 10,
          fields: ['_id'],
          load_balance: 'leader',
        }
        const answer = await cluster.ask<{documents: {_score: number}[][]}>('POST', '/document/search', search)
        const exact = vectors.map((vector) => scoreOf(metric, feature, vector))
        const best = exact.sort((a, b) => compareScores(metric, a, b)).slice(0, 10)
        expect([space, field, answer.documents[0]?.map(({_score: score}) => score)]).toEqual([space, field, best])
      }
    }
    const articles = spaces.find((space) => space.name === 'articles')
    if (articles !== undefined) await expectTextsAndNulls(articles.documents, db)
  }

  async function expectTextsAndNulls(documents: readonly WrittenDocument[], db: string): Promise<void> {
    const idsOf = (some: readonly WrittenDocument[]) => some.map(({_id: id}) => id).sort()
    const found = async (verb: string, question: object) => {
      const body = {...named('articles', db), ...question, limit: 100, load_balance: 'leader'}
      const answer = await cluster.ask<{documents: WrittenDocument[]}>('POST', `/document/${verb}`, body)
      return idsOf(answer.documents.flat())
    }
    for (const [text, word] of Object.entries({teak: 'Teak', creme: 'crème', 大学: '清华大学'})) {
      const matches = documents.filter(({title}) => String(title).includes(word))
      expect(await found('search', {texts: [{field: 'title', text}]})).toEqual(idsOf(matches))
    }
    const filters = {operator: 'AND', conditions: [{field: 'pages', operator: 'IS NULL'}]}
    expect(await found('query', {filters})).toEqual(idsOf(documents.filter(({pages}) => pages === null)))
  }

  it('has every acknowledged document, and none that was deleted', () => expectWhole())

  it('can be searched through every index', () => expectSearchable())

  it('has replicas with the same content', async () => {
    const verified = async () => (await runJson(['partitions', 'verify', '--deep', '--conf', cluster.conf])).body.data
    await until('all replicas are compared', async () => isEqual(await verified()), 60_000)
  })

  it('keeps no file of zvec', async () => {
    const paths = await readdir(join(directory, 'data'), {recursive: true})
    expect(paths.filter((path) => /manifest\.\d+$|clean\.json$|converting$/.test(path))).toEqual([])
  })

  it('has its aliases, accounts and settings', async () => {
    for (const [path, record] of Object.entries(expected.records))
      expect([path, await cluster.ask('GET', path)]).toEqual([
        path,
        isObject(record) ? expect.objectContaining(record) : record,
      ])
    const {name, password} = expected.reader
    const query = {db_name: expected.db, space_name: 'pictures', document_ids: ['g0']}
    const asReader = (verb: string) => cluster.ask('POST', `/document/${verb}`, query, basic(name, password))
    expect(await asReader('query')).toMatchObject({total: 1})
    await expect(asReader('delete')).rejects.toThrow()
  })

  it('accepts further writes, and has them after a clean stop', async () => {
    const added = expected.spaces.map(({name, documents: [first]}) => ({
      space: name,
      document: {...first, _id: 'added'},
    }))
    for (const {space, document} of added)
      await cluster.ask('POST', '/document/upsert', {...named(space), documents: [document]})
    expect(await cluster.process.end('SIGTERM')).toBe(0)
    cluster = await WholeCluster.start({directory, servers: serversOfCluster})
    await expectWhole()
    for (const {space, document} of added) expect(await documentsOf(space, ['added'])).toEqual([document])
  })

  it.runIf(existsSync(join(here, name, 'backup.tar.gz')))('has a backup that is restored whole', async () => {
    await unpack('backup')
    const from = ['--from', join(directory, 'backup'), '--conf', cluster.conf]
    for (const words of [['verify'], ['restore', expected.db, '--as', 'restored']]) {
      const {code, body} = await runJson(['backup', ...words, ...from])
      expect(code, JSON.stringify(body)).toBe(0)
    }
    await expectWhole(expected.backedUp, 'restored')
    await expectSearchable(expected.backedUp, 'restored')
  })
})

/** Some partitions cannot be compared while a replica is still behind. */
function isEqual(rows: readonly Readonly<Record<string, unknown>>[] | undefined): boolean {
  const verdicts = rows?.map(({verdict}) => verdict) ?? []
  expect(verdicts).not.toContain('different')
  return verdicts.length > 0 && verdicts.every((verdict) => verdict === 'equal')
}
