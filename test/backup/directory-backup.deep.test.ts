/**
 * Backups to a directory. `/proc/self/cwd` is another directory for each process, as a directory is that the servers do
 * not share.
 */
import {existsSync, mkdirSync, mkdtempSync, rmSync} from 'node:fs'
import {cp} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {backupEnd, beginBackup, beginRestore, restoreEnd} from './backup-harness.js'

const ownDirectory = '/proc/self/cwd'
const before = process.cwd()
const home = mkdtempSync(join(tmpdir(), 'directory-backup-'))
const [ofMaster, ofServer, shared] = [join(home, 'master'), join(home, 'server'), join(home, 'shared')]
let cluster: TestCluster

beforeAll(async () => {
  for (const directory of [ofMaster, ofServer]) mkdirSync(directory)
  process.chdir(ofMaster)
  cluster = await TestCluster.start({embedded: true}).finally(() => process.chdir(before))
  await cluster.createSpace({name: 'items', partition_num: 1, replica_num: 1, dimension: 2})
  const documents = Array.from({length: 50}, (_, n) => ({_id: `d${n}`, v: [n, 0]}))
  await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: 'items', documents})
})
afterAll(async () => {
  await cluster?.stop()
  rmSync(home, {recursive: true})
})

test('the progress has the bytes of the partitions', async () => {
  const begun = await beginBackup(cluster, 'items', {kind: 'directory', path: shared})
  const {stored_bytes: stored, total_bytes: total, ...progress} = await backupEnd(cluster, 'items', begun)
  expect(progress).toMatchObject({status: 'completed', completed_tasks: 1})
  expect([stored, (total ?? 0) > 0]).toEqual([total, true])
  const created = await runJson([
    'backup',
    'create',
    'db/items',
    '--to',
    shared,
    '--rate',
    '1GB',
    '--conf',
    cluster.conf,
  ])
  expect(created.body.data).toMatchObject([{status: 'completed', bytes: expect.any(Number)}])
})

test('restores at the same time share the db that one of them creates', async () => {
  const restore = (name: string) =>
    runJson(['backup', 'restore', 'db/items', '--from', shared, '--as', `new/${name}`, '--conf', cluster.conf])
  const results = await Promise.all(['a', 'b', 'c', 'd'].map(restore))
  expect(results.flatMap(({body}) => body.error ?? [])).toEqual([])
})

describe.skipIf(!existsSync(ownDirectory))('a directory that the servers do not share', () => {
  test('is refused for a backup and for a restore, with the reason', async () => {
    const [server] = cluster.servers
    await server?.process.end()
    process.chdir(ofServer)
    server?.process.start()
    process.chdir(before)
    await cluster.whenReady()
    const storage = {kind: 'directory', path: join(ownDirectory, 'backups')} as const
    const reason = expect.stringContaining('the directory must be one that all servers share')
    const begun = await beginBackup(cluster, 'items', storage)
    expect(await backupEnd(cluster, 'items', begun)).toMatchObject({status: 'failed', error: reason})
    await cp(shared, join(ofMaster, 'backups'), {recursive: true})
    await beginRestore(cluster, 'copy', storage, {source_space_name: 'items'})
    expect(await restoreEnd(cluster, 'copy')).toMatchObject({status: 'failed', error: reason})
  })
})

test('a backup is not faster than its limit', async () => {
  const limit = {bytes_per_second: 1, backup_type: 'full'}
  const {version_id: version} = await beginBackup(cluster, 'items', {kind: 'directory', path: shared}, limit)
  const path = `/backup/dbs/db/spaces/items/versions/${version}/progress`
  const progress = () => cluster.ask<{status: string; total_bytes?: number; stored_bytes?: number}>('GET', path)
  await until('the size is known', async () => ((await progress()).total_bytes ?? 0) > 0)
  expect(await progress()).toMatchObject({status: 'running', stored_bytes: 0})
})
