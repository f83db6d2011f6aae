/** Backups in the layout of Vearch, in a directory. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {crc32} from 'node:zlib'
import {afterEach, beforeEach, expect, test} from 'vitest'
import {listBackedUpPartitions, listDocumentBackups, verifyBackups} from '../../src/admin/topics/backup/list-backups.js'
import type {ObjectStore} from '../../src/backup/object-calls.js'
import {openObjectStore} from '../../src/backup/object-store.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'

const prefix = 'vearch/backup/shop/items/202601020304'
const wanted = {cluster: null, db: 'shop', space: 'items', version: null}
const ended = '2026-01-02T03:04:05.000Z'
let directory: string
let store: ObjectStore

const write = (key: string, text: string) => store.write(`${prefix}/${key}`, Buffer.from(text))
const verdicts = async () => (await verifyBackups(store, wanted, new AbortController().signal)).rows

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'vearch-backup-'))
  store = openObjectStore({kind: 'directory', path: directory}, systemEnv(silentLog))
  await write('items.schema', JSON.stringify({partitions: [{id: 4}, {id: 5}]}))
  for (const id of [4, 5]) {
    await write(`${id}/data/000021.sst`, 'table')
    const files = [
      {s3_path: `${prefix}/${id}/data/000021.sst`, size: 5, crc32: crc32('table').toString(16).padStart(8, '0')},
    ]
    await write(`${id}/partition_meta.json`, JSON.stringify({files, completed_at: ended}))
  }
})
afterEach(() => rm(directory, {recursive: true, force: true}))

test('it is listed, shown and verified', async () => {
  expect((await listDocumentBackups(store, wanted)).rows).toMatchObject([
    {product: 'Vearch', time: ended, bytes: 10, partitions: 2, documents: null, error: null},
  ])
  expect((await listBackedUpPartitions(store, wanted)).rows).toMatchObject([{partition: 4}, {partition: 5}])
  expect(await verdicts()).toMatchObject([{verdict: 'whole'}])
})

test.each([
  ['a changed file', () => write('5/data/000021.sst', 'fable')],
  ['a lost file', () => store.remove(`${prefix}/5/data/000021.sst`)],
  ['a partition that was not completed', () => write('5/partition_meta.json', '{"files": []}')],
  ['a list of files that is cut off', () => write('5/partition_meta.json', '{"fil')],
  ['a lost schema', () => store.remove(`${prefix}/items.schema`)],
])('%s is damage', async (_, damage) => {
  await damage()
  expect(await verdicts()).toMatchObject([{verdict: 'damaged'}])
})
