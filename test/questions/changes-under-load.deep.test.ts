/** Fields are added, widened and dropped while clients write and search, and segments are flushed and merged. */
import {setTimeout as delay} from 'node:timers/promises'
import {expect, test} from 'vitest'
import {startDatabase} from '../../src/database.js'
import {SeededRandom, testSeed} from '../harness/random.js'
import {until} from '../harness/until.js'

const graph = {type: 'HNSW', params: {metric_type: 'Cosine'}} as const

test('no request fails, and no document is lost', {timeout: 300_000}, async () => {
  await using database = await startDatabase({servers: 3})
  const random = new SeededRandom(testSeed())
  const vector = () => Float32Array.from({length: 16}, () => random.next() - 0.5)
  await database.client.createDb('db')
  await database.client.createSpace('db', {
    name: 'items',
    fields: [
      {name: 'n', type: 'integer', index: {type: 'INVERTED'}},
      {name: 'v', type: 'vector', dimension: 16, index: graph},
    ],
  })
  const items = database.client.space('db', 'items')
  const {schema} = items
  let written = 0
  const write = (count: number) =>
    items.upsert(Array.from({length: count}, () => ({_id: `${written}`, n: written++, v: vector()})))
  const filter = {operator: 'AND', conditions: [{field: 'n', operator: '>=', value: 10}]} as const
  const partition = async () => (await schema.describe()).partitions?.[0]
  await write(6_000)
  await until('all is indexed', async () => (await partition())?.index_num === written)

  await schema.addFields([{name: 'second', type: 'vector', dimension: 16, index: graph}])
  const second = vector()
  expect(await items.search({vectors: {second}})).toEqual([])
  await until('all is indexed again', async () => (await partition())?.index_num === written)
  await items.upsert([{_id: '7', second}])

  let isChanging = true
  const repeat = async (request: () => Promise<unknown>) => {
    while (isChanging) await Promise.all([request(), delay(10)])
  }
  const change = async () => {
    for (let round = 0; round < 8; round++) {
      await schema.addFields([{name: 'note', type: round % 2 ? 'json' : 'long', index: {type: 'INVERTED'}}])
      await items.update({
        filter: {operator: 'AND', conditions: [{field: 'n', operator: '<', value: 200}]},
        set: {note: 1},
      })
      if (round === 2 || round === 5) await schema.widenField('n', round === 2 ? 'long' : 'double')
      await schema.maintain(round % 3 === 0 ? 'forcemerge' : 'flush')
      expect(
        await items.count({filter: {operator: 'AND', conditions: [{field: 'note', operator: '=', value: 1}]}}),
      ).toBe(200)
      await schema.dropField('note')
    }
  }
  await Promise.all([
    change().finally(() => {
      isChanging = false
    }),
    repeat(() => write(20)),
    repeat(async () => expect(await items.search({vectors: {v: vector()}, filter, limit: 200})).toHaveLength(200)),
    repeat(async () =>
      expect((await items.query({sort: [{field: 'n'}], filter, limit: 200})).documents[0]?.n).toBe(10),
    ),
  ])
  const stored = new Map<string, unknown>()
  for await (const {_id, ...fields} of items.scroll()) stored.set(_id, fields)
  expect(stored).toEqual(new Map(Array.from({length: written}, (_, n) => [`${n}`, {n}])))
  await schema.maintain('forcemerge')
  await until('all is merged', async () => (await partition())?.index_num === written)
  expect(await items.search({vectors: {second}})).toMatchObject([{_id: '7', _score: expect.closeTo(1)}])
})
