/** Searches, types and refusals on a database inside the test, through the client where it has the request. */
import {afterAll, beforeAll, describe, expect, onTestFinished, test, vi} from 'vitest'
import type {DocumentSearch, SpaceClient} from '../../src/client/client.js'
import {type Database, startDatabase} from '../../src/database.js'
import {ThreadShare} from '../../src/env/tasks/thread-share.js'
import {ask} from './ask.js'

interface Note {
  text: string
  source: string
  big: bigint | number
  meta: object | null
  a: number[]
  b: number[]
}

let database: Database
let notes: SpaceClient<Note>
const post = (verb: string, body: object) =>
  ask(database.url, 'POST', `/document/${verb}`, {db_name: 'db', space_name: 'notes', ...body})
const found = async (search: DocumentSearch<Note>) => (await notes.search(search)).map(({_id}) => _id)
const cosine = {type: 'HNSW', params: {metric_type: 'Cosine'}} as const

beforeAll(async () => {
  database = await startDatabase()
  await database.client.createDb('db')
  await database.client.createSpace('db', {
    name: 'notes',
    partition_num: 2,
    fields: [
      {name: 'text', type: 'string', index: {type: 'FTS', params: {analyzer: 'english'}}},
      {name: 'source', type: 'string', index: {type: 'INVERTED'}},
      {name: 'big', type: 'long'},
      {name: 'meta', type: 'json', dynamic: true, index: {type: 'INVERTED'}},
      {name: 'a', type: 'vector', dimension: 2, index: cosine},
      {name: 'b', type: 'vector', dimension: 2, nullable: true, index: cosine},
    ],
  })
  notes = database.client.space<Note>('db', 'notes')
  await notes.upsert([
    {_id: 'east', text: 'Restoring a backup', source: 'x', a: Float32Array.of(5, 0), b: [0, 1], big: 2n ** 62n + 1n},
    {_id: 'near', text: 'the backup was restored', source: 'x', a: [5, 0.2]},
    {_id: 'between', text: '😀 ERR-42 again', source: 'y', a: [1, 1], b: [1, 1]},
    {_id: 'north', text: 'err 7, 42 and 42', source: 'z', a: [0, 3], b: [1, 0]},
  ])
})
afterAll(() => database?.stop())

