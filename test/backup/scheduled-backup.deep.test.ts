/**
 * Scheduled backups of a live cluster under a writer, and restores to a second.
 *
 * `test/golden/shipped-log-1` is a storage that the first test has filled. It never changes; a new format adds a directory, which
 * `GOLDEN=write` writes.
 */
import {execFileSync} from 'node:child_process'
import {existsSync, readFileSync} from 'node:fs'
import {mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, afterEach, beforeAll, expect, test} from 'vitest'
import {readLogIndex, secondText} from '../../src/backup/log/log-index.js'
import {openObjectStore} from '../../src/backup/object-store.js'
import {wordsOfCommand} from '../../src/entity/shell-word.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {TestCluster} from '../harness/cluster.js'
import {etcdClient} from '../harness/etcd-client.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {beginBackup, beginRestore, completed, digests, documentOf, restoreEnd} from './backup-harness.js'
import {S3Mock, s3Error} from './s3-mock.js'

const golden = join(import.meta.dirname, '..', 'golden', 'shipped-log-1')
const everything = {operator: 'AND', conditions: [{field: 'title', operator: 'NOT IN', value: ['none']}]}

let cluster: TestCluster
let home: string
let storage: string
beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'scheduled-'))
  storage = join(home, 'backups')
  await mkdir(storage)
  cluster = await TestCluster.start({ps: 3, masters: 2})
  const fields = [{name: 'title', type: 'string', index: {name: 't', type: 'SCALAR'}}]
  await cluster.createSpace({name: 'items', partition_num: 2, replica_num: 3, dimension: 4, fields})
})
afterEach(() => stopWriter())
afterAll(async () => {
  await cluster?.stop()
  await rm(home, {recursive: true, force: true})
})

const cli = (...words: string[]) => runJson([...words, '--conf', cluster.conf, '--yes'])
const now = () => Math.floor(Date.now() / 1_000)
const schedule = (...flags: string[]) =>
  cli('backup', 'schedule', 'db/items', '--to', storage, '--log-every=1s', ...flags)
const backups = async () => (await cli('backup', 'list', 'db/items', '--from', storage)).body.data ?? []
const state = async () => (await cli('backup', 'schedule', 'db/items')).body.data?.[0]

/** The times of every write. One that failed may or may not have happened. */
const writes: {readonly id: string; readonly sentMs: number; ackedMs: number}[] = []
let stopWriter = async () => {}

function startWriter(): void {
  const stopped = new AbortController()
  const writing = (async () => {
    while (!stopped.signal.aborted) {
      const document = documentOf(writes.length)
      const write = {id: document._id, sentMs: Date.now(), ackedMs: Infinity}
      writes.push(write)
      const request = {db_name: 'db', space_name: 'items', documents: [document]}
      const {body} = await cluster.request('POST', '/document/upsert', request, {quiet: true})
      if (body.code === 0 && (body.data as {total: number}).total === 1) write.ackedMs = Date.now()
      await new Promise((resolve) => setTimeout(resolve, 20))
    }
  })()
  stopWriter = () => {
    stopped.abort()
    return writing
  }
}

async function idsIn(space: string): Promise<string[]> {
  const query = {db_name: 'db', space_name: space, limit: 10_000, fields: ['title'], filters: everything}
  const {documents} = await cluster.ask<{documents: {_id: string}[]}>('POST', '/document/query', query)
  return documents.map(({_id}) => _id).sort()
}

async function nextSecond(): Promise<number> {
  const second = now() + 1
  await until('the next second has begun', async () => now() >= second, 5_000, 10)
  return second
}

/** Waits until a backup and the log after it reach the second. */
function shipped(second: number): Promise<void> {
  const isShipped = async () => (await backups()).some((row) => Date.parse(String(row.until)) >= second * 1_000)
  return until(`the log is shipped up to ${secondText(second)}`, isShipped, 90_000, 300)
}

let restores = 0
let deleted: ReadonlySet<string> = new Set()

/** Restores to the second and checks the documents against the writer's times. Returns the new space, or the refusal. */
async function restoredAt(at: number, replicas = 1): Promise<{space: string; refusal?: string}> {
  const space = `restored${++restores}`
  const flags = ['--from', storage, '--as', `db/${space}`, '--at', secondText(at), `--replicas=${replicas}`]
  const {body} = await cli('backup', 'restore', 'db/items', ...flags)
  if (body.error !== undefined) return {space, refusal: body.error.message}
  const found = new Set(await idsIn(space))
  const wrong = writes.filter(({id, sentMs, ackedMs}) =>
    found.has(id) ? sentMs >= at * 1_000 || deleted.has(id) : ackedMs < at * 1_000 && !deleted.has(id),
  )
  expect(wrong, `at ${at}`).toEqual([])
  return {space}
}

