/** A schedule to S3, on a server that truncates its log as early as it may. */
import {afterAll, beforeAll, expect, test} from 'vitest'
import {readLogIndex, shippedUntil, writeLogIndex} from '../../src/backup/log/log-index.js'
import {openObjectStore} from '../../src/backup/object-store.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {TestCluster} from '../harness/cluster.js'
import {runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {beginRestore, completed, restoreEnd, storageParameters, upsertItems} from './backup-harness.js'
import {S3Mock} from './s3-mock.js'

const items = {db_name: 'db', space_name: 'items'}
let cluster: TestCluster
let s3: S3Mock
let keys: NodeJS.ProcessEnv
beforeAll(async () => {
  s3 = await S3Mock.start()
  keys = {AWS_ACCESS_KEY_ID: s3.storage.accessKey, AWS_SECRET_ACCESS_KEY: s3.storage.secretKey}
  Object.assign(process.env, keys)
  cluster = await TestCluster.start({embedded: true, psLines: 'raft_truncate_count = 1'})
  const fields = [{name: 'title', type: 'string'}]
  await cluster.createSpace({name: 'items', partition_num: 1, replica_num: 1, dimension: 4, fields})
})
afterAll(async () => {
  for (const name of Object.keys(keys)) delete process.env[name]
  await cluster?.stop()
  await s3?.stop()
})

const store = () => openObjectStore(s3.storage, systemEnv(silentLog))
const source = {cluster: 'test', db: 'db', space: 'items'}
const runs = () => readLogIndex(store(), source)
const isChunk = (request: string) => /^PUT .*\d-\d+-\d/.test(request)
const backups = () => [...s3.objects.keys()].filter((key) => key.endsWith('/backup.json')).length

async function schedule(): Promise<void> {
  const place = ['--to', `s3://${s3.storage.bucket}`, '--endpoint', `http://${s3.storage.endpoint}`]
  const words = [
    'backup',
    'schedule',
    'db',
    ...place,
    `--region=${s3.storage.region}`,
    '--log-every=1s',
    '--conf',
    cluster.conf,
    '--yes',
  ]
  expect((await runJson(words, {environment: keys})).body.error).toBeUndefined()
}

let written = 0
/** Each checkpoint lets the log before the previous one go. */
async function writeAndCheckpoint(): Promise<void> {
  for (let round = 0; round < 4; round++) {
    await upsertItems(cluster, written, ++written)
    await cluster.ask('POST', '/index/flush', items)
  }
}

async function expectAllRestored(space: string): Promise<void> {
  const at = Math.floor(Date.now() / 1_000) + 2
  await until('the log is shipped', async () => (await runs()).some((run) => shippedUntil(run) >= at))
  await beginRestore(cluster, space, s3.storage, {source_space_name: 'items', at})
  expect(await restoreEnd(cluster, space)).toMatchObject(completed)
  expect(await cluster.ask('POST', '/document/count', {...items, space_name: space})).toMatchObject({total: written})
}

test('keys are refused, because the schedule would store them', async () => {
  const {body} = await cluster.request('PUT', '/backup/dbs/db/schedule', storageParameters(s3.storage))
  expect(body.msg).toContain('a schedule stores no keys')
})

test('entries stay in the log while the storage refuses them', async () => {
  await schedule()
  await until('there is a backup', async () => backups() === 1)
  s3.instead = (request) => (isChunk(request) ? {status: 403} : undefined)
  await writeAndCheckpoint()
  s3.instead = () => undefined
  await expectAllRestored('held')
  expect(await runs()).toHaveLength(1)
})

test('a shipment keeps what another master has written to the index meanwhile', async () => {
  const holes = [[1, 2] as const]
  s3.before = async (request) => {
    if (!isChunk(request)) return
    s3.behave()
    const changed = (await runs()).map((run) => ({...run, holes}))
    await writeLogIndex(store(), source, changed)
  }
  await cluster.ask('DELETE', '/dbs/db/spaces/held')
  await upsertItems(cluster, written, ++written)
  await expectAllRestored('held')
  expect(await runs()).toMatchObject([{holes}])
})

test('entries that were truncated end the log, and a new backup is made', async () => {
  await cluster.ask('DELETE', '/backup/dbs/db/schedule')
  const listed = async () => (await runJson(['backup', 'schedule', '--conf', cluster.conf])).body.data
  await until('the schedule has ended', async () => (await listed())?.length === 0)
  await cluster.ask('DELETE', '/dbs/db/spaces/held')
  // A restart ends the hold on the log.
  await cluster.servers[0]?.process.end()
  cluster.servers[0]?.process.start()
  await cluster.whenReady()
  await writeAndCheckpoint()
  // On a fast machine, the present second may still be the last one of the old log.
  const at = Math.floor(Date.now() / 1_000) + 1
  await until('that second has begun', () => Date.now() >= at * 1_000)
  const before = backups()
  await schedule()
  await until('there is a new backup', async () => backups() > before)
  expect((await runs()).map(({ended}) => ended)).toEqual([expect.stringContaining('no longer had'), undefined])
  const restore = {command: 'restore', source_space_name: 'items', at, ...storageParameters(s3.storage)}
  const {body} = await cluster.request('POST', '/backup/dbs/db/spaces/gap', restore)
  expect(body.msg).toContain('the log ends earlier, because partition 1 no longer had')
  await expectAllRestored('again')
})