describe('a search', () => {
  test('by Cosine scores the angle', async () => {
    const hits = await notes.search({vectors: {a: Float32Array.of(9, 0)}, fields: ['big']})
    expect(hits.map(({_score}) => _score.toFixed(2))).toEqual(['1.00', '1.00', '0.71', '0.00'])
    expect(hits[0]?.big).toBe(2n ** 62n + 1n)
  })

  test.each<[string, DocumentSearch<Note>]>([
    ['a vector', {vectors: {a: [1, 0]}}],
    ['a text', {texts: {text: 'restore'}}],
    ['both', {vectors: {a: [1, 0]}, texts: {text: 'restore'}}],
    ['the groups of a vector', {vectors: {a: [1, 0]}, groupBy: {field: 'source'}}],
  ])('for many hits of %s makes no call that counts as a small read, to which it would give way', async (_, search) => {
    const noted = vi.spyOn(ThreadShare.prototype, 'noteSmallRequest')
    onTestFinished(() => noted.mockRestore())
    expect(await found({...search, limit: 500})).toContain('east')
    expect(noted).not.toHaveBeenCalled()
    await found({...search, limit: 5})
    expect(noted).toHaveBeenCalled()
  })

  test.each<[string, DocumentSearch<Note>, string[]]>([
    ['by a stored document leaves it out', {vectors: {a: {like: 'east'}}, limit: 2}, ['near', 'between']],
    ['with mmr passes over a near copy', {vectors: {a: [1, 0.01]}, limit: 2, mmr: {diversity: 0.8}}, ['east', 'north']],
    ['without diversity does not', {vectors: {a: [1, 0.01]}, limit: 2, mmr: {diversity: 0}}, ['east', 'near']],
    ['of a nullable vector finds those that have it', {vectors: {b: [-1, 0]}}, ['east', 'between', 'north']],
    ['of two fields intersects them', {vectors: {a: [1, 0], b: [1, 0]}, limit: 1}, []],
    [
      'or ranks their union',
      {vectors: {a: [1, 0], b: [1, 0]}, limit: 1, ranker: {type: 'RRFRanker', params: [1, 9]}},
      ['north'],
    ],
    [
      'counts the weight of a text',
      {vectors: {a: [1, 0]}, texts: {text: {text: 'restore', weight: 0.001}}, limit: 2},
      ['east', 'near'],
    ],
    ['of a vector', {vectors: {a: {vector: [0, 1], weight: 900}}, texts: {text: 'restore'}, limit: 1}, ['north']],
    [
      'and of a ranker',
      {vectors: {a: [0, 1]}, texts: {text: 'restore'}, limit: 1, ranker: {type: 'WeightedRanker', params: [900, 1]}},
      ['north'],
    ],
    [
      'of summed vectors',
      {vectors: {a: {vector: [0, 1], weight: 900}, b: [1, 0]}, texts: {text: 'restore'}, limit: 1},
      ['north'],
    ],
    ['which without one lose', {vectors: {a: [0, 1], b: [1, 0]}, texts: {text: 'restore'}, limit: 1}, ['east']],
    [
      'and of a ranker for summed vectors and a text',
      {
        vectors: {a: [0, 1], b: [1, 0]},
        texts: {text: 'restore'},
        limit: 1,
        ranker: {type: 'WeightedRanker', params: [1, 1, 0.001]},
      },
      ['north'],
    ],
    ['finds stems', {texts: {text: 'restore'}}, ['east', 'near']],
    ['ranks a whole identifier first', {texts: {text: 'err-42'}}, ['between', 'north']],
    ['for all words', {texts: {text: {text: 'again 42', match: 'all'}}}, ['between']],
    ['for a phrase', {texts: {text: {text: 'backups was', match: 'phrase'}}}, ['near']],
    [
      'skips groups by its offset',
      {vectors: {a: [1, 0]}, groupBy: {field: 'source', size: 2}, offset: 1, limit: 1},
      ['between'],
    ],
  ])('%s', async (_, search, ids) => {
    expect(await found(search)).toEqual(ids)
  })

  test('marks the matching places', async () => {
    const hits = await notes.search({texts: {text: 'ERR-42'}, highlight: true, fields: [], limit: 1})
    expect(hits).toMatchObject([{text: '😀 ERR-42 again', _matches: {text: [[2, 8]]}}])
  })

  test('names the keys that had no effect', async () => {
    const vectors = [{field: 'a', feature: [1, 0], weight: 2, index_type: 'HNSW'}]
    const {ignored} = await post('search', {
      vectors,
      explain: true,
      sort: ['source'],
      l2_sqrt: true,
      index_params: {efSearch: 9, qb: 1},
    })
    expect(ignored).toEqual(['l2_sqrt', 'sort', 'vectors[0].index_type', 'vectors[0].weight', 'index_params.qb'])
    expect((await post('query', {document_ids: ['east'], vectors, explain: true})).ignored).toEqual(['vectors'])
  })
})

describe('a space for text alone', () => {
  let texts: SpaceClient<{text: string; source: string; n: number}>
  const fields = [
    {name: 'text', type: 'string', index: {type: 'FTS'}},
    {name: 'source', type: 'string', index: {type: 'INVERTED'}},
    {name: 'n', type: 'integer', index: {type: 'INVERTED'}},
  ] as const
  const filter = {operator: 'AND', conditions: [{field: 'n', operator: '>=', value: 0}]} as const

  beforeAll(async () => {
    await database.client.createSpace('db', {name: 'texts', partition_num: 2, fields})
    texts = database.client.space('db', 'texts')
    const common = Array.from({length: 3_000}, (_, n) => ({_id: `c${n}`, text: 'lamp', source: 'common', n}))
    await texts.upsert([
      ...common,
      ...[1, 2, 3].map((n) => ({_id: `r${n}`, text: 'an old lamp', source: `rare ${n % 2}`, n: 2_999})),
    ])
  })

  test('has groups behind one with thousands of better hits', async () => {
    const hits = await texts.search({texts: {text: 'lamp'}, groupBy: {field: 'source', size: 2}, limit: 5})
    expect(hits.map(({_id}) => _id)).toEqual(['c0', 'c1', 'r1', 'r3', 'r2'])
  })

  test('counts exactly, although partitions send only some of their values', async () => {
    const {n, source} = await texts.facets(['n', 'source'], {limit: 1})
    expect(n).toEqual({values: [{value: 2_999, count: 4}], min: 0, max: 2_999})
    expect(source.values).toEqual([{value: 'common', count: 3_000}])
    expect((await texts.facets(['n'], {limit: 2})).n.approximate).toBe(true)
  })

  test('is updated and deleted to the end by one request each, and a racing update brings nothing back', async () => {
    const own = {space_name: 'texts', filters: filter}
    expect(await post('update', {...own, set: {source: 'new'}})).toEqual({total: 3_003})
    expect(await post('update', {...own, set: {source: 'new'}})).toEqual({total: 0})
    const [deleted] = await Promise.all([
      post('delete', {...own, all: true}),
      texts.update({filter, set: {text: 'late'}}),
    ])
    expect([deleted, await texts.count()]).toEqual([{total: 3_003}, 0])
  })
})

