/** Backups of a live cluster during writes, to a directory, and while its processes are killed. */
import {existsSync} from 'node:fs'
import {mkdtemp, readdir, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {afterAll, beforeAll, beforeEach, describe, expect, test} from 'vitest'
import type {DirectoryStorage} from '../../src/entity/backup.js'
import {ownerOf, slotBounds, slotOf} from '../../src/entity/slot.js'
import {TestCluster} from '../harness/cluster.js'
import {etcdClient} from '../harness/etcd-client.js'
import {childrenOf} from '../harness/process-tree.js'
import {runCli, runJson, untilHealthy} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {
  backupEnd,
  beginBackup,
  beginRestore,
  completed,
  createItems,
  digests,
  documentOf,
  partitions,
  restoreEnd,
  storageParameters,
  upsertItems,
} from './backup-harness.js'
import {S3Mock} from './s3-mock.js'

let cluster: TestCluster
let s3: S3Mock
let directory: DirectoryStorage
beforeAll(async () => {
  directory = {kind: 'directory', path: await mkdtemp(join(tmpdir(), 'backups-'))}
  s3 = await S3Mock.start()
  cluster = await TestCluster.start({ps: 2, masters: 1})
  await createItems(cluster)
})
afterAll(async () => {
  await cluster?.stop()
  await s3?.stop()
  await rm(directory.path, {recursive: true, force: true})
})

async function idsIn(space: string): Promise<Set<string>> {
  const filters = {operator: 'AND', conditions: [{field: 'title', operator: 'NOT IN', value: ['none']}]}
  const query = {db_name: 'db', space_name: space, limit: 10_000, fields: ['title'], filters}
  const {documents} = await cluster.ask<{documents: {_id: string}[]}>('POST', '/document/query', query)
  return new Set(documents.map(({_id}) => _id))
}

describe('a backup', () => {
  test('that is made during writes has one state of each partition, with all that was acknowledged before', async () => {
    let isWriting = true
    const written: string[] = []
    const writing = (async () => {
      for (let n = 1_000; isWriting; n++) {
        await upsertItems(cluster, n, n + 1)
        written.push(`d${n}`)
      }
    })()
    while (written.length < 30) await new Promise((resolve) => setTimeout(resolve, 5))
    const before = written.length
    const begun = await beginBackup(cluster, 'items', directory)
    expect(await backupEnd(cluster, 'items', begun)).toMatchObject(completed)
    isWriting = false
    await writing
    await beginRestore(cluster, 'during', directory, {source_space_name: 'items'})
    expect(await restoreEnd(cluster, 'during')).toMatchObject(completed)
    const found = await idsIn('during')
    expect(written.slice(0, before).filter((id) => !found.has(id))).toEqual([])
    const bounds = slotBounds(partitions)
    for (let partition = 0; partition < partitions; partition++) {
      // Documents were written one after the other, so a state has the first ones and no later one.
      const own = written.filter((id) => ownerOf(slotOf(id), bounds) === partition)
      const missing = own.findIndex((id) => !found.has(id))
      expect(missing < 0 ? [] : own.slice(missing).filter((id) => found.has(id))).toEqual([])
    }
  })

  test('of a db has all spaces, and is removed with what only it needs', async () => {
    const storage = {...directory, path: join(directory.path, 'whole')}
    const begun = await cluster.ask<{backup_id: number; version_id: string}>('POST', '/backup/dbs/db', {
      command: 'backup',
      ...storageParameters(storage),
    })
    const spaces = (await cluster.ask<{space_name: string}[]>('GET', '/dbs/db/spaces')).map(
      ({space_name}) => space_name,
    )
    expect(spaces.length).toBeGreaterThan(1)
    for (const space of spaces) {
      expect(await backupEnd(cluster, space, begun)).toMatchObject({...completed, version_id: begun.version_id})
    }
    const second = await beginBackup(cluster, 'items', storage)
    await backupEnd(cluster, 'items', second)
    const blocks = () => readdir(join(storage.path, 'test', 'backup', 'db', 'items', 'blocks'))
    const all = (await blocks()).length
    const remove = ({version_id}: {version_id: string}) =>
      cluster.ask('DELETE', `/backup/dbs/db/spaces/items/versions/${version_id}`, storageParameters(storage))
    expect(await remove(begun)).toMatchObject({db_name: 'db', space_name: 'items', version_id: begun.version_id})
    expect((await blocks()).length).toBeLessThan(all)
    await beginRestore(cluster, 'later', storage, {source_space_name: 'items'})
    expect(await restoreEnd(cluster, 'later')).toMatchObject({...completed, version_id: second.version_id})
    await remove(second)
    expect(await blocks()).toEqual([])
  })
})

/** Holds up the requests that match until `release` is called. */
function gate(pattern: RegExp): {readonly reached: Promise<void>; release(): void} {
  let [reach, release] = [() => {}, () => {}]
  const reached = new Promise<void>((resolve) => {
    reach = resolve
  })
  const released = new Promise<void>((resolve) => {
    release = resolve
  })
  let passed = 0
  s3.before = async (request) => {
    // Some objects pass, so that the work is in the middle.
    if (!pattern.test(request) || ++passed < 5) return
    reach()
    await released
  }
  return {reached, release}
}

describe('a process is killed in the middle', () => {
  beforeEach(() => {
    s3.before = async () => {}
  })

  test('a server during a backup, which goes on when it is back', async () => {
    const held = gate(/^PUT .*\/blocks\//)
    const begun = await beginBackup(cluster, 'items', s3.storage)
    await held.reached
    const [victim] = cluster.servers
    await victim?.process.end('SIGKILL')
    held.release()
    victim?.process.start()
    await cluster.whenReady()
    expect(await backupEnd(cluster, 'items', begun)).toMatchObject({...completed, completed_tasks: partitions})
    await beginRestore(cluster, 'whole', s3.storage, {source_space_name: 'items'})
    expect(await restoreEnd(cluster, 'whole')).toMatchObject(completed)
    expect(await digests(cluster, 'whole')).toEqual(await digests(cluster, 'items'))
    // A restored log has no first entries, so a new replica must get a checkpoint.
    await beginRestore(cluster, 'grown', s3.storage, {source_space_name: 'items', replica_num: 1})
    expect(await restoreEnd(cluster, 'grown')).toMatchObject(completed)
    const more = {db_name: 'db', space_name: 'grown', method: 0}
    await cluster.ask('POST', '/schedule/change_replicas?timeout=60000', more)
    const grown = await digests(cluster, 'grown')
    expect(grown.map((replicas) => replicas.length)).toEqual([2, 2, 2])
    expect(grown).toEqual(await digests(cluster, 'items'))
  })

  test('a server during a restore, which goes on when it is back', async () => {
    const held = gate(/^GET .*\/blocks\//)
    await beginRestore(cluster, 'second', s3.storage, {source_space_name: 'items'})
    await held.reached
    const missing = await cluster.request('POST', '/document/query', {
      ...{db_name: 'db', space_name: 'second', document_ids: ['d1']},
    })
    expect(missing.body.code).not.toBe(0)
    const cli = (line: string) => runCli([...line.split(' '), '--conf', cluster.conf, '--yes'])
    const ofDb = await cli(`backup create db --to ${directory.path} --dry-run`)
    expect(ofDb.stderr).toContain('space db/second is still being restored or created, and is left out')
    expect([ofDb.stdout.includes('db/items'), ofDb.stdout.includes('db/second')]).toEqual([true, false])
    expect((await cli('space delete db/second')).stderr).toContain('tasks cancel')
    const [, victim] = cluster.servers
    await victim?.process.end('SIGKILL')
    held.release()
    victim?.process.start()
    await cluster.whenReady()
    expect(await restoreEnd(cluster, 'second')).toMatchObject(completed)
    expect(await digests(cluster, 'second')).toEqual(await digests(cluster, 'items'))
  })

  test('a server during a restore whose master has lost its claim, which is undone and not repeated', async () => {
    const held = gate(/^GET .*\/blocks\//)
    await beginRestore(cluster, 'unclaimed', s3.storage, {source_space_name: 'items'})
    await held.reached
    const etcd = etcdClient(cluster.masters[0]?.etcd ?? '')
    const spaces = async () => Object.values(await etcd.getAll().prefix('/test/space/').strings()).join()
    expect(await spaces()).toContain('"unclaimed"')
    await etcd.delete().prefix('/test/lock//test/lock/backup/')
    const [, victim] = cluster.servers
    await victim?.process.end('SIGKILL')
    held.release()
    victim?.process.start()
    await cluster.whenReady()
    await until('the half space is gone', async () => !(await spaces()).includes('"unclaimed"'), 60_000)
    etcd.close()
  })

  test('the master during a backup and a restore: both have failed, leave nothing, and can be repeated', async () => {
    const held = gate(/^(PUT|GET) .*\/blocks\//)
    const begun = await beginBackup(cluster, 'items', s3.storage, {backup_type: 'full'})
    await beginRestore(cluster, 'third', s3.storage, {source_space_name: 'items'})
    await beginRestore(cluster, 'unwanted', s3.storage, {source_space_name: 'items'})
    await held.reached
    const findings = async () => (await runJson(['doctor', 'VC176', '--conf', cluster.conf])).body.data
    expect(await findings()).toEqual([])
    const [master] = cluster.masters
    await master?.process.end('SIGKILL')
    held.release()
    master?.process.start()
    await cluster.whenReady()
    expect((await runCli(['tasks', 'cancel', 'restore:db/unwanted', '--conf', cluster.conf, '--yes'])).code).toBe(0)
    const cancelled = await restoreEnd(cluster, 'unwanted')
    expect([cancelled.error, cancelled.interrupted]).toEqual([
      expect.stringContaining('cancelled on request'),
      undefined,
    ])
    const failed = {status: 'failed', error: expect.stringContaining('send the request again'), interrupted: true}
    expect(await backupEnd(cluster, 'items', begun)).toMatchObject(failed)
    expect(await restoreEnd(cluster, 'third')).toMatchObject(failed)
    expect(await findings()).toMatchObject([{next: 'vearchctl backup create db/items --to STORAGE'}])
    expect([...s3.objects.keys()].some((key) => key.endsWith(`${begun.version_id}/backup.json`))).toBe(false)
    const spaces = async () =>
      (await cluster.ask<{space_name: string}[]>('GET', '/dbs/db/spaces')).map((one) => one.space_name)
    await until('the half space is gone', async () => !(await spaces()).includes('third'), 60_000)
    const again = await beginBackup(cluster, 'items', s3.storage, {version_id: begun.version_id})
    expect(await backupEnd(cluster, 'items', again)).toMatchObject({...completed, version_id: begun.version_id})
    expect(await findings()).toEqual([])
    await beginRestore(cluster, 'third', s3.storage, {source_space_name: 'items'})
    expect(await restoreEnd(cluster, 'third')).toMatchObject({...completed, version_id: begun.version_id})
    expect(await digests(cluster, 'third')).toEqual(await digests(cluster, 'items'))
  })
})

test('a backup waits for an etcd that is away for a while', async ({skip}) => {
  const [etcd] = childrenOf(cluster.masters[0]?.process.pid)
  if (etcd === undefined) return skip('the master has the embedded store')
  await upsertItems(cluster, 4_000, 4_030)
  const held = gate(/^PUT .*\/blocks\//)
  const begun = await beginBackup(cluster, 'items', s3.storage, {backup_type: 'full'})
  await held.reached
  process.kill(etcd, 'SIGSTOP')
  held.release()
  // Longer than the timeout of a request to etcd, and shorter than the master's lease.
  await delay(20_000).finally(() => process.kill(etcd, 'SIGCONT'))
  await untilHealthy(cluster.conf)
  expect(await backupEnd(cluster, 'items', begun)).toMatchObject(completed)
})

describe('the space changes during its backup', () => {
  let written = 0
  /** Returns how the backup ends. */
  async function backUpDuring(change: () => Promise<unknown>) {
    await upsertItems(cluster, 5_000 + written, 5_030 + written)
    written += 30
    const held = gate(/^PUT .*\/blocks\//)
    const begun = await beginBackup(cluster, 'items', s3.storage)
    await held.reached
    await change().finally(held.release)
    return backupEnd(cluster, 'items', begun)
  }
  const rename = (from: string, name: string) => cluster.ask('PUT', `/dbs/db/spaces/${from}`, {name})

  test('another space takes its name: the backup has the first one', async () => {
    const end = await backUpDuring(async () => {
      await rename('items', 'former')
      const fields = [{name: 'v', type: 'vector', dimension: 4, index: {name: 'v', type: 'FLAT'}}]
      await cluster.ask('POST', '/dbs/db/spaces', {name: 'items', partition_num: 1, replica_num: 1, fields})
    })
    expect(end).toMatchObject(completed)
    await beginRestore(cluster, 'swapped', s3.storage, {source_space_name: 'items'})
    expect(await restoreEnd(cluster, 'swapped')).toMatchObject(completed)
    expect(await idsIn('swapped')).toEqual(await idsIn('former'))
    await rename('items', 'latter')
    await rename('former', 'items')
  })

  test('its leader moves to another server: the new leader stores the partition', async () => {
    const fields = [
      {name: 'title', type: 'string', index: {name: 't', type: 'SCALAR'}},
      {name: 'v', type: 'vector', dimension: 4, index: {name: 'v', type: 'FLAT'}},
    ]
    await cluster.ask('POST', '/dbs/db/spaces', {name: 'solo', partition_num: 1, replica_num: 1, fields})
    const solo = {db_name: 'db', space_name: 'solo'}
    // Several segments, so that the upload has files left to open.
    for (let n = 0; n < 6; n++) {
      await cluster.ask('POST', '/document/upsert', {...solo, documents: [documentOf(n)]})
      await cluster.ask('POST', '/index/flush', solo)
    }
    type Placed = {partitions: {id: number; replicas: number[]}[]}
    const [{id = 0, replicas: [from = 0] = []} = {}] = (await cluster.ask<Placed>('GET', '/cache/dbs/db/spaces/solo'))
      .partitions
    const held = gate(/^PUT .*\/blocks\//)
    const begun = await beginBackup(cluster, 'solo', s3.storage)
    await held.reached
    await cluster.ask('POST', '/partitions/move_replica?timeout=60000', {partition_ids: [id], from, to: 3 - from})
    const holders = () => cluster.servers.filter(({data}) => existsSync(join(data, 'data', String(id))))
    await until('the former replica is in quarantine', () => holders().length === 1)
    held.release()
    expect(await backupEnd(cluster, 'solo', begun)).toMatchObject(completed)
    await beginRestore(cluster, 'moved', s3.storage, {source_space_name: 'solo'})
    expect(await restoreEnd(cluster, 'moved')).toMatchObject(completed)
    expect((await idsIn('moved')).size).toBe(6)
  })

  test('it gets more partitions: the backup has the new ones', async () => {
    const end = await backUpDuring(() => cluster.ask('PUT', '/dbs/db/spaces/items?timeout=60000', {partition_num: 4}))
    expect(end).toMatchObject({...completed, completed_tasks: 4})
  })

  test('it is deleted: the backup fails at once', async () => {
    const end = await backUpDuring(() => cluster.ask('DELETE', '/dbs/db/spaces/items'))
    expect(JSON.stringify(end)).toContain('was deleted meanwhile')
  })
})