const succeeded = {space: expect.any(String)}
const refused = (reason: RegExp) => ({space: expect.any(String), refusal: expect.stringMatching(reason)})

test('a mass delete is undone by a restore to the second before it', async () => {
  startWriter()
  const began = now()
  expect((await schedule()).code).toBe(0)
  await shipped(await nextSecond())
  await nextSecond()
  const at = await nextSecond()
  const request = {db_name: 'db', space_name: 'items', filters: everything, limit: 10_000}
  const {document_ids: gone} = await cluster.ask<{document_ids: string[]}>('POST', '/document/delete', request)
  const afterwards = await nextSecond()
  await shipped(afterwards)
  const [{time} = {}, ...others] = await backups()
  const sinceBackup = writes.filter(({sentMs, ackedMs}) => sentMs > Date.parse(String(time)) && ackedMs < at * 1_000)
  expect([others, sinceBackup.length > 0, gone.length >= sinceBackup.length]).toEqual([[], true, true])

  const restored = await restoredAt(at, 3)
  expect(restored).toEqual(succeeded)
  for (const replicas of await digests(cluster, restored.space)) expect(replicas).toEqual(Array(3).fill(replicas[0]))
  deleted = new Set(gone)
  expect(await restoredAt(afterwards)).toEqual(succeeded)
  expect(await restoredAt(began - 1)).toEqual(refused(/no backup was complete by then; the nearest time/))
  expect(await restoredAt(now() + 3_600)).toEqual(refused(/the log is not shipped that far; the nearest time/))
  expect((await cli('doctor', 'VC175')).body.data).toEqual([])
  const {body: plain} = await cli('backup', 'restore', 'db/items', '--from', storage, '--as=db/plain', '--replicas=1')
  const advised = /db\/plain lacks the writes since .* --at (\S+)$/.exec(plain.warnings?.join() ?? '')?.[1]
  expect(Date.parse(String(advised)) / 1_000).toBeGreaterThanOrEqual(afterwards)

  if (process.env.GOLDEN !== 'write') return
  await mkdir(golden, {recursive: true})
  execFileSync('tar', ['-czf', join(golden, 'storage.tar.gz'), '-C', storage, '.'])
  await writeFile(join(golden, 'restored.json'), `${JSON.stringify({at, ids: await idsIn(restored.space)})}\n`)
})

test('a restore is complete if its master has died after publishing the space', async () => {
  const etcd = etcdClient(cluster.masters[0]?.etcd ?? '')
  const key = '/test/vearchctl/tasks/restore/db/plain'
  const ended = (await etcd.get(key).json()) as object
  const statusWith = async (fields: object) => {
    await etcd.put(key).value(JSON.stringify({...ended, status: 'running', completed: [], ...fields}))
    return (await cluster.ask<{status: string}>('GET', '/restore/dbs/db/spaces/plain/progress')).status
  }
  expect([await statusWith({space_id: 9_999}), await statusWith({})]).toEqual(['failed', 'completed'])
  await etcd.put(key).value(JSON.stringify(ended))
  etcd.close()
})

test('a log that was shipped in a released format is applied', async () => {
  const path = join(home, 'golden')
  await mkdir(path)
  execFileSync('tar', ['-xzf', join(golden, 'storage.tar.gz'), '-C', path])
  const {at, ids} = JSON.parse(await readFile(join(golden, 'restored.json'), 'utf8')) as {at: number; ids: string[]}
  const restore = async (space: string) => {
    await beginRestore(cluster, space, {kind: 'directory', path}, {source_space_name: 'items', replica_num: 1, at})
    return restoreEnd(cluster, space)
  }
  expect(await restore('golden')).toMatchObject(completed)
  expect(await idsIn('golden')).toEqual(ids)

  for (const file of await readdir(path, {recursive: true})) {
    if (/\/\d+-\d+-\d+$/.test(file)) await writeFile(join(path, file), 'other bytes')
  }
  expect(await restore('damaged')).toMatchObject({status: 'failed', error: expect.stringContaining('is damaged')})
  const verdicts = (await cli('backup', 'verify', '--from', path)).body.data
  expect(verdicts).toMatchObject([{verdict: 'whole'}, {version: 'log', verdict: 'damaged'}])
})

