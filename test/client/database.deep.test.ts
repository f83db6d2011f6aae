/** A database inside a program. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, onTestFinished, test} from 'vitest'
import {startDatabase} from '../../src/database.js'

test('reads see earlier writes, and a kept directory starts with all of its servers', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'database-'))
  const first = await startDatabase({directory, servers: 3})
  let last = first
  onTestFinished(() => last.stop().then(() => rm(directory, {recursive: true})))
  await first.client.createDb('db')
  const fields = [{name: 'v', type: 'vector', dimension: 2, index: {name: 'v', type: 'FLAT'}}] as const
  await first.client.createSpace('db', {name: 's', replica_num: 3, fields})
  const space = first.client.space('db', 's')
  for (let n = 1; n <= 150; n++) {
    await space.upsert([{v: [n, 0]}])
    expect(await space.count()).toBe(n)
  }
  await first.stop()
  await expect(space.count()).rejects.toMatchObject({
    errorName: 'SERVICE_UNAVAILABLE',
    detail: 'the database is stopped',
  })

  last = await startDatabase({directory})
  expect(await last.client.space('db', 's').count()).toBe(150)
})

test.each(['', null, 5])('the directory %j is refused', async (directory) => {
  await expect(startDatabase({directory} as never)).rejects.toMatchObject({errorName: 'PARAM_ERROR'})
})
