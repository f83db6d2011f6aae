import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, onTestFinished, test, vi} from 'vitest'
import {startDatabase} from '../../src/database.js'
import {PartitionWrites} from '../../src/ps/calls/partition-writes.js'
import {until} from '../harness/until.js'
import {ask} from '../questions/ask.js'

test('a backup lacks a dropped field, also if its partition has missed the change', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'missed-fields-'))
  onTestFinished(() => rm(directory, {recursive: true}))
  await using database = await startDatabase()
  const {client, url} = database
  await client.createDb('db')
  const v = {name: 'v', type: 'vector', dimension: 1, index: {type: 'FLAT'}} as const
  await client.createSpace('db', {name: 'items', fields: [v, {name: 'gone', type: 'string'}]})
  await client.space('db', 'items').upsert([{_id: 'a', v: [1], gone: 'value'}])

  const update = vi.spyOn(PartitionWrites.prototype, 'updateSpace').mockRejectedValueOnce(new Error('lost'))
  onTestFinished(() => update.mockRestore())
  await client.space('db', 'items').schema.dropField('gone')
  expect(update).toHaveBeenCalledOnce()

  const completed = (path: string) => until(path, async () => (await ask(url, 'GET', path)).status === 'completed')
  const {version_id} = await ask(url, 'POST', '/backup/dbs/db/spaces/items', {command: 'backup', directory})
  await completed(`/backup/dbs/db/spaces/items/versions/${version_id}/progress`)
  await ask(url, 'POST', '/backup/dbs/db/spaces/copy', {command: 'restore', source_space_name: 'items', directory})
  await completed('/restore/dbs/db/spaces/copy/progress')
  const copy = await ask(url, 'POST', '/document/query', {db_name: 'db', space_name: 'copy', document_ids: ['a']})
  expect(copy.documents).toEqual([{_id: 'a'}])
})