test('around the death of a leader and of the master, the seconds that are not known exactly are refused', async () => {
  startWriter()
  const {partitions} = await cluster.ask<{partitions: {id: number}[]}>('GET', '/cache/dbs/db/spaces/items')
  const rows = (await cli('partitions', 'list')).body.data ?? []
  const leader = rows.find(({id}) => id === partitions[0]?.id)?.leader
  const {servers} = await cluster.ask<{servers: {server: {name: number; rpc_port: number}}[]}>('GET', '/servers')
  const port = servers.find(({server}) => server.name === leader)?.server.rpc_port
  const victim = cluster.servers.find(({conf}) => readFileSync(conf, 'utf8').includes(`rpc_port = ${port}`))
  expect(victim).toBeDefined()
  // Without a master, the entries of the old leader stay for the new one to ship.
  await Promise.all(cluster.masters.map(({process}) => process.end()))
  await nextSecond()
  const count = writes.length
  await until('both partitions have new writes', async () => writes.length > count + 20)
  await victim?.process.end('SIGKILL')
  for (const {process} of cluster.masters) process.start()
  victim?.process.start()
  await cluster.whenReady()
  const last = (await nextSecond()) + 1
  await shipped(last)
  await stopWriter()
  const [{except} = {}, ...others] = await backups()
  expect(others).toEqual([])
  const hole = String((except as string[]).at(-1)).split('/')
  const [from = 0, to = 0] = hole.map((time) => Date.parse(time) / 1_000)
  const nearest = `${secondText(from - 1)} or ${secondText(to + 1)}`
  for (const at of [from, to])
    expect(await restoredAt(at)).toEqual(refused(new RegExp(`a leader changed.* is ${nearest}$`)))
  for (const at of [from - 1, to + 1, last]) expect(await restoredAt(at)).toEqual(succeeded)
})

test.each([
  ['fields', ['fields', 'add', 'db/items', 'stock', 'integer', '--nullable']],
  ['partitions', ['partitions', 'set', 'db/items', '3']],
])('a change of the %s ends the log, which goes on after a new backup', async (what, words) => {
  startWriter()
  const before = await nextSecond()
  await shipped(before)
  const count = (await backups()).length
  expect((await cli('space', ...words)).body.error).toBeUndefined()
  await until('there is a new backup', async () => (await backups()).length > count, 60_000, 300)
  const after = await nextSecond()
  await shipped(after)
  await stopWriter()
  const end = Date.parse(String((await backups())[count - 1]?.until)) / 1_000
  for (const at of [end, after]) expect(await restoredAt(at)).toEqual(succeeded)
  const {refusal = `the ${what}`} = await restoredAt(end + 1)
  expect(refusal).toContain(what)
})

test('expired backups go, and so does their log unless a restore runs; other backups stay, and the doctor reports a failure', async () => {
  const manual = (await cli('backup', 'create', 'db/items', '--to', storage)).body.data?.[0]?.version
  const old = (await backups()).map(({version}) => version).filter((version) => version !== manual)
  const log = join(storage, 'test', 'backup', 'db', 'items', '_log')
  const chunks = async () => (await readdir(log, {recursive: true})).filter((key) => /\/\d+-\d+-\d+$/.test(key))
  const oldChunks = await chunks()
  expect(oldChunks).not.toEqual([])
  // The record of a restore that stays running for as long as its claim exists.
  const etcd = etcdClient(cluster.masters[0]?.etcd ?? '')
  const restore = {status: 'running', claim: '/claim', source: `test/backup/db/items/${manual}/backup.json`}
  await etcd.put('/claim').value('')
  await etcd.put('/test/vearchctl/tasks/restore/db/slow').value(JSON.stringify(restore))
  startWriter()
  await schedule('--every=2s', '--keep=1s')
  const hasExpired = async () => !(await backups()).some(({version}) => old.includes(version))
  await until('the old backups are deleted', hasExpired, 60_000, 300)
  const newest = (await backups()).at(-1)?.version
  await until(
    'one more has expired',
    async () => (await backups()).every(({version}) => version !== newest),
    60_000,
    300,
  )
  expect(await chunks()).toEqual(expect.arrayContaining(oldChunks))
  expect(old.filter((version) => existsSync(join(log, '..', `${version}`)))).toEqual([])
  await etcd.delete().key('/test/vearchctl/tasks/restore/db/slow')
  etcd.close()
  const runs = async () => (await readdir(log, {recursive: true})).flatMap((key) => /^(\d+)\/.*-/.exec(key)?.[1] ?? [])
  await until('their log is deleted', async () => new Set(await runs()).size === 1)
  await schedule()
  const at = await nextSecond()
  await shipped(at + 2)
  expect(await restoredAt(at + 2)).toEqual(succeeded)
  expect((await backups()).map(({version}) => version)).toContain(manual)

  await schedule('--every=2s')
  await rename(storage, `${storage}.away`)
  await writeFile(storage, '')
  await until('the failure is recorded', async () => (await state())?.error != null)
  await until('the doctor reports it', async () => (await cli('doctor', 'VC175')).body.data?.length === 1)
  expect((await cli('backup', 'schedule', 'db/items', '--remove')).code).toBe(0)
  await until('the state is gone', async () => (await state()) === undefined)
})

