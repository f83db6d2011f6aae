/** Random schemas, writes, changes of fields and requests on a real database give what `reference.ts` says. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, test} from 'vitest'
import {type Database, startDatabase} from '../../src/database.js'
import {stringifyJson} from '../../src/entity/json.js'
import {SeededRandom, testSeed} from '../harness/random.js'
import {until} from '../harness/until.js'
import {ask} from './ask.js'
import {RandomSpace} from './random-space.js'
import {facetOf, holds, type Key, order, type Stored, sorted, valuesAt} from './reference.js'

const seed = testSeed()
let directory: string
let database: Database
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'questions-'))
  database = await startDatabase({directory, servers: 3})
  await database.client.createDb('db')
})
afterAll(async () => {
  await database?.stop()
  await rm(directory, {recursive: true, force: true})
})

const idsOf = (documents: readonly Stored[]) => documents.map(({_id}) => _id)
const vector = {name: 'v', type: 'vector', dimension: 2, index: {type: 'FLAT', params: {metric_type: 'L2'}}}

class Trial {
  readonly space: RandomSpace
  readonly path: string

  constructor(
    readonly name: string,
    readonly random: SeededRandom,
  ) {
    this.space = new RandomSpace(random)
    this.path = `/dbs/db/spaces/${name}`
  }

  post(path: string, body: object = {}) {
    return ask(database.url, 'POST', path, {db_name: 'db', space_name: this.name, ...body})
  }

  read(verb: string, body: object) {
    return this.post(`/document/${verb}`, {load_balance: 'leader', ...body})
  }

  selection() {
    const filters = this.space.filter()
    return {filters, found: [...this.space.documents.values()].filter((document) => holds(document, filters))}
  }

  async change(): Promise<void> {
    const {space, random, path} = this
    const kind = random.pick(['add', 'add', 'drop', 'widen', 'flush', 'flush', 'forcemerge', 'update', 'delete'])
    const {filters, found} = this.selection()
    if (kind === 'add') {
      const field = space.addField()
      if (field !== null) await ask(database.url, 'POST', `${path}/fields`, {fields: [field]})
      const isBuilt = () =>
        this.read('count', {
          filters: {operator: 'AND', conditions: [{field: 'words', operator: 'HAS PHRASE', value: 'a'}]},
        })
      if (field?.name === 'words') await until('the index is built', () => isBuilt().then(Boolean, () => false))
    } else if (kind === 'drop') {
      if (space.fields.length > 3) await ask(database.url, 'DELETE', `${path}/fields/${space.dropField()}`)
    } else if (kind === 'widen') {
      const field = space.widenField()
      if (field !== null) await ask(database.url, 'PUT', `${path}/fields/${field.name}`, {type: field.type})
    } else if (kind === 'update') {
      const {field} = space.place()
      const set = {[field.name]: space.value(field)}
      const total = found.filter((one) => stringifyJson(one[field.name]) !== stringifyJson(set[field.name])).length
      expect(await this.post('/document/update', {filters, set})).toEqual({total})
      for (const one of found) space.documents.set(one._id, {...one, ...set})
    } else if (kind === 'delete') {
      expect(await this.post('/document/delete', {filters, all: true})).toEqual({total: found.length})
      for (const {_id} of found) space.documents.delete(_id)
    } else await this.post(`/index/${kind}`)
  }

  async question(): Promise<void> {
    const {space, random} = this
    const {filters, found} = this.selection()
    const facets = [0, 3, 50].map((limit) => ({field: space.place().name, limit}))
    const key = (): Key => ({
      field: space.place().name,
      order: random.pick(['asc', 'desc']),
      missing: random.pick(['_first', '_last']),
    })
    const keys = random.below(2) === 0 ? [key()] : [key(), key()]
    const shown = stringifyJson({filters, facets, keys, fields: space.fields})
    expect(await this.read('count', {filters, facets}), shown).toEqual({
      total: found.length,
      facets: facets.map(({field, limit}) => facetOf(found, field, limit)),
    })
    const query = {
      filters,
      sort: keys.map(({field, ...how}) => ({[field]: how})),
      limit: 20 + random.below(60),
      fields: ['_id'],
    }
    const paged: Stored[] = []
    for (let cursor = null; cursor !== null || paged.length === 0;) {
      const page: {documents: Stored[]; cursor: string | null} = await this.read('query', {...query, cursor})
      if (paged.push(...page.documents) === 0) break
      cursor = page.cursor
    }
    expect(idsOf(paged), shown).toEqual(idsOf(sorted(found, keys)))
    await this.#searches(filters, found, shown)
  }

  async #searches(filters: object, found: readonly Stored[], shown: string): Promise<void> {
    const first = (document: Stored, field: string) => Number(Object(document[field])[0])
    const nearest = found.toSorted((a, b) => first(a, 'v') - first(b, 'v') || order(a._id, b._id))
    const {field, name} = this.space.place()
    if (!['json', 'string_array'].includes(field.type) && name !== 'words') {
      const groups = [...new Set(nearest.flatMap((one) => valuesAt(one, name)))].slice(0, 3)
      const search = {filters, vectors: [{field: 'v', feature: [0, 1]}], limit: 3, group_by: {field: name, size: 2}}
      const [hits = []] = (await this.read('search', search)).documents
      expect(
        hits.map(({_id, _group}: Stored) => [_group, _id]),
        shown,
      ).toEqual(
        groups.flatMap((group) =>
          idsOf(nearest.filter((one) => one[name] === group).slice(0, 2)).map((id) => [group, id]),
        ),
      )
    }
    if (!this.space.fields.some(({name}) => name === 'extra')) return
    const [hits = []] = (await this.read('search', {filters, vectors: [{field: 'extra', feature: [1, 0]}], limit: 10}))
      .documents
    const best = found
      .filter(({extra}) => extra)
      .sort((a, b) => first(b, 'extra') - first(a, 'extra') || order(a._id, b._id))
    expect(idsOf(hits), shown).toEqual(idsOf(best.slice(0, 10)))
  }

  async compareAll(load_balance = 'leader'): Promise<void> {
    const {documents} = await this.read('query', {sort: ['_id'], limit: 1_000, vector_value: true, load_balance})
    expect(documents).toEqual(sorted([...this.space.documents.values()], []))
  }
}

const trials: Trial[] = []

test.each([1, 2, 3, 4])(`history %i of seed ${seed}`, {timeout: 300_000}, async (number) => {
  const trial = new Trial(`s${number}`, new SeededRandom(seed + number))
  const {name, space, random} = trial
  await ask(database.url, 'POST', '/dbs/db/spaces', {
    name,
    partition_num: 1 + (number % 3),
    replica_num: 2,
    fields: [vector, ...space.fields],
  })
  for (let round = 0; round < 25; round++) {
    const documents = Array.from({length: 1 + random.below(80)}, () => space.write())
    expect((await trial.post('/document/upsert', {documents})).total).toBe(documents.length)
    await trial.change()
    await trial.compareAll()
    for (let count = 0; count < 4; count++) await trial.question()
  }
  trials.push(trial)
})

test('new replicas, more partitions, a restore and a restart keep the documents of changed fields', {
  timeout: 300_000,
}, async () => {
  const [repartitioned, restored] = trials
  for (const trial of trials) await trial.post('/schedule/change_replicas', {method: 0})
  for (const trial of trials) for (let turn = 0; turn < 4; turn++) await trial.compareAll('not_leader')
  await ask(database.url, 'PUT', repartitioned?.path ?? '', {partition_num: 4})
  const storage = {directory: join(directory, 'backups')}
  const completes = (path: string) =>
    until(path, async () => (await ask(database.url, 'GET', path)).status === 'completed')
  const {version_id: version} = await ask(database.url, 'POST', `/backup${restored?.path}`, {
    command: 'backup',
    ...storage,
  })
  await completes(`/backup${restored?.path}/versions/${version}/progress`)
  await ask(database.url, 'DELETE', restored?.path ?? '')
  await ask(database.url, 'POST', `/backup${restored?.path}`, {command: 'restore', ...storage})
  await completes(`/restore${restored?.path}/progress`)
  await database.stop()
  database = await startDatabase({directory, servers: 3})
  for (const trial of trials) {
    await trial.post('/document/upsert', {documents: [trial.space.write()]})
    await trial.compareAll()
    await trial.question()
  }
})