test('a string with an index in the list of the space may be as long as any', async () => {
  const indexes = [{name: 'exact', type: 'INVERTED', field_name: 'text'}] as const
  await database.client.createSpace('db', {
    name: 'long',
    fields: [{name: 'text', type: 'string', index: {type: 'FTS'}}],
    indexes,
  })
  const [long, text] = [database.client.space('db', 'long'), 'x'.repeat(65_534)]
  await long.upsert([{text: `${text}a`}, {text: `${text}b`}])
  await long.schema.maintain('flush')
  expect(
    await long.count({filter: {operator: 'AND', conditions: [{field: 'text', operator: '=', value: `${text}a`}]}}),
  ).toBe(1)
})

test('a dynamic field takes unknown keys, and JSON comes back as it was', async () => {
  const meta = {deep: [{id: -(10n ** 30n)}, null, 0.1, '😀'], floats: [1, 2, 3, 4, 5, 6, 7, 0.1234567890123]}
  await post('upsert', {documents: [{_id: 'east', meta: {deep: meta.deep}, floats: meta.floats}]})
  const filter = {operator: 'AND', conditions: [{field: 'meta.deep.id', operator: '=', value: -(10n ** 30n)}]} as const
  expect((await notes.query({filter, sort: [{field: 'meta.floats'}], fields: ['meta']})).documents).toEqual([
    {_id: 'east', meta},
  ])
})

test.each([
  ['count', {facets: [{field: 'a'}]}, 'is a vector'],
  ['count', {facets: [{field: 'sorce'}]}, 'did you mean source?'],
  [
    'count',
    {filters: {operator: 'AND', conditions: [{field: 'big', operator: 'ONE OF', value: [1]}]}},
    'big needs a scalar index',
  ],
  [
    'count',
    {filters: {operator: 'AND', conditions: [{field: 'meta.x', operator: '=', value: {}}]}},
    'can not be compared with {}',
  ],
  ['query', {sort: ['source'], cursor: 'x'}, 'begin without a cursor'],
  ['query', {sort: [{source: {order: ['desc']}}]}, 'invalid sort'],
  ['query', {sort: [{source: {order: {toString: 1}}}]}, 'invalid sort'],
  ['search', {vectors: [{field: 'a', feature: [1, 0]}], index_params: 2n ** 70n}, 'it is not an object'],
  ['query', {sort: [{source: {ordr: 'desc'}}]}, 'option ordr; did you mean order?'],
  ['query', {sort: ['a']}, 'a vector can not be sorted by'],
  ['query', {sort: ['source'], group_by: {field: 'source'}}, 'unknown key "group_by"'],
  ['delete', {sort: ['source']}, 'sort has no effect here'],
  ['query', {texts: [{field: 'text', text: 'x'}]}, 'texts has no effect here'],
  ['update', {set: {source: 'x'}}, 'an update needs filters'],
  [
    'update',
    {set: {a: [1, 1]}, filters: {operator: 'AND', conditions: [{field: '_id', operator: '=', value: 1}]}},
    'can not set a',
  ],
  ['search', {vectors: [{field: 'b', document_id: 'near'}]}, 'has no vector in field:[b]'],
  ['search', {vectors: [{field: 'a', document_id: 'none'}]}, 'does not exist'],
  ['search', {texts: [{field: 'text', text: 'x'}], mmr: {}}, 'mmr takes one vector field'],
  ['upsert', {documents: [{_id: 'east', meta: {x: 1}, x: 2}]}, 'takes the unknown keys'],
])('%s refuses %o', async (verb, body, message) => {
  await expect(post(verb, body)).rejects.toThrow(message)
})