test('an interrupted command says that its backup goes on', async () => {
  const words = ['backup', 'create', 'db/golden', '--to', join(home, 'slow'), '--rate', '1', '--conf', cluster.conf]
  const interrupted = async () =>
    (await runCli(words, {onStart: (child) => child.stderr?.once('data', () => child.kill('SIGINT'))})).stderr
  expect(await interrupted()).toContain('this command has stopped, but the backup of db/golden goes on in the cluster')
  expect(await interrupted()).toMatch(
    /stopped waiting: a backup of db db space golden is running.*\n.*nothing was begun/,
  )
  // It would keep other partitions of its servers from being backed up.
  expect((await cli('tasks', 'cancel', 'backup:db/golden')).code).toBe(0)
})

test('the hint after a failed backup removes its files, and the folder that an earlier deletion has left goes too', async () => {
  const place = join(home, 'with space')
  const {body} = await runJson(['backup', 'create', 'db/golden', '--to', place, '--rate=1', '--conf', cluster.conf], {
    onStart: async () => {
      await until('the backup has begun', () => existsSync(join(place, 'test', 'backup', 'db', 'golden')))
      await cli('tasks', 'cancel', 'backup:db/golden')
    },
  })
  const words = wordsOfCommand(`${body.error?.hint}`.replace(/.*?: vearchctl /, ''))
  expect(words).toEqual(['backup', 'delete', 'db/golden', expect.any(String), '--from', place])
  expect((await cli(...words)).code).toBe(0)
  const folder = join(place, 'test', 'backup', 'db', 'golden', `${words[3]}`)
  expect(existsSync(folder)).toBe(false)
  await mkdir(folder)
  await cli(...words)
  expect(existsSync(folder)).toBe(false)
})

test('a backup that meets a scheduled one waits for it, and a schedule that meets a backup has not failed', async () => {
  const place = join(home, 'met')
  await mkdir(place)
  expect((await cli('backup', 'schedule', 'db/plain', '--to', place, '--no-log', '--rate=1')).code).toBe(0)
  const isRunning = async () =>
    (await cli('tasks', 'list')).body.data?.some(({id}) => id === 'backup:db/plain') ?? false
  await until('the scheduled backup runs', isRunning)
  const cancel = () => cli('tasks', 'cancel', 'backup:db/plain')
  const endSchedule = () => cli('backup', 'schedule', 'db/plain', '--remove').then(cancel)
  const {code, stderr} = await runCli(['backup', 'create', 'db/plain', '--to', place, '--conf', cluster.conf], {
    onStart: (child) => child.stderr?.once('data', endSchedule),
  })
  expect([code, stderr]).toEqual([0, expect.stringMatching(/waiting, because a scheduled backup of .* is running/)])

  await beginBackup(cluster, 'plain', {kind: 'directory', path: place}, {bytes_per_second: 1, backup_type: 'full'})
  await cli('backup', 'schedule', 'db/plain', '--to', join(home, 'after'))
  const scheduled = async () => (await cli('backup', 'schedule', 'db/plain')).body.data?.[0]
  await until('the schedule has met the backup', async () => (await scheduled())?.waitsFor != null)
  const waitsFor = 'a backup of db:[db] space:[plain] is running'
  expect(await scheduled()).toMatchObject({newest: null, until: null, error: null, waitsFor})
  await cancel()
  await until('the schedule has made its backup', async () => (await scheduled())?.newest != null)
  expect(await scheduled()).toMatchObject({until: expect.any(String), error: null, waitsFor: null})
  await cli('backup', 'schedule', 'db/plain', '--remove')
})

