/** Arrays of strings come back as they were written, also the empty one and those that look like it. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, test} from 'vitest'
import {Client} from '../../src/client/client.js'
import {runJson} from '../harness/run-cli.js'
import {WholeCluster} from '../harness/whole-cluster.js'

const arrays = [[], [''], ['', ''], ['', 'a', ''], ['a', 'a'], ['\u0001'], ['%'], ['%-'], ['\u0000'], [' ']]
const written = arrays.map((tags, at) => ({_id: `d${at}`, tags, maybe: tags, bare: tags}))
const ids = written.map(({_id}) => _id)
const fields = ['tags', 'maybe', 'bare']

async function expectAsWritten({url}: WholeCluster, name: string): Promise<void> {
  const space = new Client(url, {password: 'secret'}).space('db', name)
  const scrolled = async (filter?: object) => {
    const all = []
    for await (const document of space.scroll({fields, ...filter})) all.push(document)
    return all
  }
  expect(await space.get(ids, {fields})).toEqual(written)
  expect(await scrolled()).toEqual(written)
  expect(await space.search({vectors: {v: [0, 0]}, fields})).toMatchObject(written)
  for (const field of ['tags', 'maybe']) {
    for (const operator of ['IN', 'NOT IN']) {
      const filter = {operator: 'AND', conditions: [{field, operator, value: ['']}]}
      expect(await scrolled({filter})).toEqual(written.filter(({tags}) => tags.includes('') === (operator === 'IN')))
    }
  }
}

test('through partial updates, a crash and a backup', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'string-arrays-'))
  let cluster = await WholeCluster.start({directory})
  try {
    const client = new Client(cluster.url, {password: 'secret'})
    await client.createDb('db')
    await client.createSpace('db', {
      ...{name: 'space', replica_num: 1},
      fields: [
        {name: 'tags', type: 'string_array', index: {type: 'INVERTED'}},
        {name: 'maybe', type: 'string_array', nullable: true, index: {type: 'BITMAP'}},
        {name: 'bare', type: 'string_array'},
        {name: 'v', type: 'vector', dimension: 2, index: {type: 'FLAT', params: {metric_type: 'L2'}}},
      ],
    })
    const space = client.space('db', 'space')
    await space.upsert(written.map((document) => ({...document, tags: ['before'], v: [9, 9]})))
    await space.upsert(written.map(({_id, tags}) => ({_id, tags})))
    await space.upsert(ids.map((_id, at) => ({_id, v: [at, 0]})))
    await expectAsWritten(cluster, 'space')

    await cluster.process.end('SIGKILL')
    cluster = await WholeCluster.start({directory})
    await expectAsWritten(cluster, 'space')

    const place = join(directory, 'backup')
    for (const words of [
      ['create', 'db/space', '--to', place],
      ['restore', 'db/space', '--from', place, '--as', 'db/back'],
    ]) {
      const {code, body} = await runJson(['backup', ...words, '--conf', cluster.conf])
      expect(code, JSON.stringify(body)).toBe(0)
    }
    await expectAsWritten(cluster, 'back')
  } finally {
    await cluster.process.end()
    await rm(directory, {recursive: true, force: true, maxRetries: 5})
  }
})
