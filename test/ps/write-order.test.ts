/** Each write begins while the one before is not yet durable, so its first read has the former state. `n` is the tenant. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, test} from 'vitest'
import type {Document} from '../../src/entity/document.js'
import {partitionId} from '../../src/entity/ids.js'
import {systemDisk} from '../../src/env/disk.js'
import {encodeDocuments} from '../../src/rpc/document-codec.js'
import {part, whole} from './fixtures.js'
import {type OneServer, serverOn} from './one-server.js'

let root: string
let server: OneServer
const writes = () => server.partition().writes
const upsert = (...documents: Document[]) => writes().upsert(encodeDocuments(documents))
const at = {partitionId: partitionId(1)}
const filter = {operator: 'AND', conditions: [{field: 'n', operator: '=', value: 1}]} as const
const mine = (id: string) => part(id, {n: 1, s: 'mine'}, [1, 1])

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'write-order-'))
  server = await serverOn(root, systemDisk)
  await upsert(whole('a', 1), whole('b', 1))
})
afterEach(async () => {
  await server.stop()
  await rm(root, {recursive: true})
})

async function stored(): Promise<string[]> {
  const documents = await server.partition().reads.get(['a', 'b'], {fields: ['n', 's'], vectors: []})
  return documents.map(({id, fields}) => `${id} ${fields.n} ${fields.s}`)
}

const ofTenant = {
  delete: async () => (await writes().deleteByFilter({...at, filter, limit: 10})).deleted.length,
  update: async () => {
    const changes = encodeDocuments([part('any', {n: 1, s: 'mine'})])
    return (await writes().updateByFilter({...at, filter, from: 0, to: null, changes})).updated
  },
  upsert: async () => {
    const documents = encodeDocuments([mine('a'), mine('b')])
    return (await writes().upsertKeeping({...at, documents, keeps: ['n']})).filter(({code}) => code === 0).length
  },
}

test.each([
  ['delete', ['a 2 s2']],
  ['update', ['a 2 s2', 'b 1 mine']],
  ['upsert', ['a 2 s2', 'b 1 mine']],
] as const)('a tenant’s %s spares an id that an earlier entry gives to another tenant', async (verb, left) => {
  const [, , count] = await Promise.all([writes().delete(['a']), upsert(whole('a', 2)), ofTenant[verb]()])
  expect([count, await stored()]).toEqual([1, left])
})

test('a write that arrives during a check comes after the write that is checked', async () => {
  const [count] = await Promise.all([ofTenant.upsert(), upsert(whole('a', 2)), writes().delete(['b'])])
  expect([count, await stored()]).toEqual([2, ['a 2 s2']])
})

test('of two tenants that create the same id, the second is refused', async () => {
  const create = (n: number) =>
    writes().upsertKeeping({...at, documents: encodeDocuments([whole('c', n)]), keeps: ['n']})
  expect(await Promise.all([create(1), create(2)])).toMatchObject([[{code: 0}], [{code: 404}]])
})

test('a delete checks more ids again than one read of the engine takes', async () => {
  await upsert(...Array.from({length: 10_500}, (_, n) => whole(`d${n}`, 1)))
  const [, {deleted}] = await Promise.all([
    upsert(whole('a', 2)),
    writes().deleteByFilter({...at, filter, limit: 20_000}),
  ])
  expect([deleted.length, await stored()]).toEqual([10_501, ['a 2 s2']])
})