test('the routes of backups take the id of a db', async () => {
  const {id} = await cluster.ask<{id: number}>('GET', '/dbs/db')
  const [path, directory] = [`/backup/dbs/${id}/spaces/items`, join(home, 'by-id')]
  await mkdir(directory)
  await cluster.ask('POST', path, {command: 'backup', directory, version_id: 'v'})
  const statusAt = (route: string) =>
    cluster.ask<{status: string}>('GET', `${route}/progress`).then(({status}) => status)
  await expect.poll(() => statusAt(`${path}/versions/v`)).toBe('completed')
  expect(await statusAt(`/restore/dbs/${id}/spaces/plain`)).toBe('completed')
  await cluster.ask('DELETE', `${path}/versions/v`, {directory})
  await cluster.ask('PUT', `${path}/schedule`, {directory})
  await cluster.ask('DELETE', `${path}/schedule`)
})

test('the backups and the log of a deleted space do not expire with those of a new one of its name', async () => {
  const place = join(home, 'again')
  await mkdir(place)
  const fields = [{name: 'v', type: 'vector', dimension: 4, index: {name: 'v', type: 'FLAT'}}]
  const create = () => cluster.ask('POST', '/dbs/db/spaces', {name: 'again', partition_num: 1, replica_num: 1, fields})
  const begin = () => cli('backup', 'schedule', 'db/again', '--to', place, '--every=1s', '--keep=1s', '--log-every=1s')
  const versions = async () => {
    const {body} = await cli('backup', 'list', 'db/again', '--from', place)
    return body.data?.map(({version}) => String(version)) ?? []
  }
  await create()
  expect((await begin()).code).toBe(0)
  await until('there is a backup', async () => (await versions()).length > 0, 60_000, 300)
  const log = join(place, 'test', 'backup', 'db', 'again', '_log')
  const store = openObjectStore({kind: 'directory', path: place}, systemEnv(silentLog))
  const runs = async () => (await readLogIndex(store, {cluster: 'test', db: 'db', space: 'again'})).map(({id}) => id)
  await cluster.ask('DELETE', '/dbs/db/spaces/again')
  const [run] = await runs()
  // It stands for a chunk of writes after the last backup.
  const chunk = join(log, String(run), '1', '999998-999999-1')
  await mkdir(join(chunk, '..'), {recursive: true})
  await writeFile(chunk, '')
  const last = (await versions()).at(-1) ?? ''
  await nextSecond()
  await create()
  expect((await begin()).code).toBe(0)
  const seen = new Set<string>()
  const hasExpired = async () => {
    const present = await versions()
    for (const version of present) if (version > last) seen.add(version)
    return [...seen].some((version) => !present.includes(version))
  }
  await until('a backup of the new space has expired', hasExpired, 60_000, 300)
  seen.clear()
  await until('the log has been trimmed since', hasExpired, 60_000, 300)
  expect([await versions(), await runs(), existsSync(chunk)]).toEqual([
    expect.arrayContaining([last]),
    expect.arrayContaining([run]),
    true,
  ])
})

test('a newest backup that is gone is made again, and reported unless it was deleted on purpose', async () => {
  const fields = [{name: 'v', type: 'vector', dimension: 2, index: {name: 'v', type: 'FLAT'}}]
  await cluster.ask('POST', '/dbs/db/spaces', {name: 'gone', partition_num: 1, replica_num: 3, fields})
  const place = join(home, 'mount')
  let keep = 1
  /** Another retention starts the schedule anew, which looks for the newest backup at once. */
  const newestAfter = async (former: unknown) => {
    await cli('backup', 'schedule', 'db/gone', '--to', place, '--no-log', `--keep=${++keep}d`)
    const newest = async () => (await cli('backup', 'schedule', 'db/gone')).body.data?.[0]?.newest ?? former
    await until('there is a new backup', async () => (await newest()) !== former)
    return String(await newest())
  }
  const findings = async () => (await runCli(['doctor', 'VC175', '--conf', cluster.conf])).stdout.replace(/\s+/g, ' ')
  const first = await newestAfter(null)
  expect((await cli('backup', 'delete', 'db/gone', first, '--from', place)).code).toBe(0)
  const second = await newestAfter(first)
  expect(await findings()).not.toContain('has vanished')
  await rm(place, {recursive: true})
  await newestAfter(second)
  await until('doctor reports the loss', async () => (await findings()).includes('has vanished'))
  expect(await findings()).toContain(`its backup ${second} has vanished`)
  await cli('space', 'delete', 'db/gone', '--purge')
})