describe('values at the edges', () => {
  const postEdges = (verb: string, body: object) => post(verb, {space_name: 'edges', ...body})
  const near = [{field: 'a', feature: [1, 0]}]
  const ids = (documents: readonly {_id: string}[]) => documents.map(({_id}) => _id)
  const crowd = Array.from({length: 250}, (_, at) => `d${100 + at}`)

  beforeAll(async () => {
    await database.client.createSpace('db', {
      name: 'edges',
      partition_num: 2,
      fields: [
        {name: 'text', type: 'string', index: {type: 'FTS', params: {analyzer: 'standard'}}},
        {name: 'nanos', type: 'double', index: {type: 'INVERTED'}},
        {name: 'meta', type: 'json', index: {type: 'INVERTED'}},
        {name: 'a', type: 'vector', dimension: 2, index: cosine},
      ],
    })
    const nanos = 1.7e18 + 256
    await database.client
      .space('db', 'edges')
      .upsert([
        ...crowd.map((_id, at) => ({_id, nanos, meta: {g: at % 2 === 0 ? [] : {x: 1}}, a: [1, 0]})),
        {_id: 'x', nanos, text: '中华人民共和国成立了', meta: {g: 'B'}, a: [1, 1]},
        {_id: 'y', nanos, text: '猫が好きです', meta: {g: 'C'}, a: [0, 1]},
      ])
  })

  test.each(['asc', 'desc'])('a cursor in %s order passes each double above 2^53 once', async (order) => {
    const seen: string[] = []
    for (let page = 0, cursor: string | undefined; page < 3; page++) {
      const answer = await postEdges('query', {sort: [{nanos: order}], limit: 100, cursor})
      seen.push(...ids(answer.documents))
      cursor = answer.cursor ?? undefined
    }
    expect(seen).toEqual([...crowd, 'x', 'y'])
  })

  test('a sorted query by ids follows its cursor', async () => {
    const query = {document_ids: ['y', 'x', 'd100'], sort: [{_id: 'asc'}], page_size: 2, page_num: 1}
    const {cursor} = await postEdges('query', query)
    expect(await postEdges('query', {...query, cursor})).toMatchObject({documents: [{_id: 'y'}], cursor: null})
  })

  test('a flush takes the partition that it is given', async () => {
    const flush = (id: number) =>
      ask(database.url, 'POST', '/index/flush', {db_name: 'db', space_name: 'notes', partition_id: id})
    expect(await flush(1)).toEqual({_shards: {total: 1, successful: 1}})
    await expect(flush(999)).rejects.toThrow('999')
  })

  test('documents without a scalar at the path hide no group', async () => {
    const {documents} = await postEdges('search', {vectors: near, group_by: {field: 'meta.g'}, limit: 2})
    expect(ids(documents[0])).toEqual(['x', 'y'])
  })

  test.each([
    ['人民共和国', 'x'],
    ['猫が好き', 'y'],
  ])('the index finds the phrase %s inside a longer word', async (text, id) => {
    const {documents} = await postEdges('search', {texts: [{field: 'text', text, match: 'phrase'}]})
    expect(ids(documents[0])).toEqual([id])
  })
})

test('long texts that are no numbers, and names that are paths, are refused', async () => {
  const upsert = (big: string) => post('upsert', {documents: [{_id: 'east', big}]})
  await expect(upsert('1'.repeat(70_000))).rejects.toThrow('a string of 70000 characters is no long')
  const index = {database: '.', space: '..', field: 'big', index: {type: 'INVERTED'}}
  await expect(ask(database.url, 'POST', '/document/index', index)).rejects.toThrow('database should be a name')
})