test('a renamed space keeps its schedule, and a shorter retention is a destructive change', async () => {
  const place = join(home, 'again')
  await cluster.ask('PUT', '/dbs/db/spaces/again', {name: 'renamed'})
  const row = async () => (await cli('backup', 'schedule', 'db/renamed')).body.data?.[0]
  await until('it is backed up under its new name', async () => (await row())?.newest != null, 60_000, 300)
  await cli('backup', 'schedule', 'db/renamed', '--to', place, '--keep=30d')
  const {body} = await cli('backup', 'schedule', 'db/renamed', '--to', place, '--dry-run')
  expect(body.data?.[0]?.step).toBe(`schedule backups of db/renamed to ${place}, and keep them for 7d instead of 30d`)
  const same = {storage: place, every_seconds: 86_400, log_seconds: 10}
  expect([body.data?.[0]?.before, body.data?.[0]?.after]).toEqual(
    [30, 7].map((days) => ({...same, keep_seconds: days * 86_400})),
  )
})

test.each([
  ['added', ['space ranges add @ r3 2027-01-01', 'space ranges drop @ r3']],
  ['undeleted', ['space ranges drop @ r1', 'space undelete @ --range r1']],
])('a restore is refused between two changes of ranges that no shipment has seen (%s)', async (name, changes) => {
  const [space, place] = [`db/${name}`, join(home, name)]
  const ranges = [2024, 2026].map((year, at) => ({name: `r${at + 1}`, value: `${year}-01-01`}))
  const fields = [
    {name: 'd', type: 'date'},
    {name: 'v', type: 'vector', dimension: 2, index: {type: 'FLAT'}},
  ]
  await cluster.ask('POST', '/dbs/db/spaces', {
    name,
    fields,
    replica_num: 3,
    partition_rule: {type: 'RANGE', field: 'd', ranges},
  })
  await mkdir(place)
  await cli('backup', 'schedule', space, '--to', place, '--log-every=15s')
  const list = async () => (await cli('backup', 'list', space, '--from', place)).body.data ?? []
  await until('the first backup is made', async () => (await list()).length > 0, 60_000, 300)
  const change = async (line = '') =>
    expect((await cli(...line.replace('@', space).split(' '))).body.error).toBeUndefined()
  await change(changes[0])
  const between = await nextSecond()
  await nextSecond()
  await change(changes[1])
  const after = await nextSecond()
  const isShipped = async () => (await list()).some((row) => Date.parse(String(row.until)) >= after * 1_000)
  await until('the log is shipped', isShipped, 90_000, 300)
  const {body} = await cli(
    'backup',
    'restore',
    space,
    '--from',
    place,
    '--as',
    `${space}2`,
    '--at',
    secondText(between),
  )
  expect(body.error?.message).toContain('its partitions changed')
})

test('an undelete ends the run of the log, and is given as the reason', async () => {
  const place = join(home, 'back')
  await mkdir(place)
  const fields = [{name: 'v', type: 'vector', dimension: 2, index: {name: 'v', type: 'FLAT'}}]
  await cluster.ask('POST', '/dbs/db/spaces', {name: 'back', partition_num: 1, replica_num: 1, fields})
  await cli('backup', 'schedule', 'db/back', '--to', place, '--log-every=1s')
  const list = async () => (await cli('backup', 'list', 'db/back', '--from', place)).body.data ?? []
  const shippedNow = async () => {
    const second = await nextSecond()
    const isShipped = async () => (await list()).some((row) => Date.parse(String(row.until)) >= second * 1_000)
    await until('the log is shipped', isShipped, 60_000, 300)
  }
  await shippedNow()
  await cluster.ask('DELETE', '/dbs/db/spaces/back')
  await cluster.ask('POST', '/dbs/db/spaces/back/undelete')
  await shippedNow()
  const store = openObjectStore({kind: 'directory', path: place}, systemEnv(silentLog))
  const runs = await readLogIndex(store, {cluster: 'test', db: 'db', space: 'back'})
  expect(runs.map(({ended}) => ended)).toEqual(['the space was undeleted or recovered', undefined])
})

test('a restore does not claim the seconds whose writes a forced restore of a partition has lost', async ({
  onTestFinished,
}) => {
  const own = await TestCluster.start({ps: 3})
  onTestFinished(() => own.stop())
  await own.createSpace({name: 's', partition_num: 1, replica_num: 3, dimension: 2})
  const run = async (...words: string[]) => (await runJson([...words, '--conf', own.conf, '--yes'])).body
  const write = async (_id: string) => {
    const request = {db_name: 'db', space_name: 's', documents: [{_id, v: [1, 2]}]}
    const isWritten = async () =>
      Object((await own.request('POST', '/document/upsert', request, {quiet: true})).body.data).total === 1
    await until(`${_id} is written`, isWritten)
  }
  const place = join(home, 'forced')
  await mkdir(place)
  const reaches = async (second: number) => {
    const {data = []} = await run('backup', 'list', 'db/s', '--from', place)
    return data.some((row) => Date.parse(String(row.until)) >= second * 1_000)
  }
  await write('kept')
  await run('backup', 'schedule', 'db/s', '--to', place, '--log-every=1s')
  const first = await nextSecond()
  await until('the log is shipped', () => reaches(first), 60_000, 300)
  // While the storage is a file, nothing more is shipped.
  await rename(place, `${place}-away`)
  await writeFile(place, '')
  const [left, ...lost] = own.servers
  await left?.process.end()
  await write('lost')
  const second = await nextSecond()
  await Promise.all(lost.map(({process}) => process.end('SIGKILL')))
  left?.process.start()
  const isRestored = async () => (await run('partitions', 'restore', '1', '--force=down')).ok
  await until('the replica that is left leads', isRestored, 60_000, 500)
  expect((await run('space', 'replicas', 'set', 'db/s', '1')).error).toBeUndefined()
  await rm(place)
  await rename(`${place}-away`, place)
  const last = await nextSecond()
  await until('the log is shipped again', () => reaches(last), 120_000, 300)
  const {error} = await run('backup', 'restore', 'db/s', '--from', place, '--as', 'db/t', '--at', secondText(second))
  expect(error?.message).toContain('were restored')
})

test('a schedule says that it waits for a bucket, and is moved away from one that hangs', async ({onTestFinished}) => {
  const s3 = await S3Mock.start()
  onTestFinished(() => s3.stop())
  const {endpoint, region, accessKey, secretKey} = s3.storage
  // A schedule stores no keys.
  for (const {process} of [...cluster.masters, ...cluster.servers]) {
    await process.end()
    process.environment = {...process.environment, AWS_ACCESS_KEY_ID: accessKey, AWS_SECRET_ACCESS_KEY: secretKey}
    process.start()
    await process.whenReady()
  }
  const bucket = ['s3://backups', '--endpoint', `http://${endpoint}`, '--region', region, '--log-every=1s']
  s3.instead = (asked) => (/^PUT .*\/blocks\//.test(asked) ? s3Error(503, 'SlowDown') : undefined)
  expect((await cli('backup', 'schedule', 'db/renamed', '--to', ...bucket)).body.error).toBeUndefined()
  const scheduled = async () => (await cli('backup', 'schedule', 'db/renamed')).body.data?.[0]
  await until('it waits', async () => (await scheduled())?.waitsFor != null, 90_000, 300)
  expect(await scheduled()).toMatchObject({error: null, waitsFor: expect.stringMatching(/SlowDown.* node \d+\)$/)})
  s3.instead = () => undefined
  await until('it is backed up', () => [...s3.objects.keys()].some((key) => key.endsWith('backup.json')), 60_000)
  await new Promise<void>((isHanging) => {
    s3.before = (asked) => (/^GET .*\/_log\/index/.test(asked) ? new Promise(() => isHanging()) : Promise.resolve())
  })
  const place = join(home, 'moved')
  await mkdir(place)
  await cli('backup', 'schedule', 'db/renamed', '--to', place)
  const listed = async () => (await cli('backup', 'list', 'db/renamed', '--from', place)).body.data ?? []
  await until('it is backed up to the directory', async () => (await listed()).length > 0, 45_000, 300)
})