test('an index with an empty list of field_names covers its field_name', async () => {
  const indexes = [{name: 'i', type: 'FLAT', field_name: 'v', field_names: []}]
  const fields = [{name: 'v', type: 'vector', dimension: 1}]
  await ask(database.url, 'POST', '/dbs/db/spaces', {
    name: 'listless',
    partition_num: 1,
    replica_num: 1,
    fields,
    indexes,
  })
  const space = database.client.space('db', 'listless')
  await space.upsert([{_id: 'a', v: [1]}])
  expect(await space.search({vectors: {v: [1]}})).toMatchObject([{_id: 'a'}])
})

test('the schema is changed through the client, which says what cannot be', async () => {
  const {schema} = notes
  await expect(schema.addFields([{name: 'text', type: 'string'}])).rejects.toThrow('can not be duplicate')
  await expect(schema.widenField('source', 'long')).rejects.toThrow('only integer to long or double')
  await schema.addFields([
    {name: 'made', type: 'date'},
    {name: 'c', type: 'vector', dimension: 2},
  ])
  await expect(post('upsert', {documents: [{_id: 'east', made: '2300-01-01'}]})).rejects.toThrow(
    '1677-09-22 to 2262-04-11',
  )
  await expect(schema.addIndexes([{name: 'c', field_name: 'c', ...cosine}])).rejects.toThrow(
    'Cosine needs normalised vectors',
  )
  await schema.dropField('a')
  await notes.upsert([{_id: 'new', text: 'needs no vector now'}])
  expect((await schema.indexes()).map(({field_name}) => field_name)).toEqual(['text', 'source', 'meta', 'b'])
  await schema.maintain('flush')
  await database.client.setAlias('current', 'db', 'notes')
  await database.client.setAlias('current', 'db', 'texts')
  expect(await database.client.aliases()).toMatchObject([{space_name: 'texts'}])
})

test('null in a schema counts as absent, and its unused keys may have integers of any size', async () => {
  const path = '/dbs/db/spaces/odd'
  const call = (method: string, to: string, body?: object) => ask(database.url, method, to, body)
  const plain = (name: string) => ({name, type: 'string', index: null, desc: 2n ** 70n})
  const index = {type: 'HNSW', field_name: null, field_names: null, params: {efSearch: {toString: 1}}}
  const composite = (name: string, ...field_names: string[]) => ({
    name,
    type: 'COMPOSITE',
    field_name: null,
    field_names,
  })
  await call('POST', '/dbs/db/spaces', {
    name: 'odd',
    replica_num: 1,
    fields: [plain('a'), {name: 'v', type: 'vector', dimension: 1, index}],
  })
  await call('POST', `${path}/fields`, {fields: [plain('b'), plain('c')]})
  const indexes = [
    composite('ab', 'a', 'b'),
    composite('bc', 'b', 'c'),
    {name: 'c', type: 'SCALAR', field_name: 'c', field_names: null},
  ]
  await call('POST', `${path}/indexes`, {indexes})
  await post('upsert', {space_name: 'odd', documents: [{_id: 'one', a: 'x', b: 'y', c: 'z', v: [1]}]})
  const filters = {operator: 'AND', conditions: [{field: 'c', operator: 'IN', value: ['z']}]}
  const search = {space_name: 'odd', vectors: [{field: 'v', feature: [1]}], filters}
  expect((await post('search', search)).documents).toMatchObject([[{_id: 'one', b: 'y'}]])
  expect((await call('GET', path)).schema.fields[0]).toEqual({name: 'a', type: 'string', desc: 2n ** 70n})
})

test('the compiler checks fields and filters', async () => {
  // @ts-expect-error no such type
  await expect(notes.schema.addFields([{name: 'x', type: 'vektor'}])).rejects.toThrow('vektor')
  const filter = {operator: 'AND', conditions: [{field: 'big', operator: 'PREFIX', value: '1'}]} as const
  // @ts-expect-error a number has no prefix
  await expect(notes.count({filter})).rejects.toThrow('PREFIX')
})

test('several databases run at once, and one ends with its scope', async () => {
  const used = async () => {
    await using other = await startDatabase()
    await other.client.createDb('same')
    return other.url
  }
  const [url] = await Promise.all([used(), used()])
  await expect(fetch(url)).rejects.toThrow()
})
