/** A backup of one cluster that is restored into another one, with the command line. Uses MinIO where it is installed. */
import {afterAll, beforeAll, expect, test} from 'vitest'
import type {S3Storage} from '../../src/entity/backup.js'
import {TestCluster} from '../harness/cluster.js'
import {runJson} from '../harness/run-cli.js'
import {digests} from './backup-harness.js'
import {Minio, minioProgram} from './minio.js'
import {S3Mock} from './s3-mock.js'

let source: TestCluster
let target: TestCluster
let server: {readonly storage: S3Storage; stop(): Promise<void>}
beforeAll(async () => {
  server = minioProgram === undefined ? await S3Mock.start() : await Minio.start()
  source = await TestCluster.start({name: 'prod', ps: 2, embedded: true})
  target = await TestCluster.start({name: 'staging', embedded: true, withAuth: true})
})
afterAll(() => Promise.all([source?.stop(), target?.stop(), server?.stop()]))

test('a space is restored into another cluster, which has fewer servers and no such db', async () => {
  await source.createSpace({name: 'items', partition_num: 4, replica_num: 2, dimension: 64, index: 'HNSW'})
  const at = {db_name: 'db', space_name: 'items'}
  for (let from = 0; from < 4_000; from += 500) {
    const documents = Array.from({length: 500}, (_, n) => ({
      ...{_id: `d${from + n}`, v: Array.from({length: 64}, (_, at) => Math.sin((from + n) * (at + 1)))},
    }))
    await source.ask('POST', '/document/upsert', {...at, documents})
  }
  const {storage} = server
  const where = ['s3://backups/shared', '--endpoint', `http://${storage.endpoint}`, '--region', storage.region]
  const environment = {AWS_ACCESS_KEY_ID: storage.accessKey, AWS_SECRET_ACCESS_KEY: storage.secretKey}
  const run = (cluster: TestCluster, words: string) =>
    runJson([...words.split(' '), ...where, '--conf', cluster.conf], {environment})
  expect(await run(source, 'backup create db --to')).toMatchObject({code: 0, body: {data: [{status: 'completed'}]}})
  const unnamed = await run(target, 'backup restore db/items --from')
  expect(unnamed.body.error?.message).toContain('no complete backup of db:[db] space:[items] of cluster staging')
  const tooMany = await run(target, 'backup restore db/items --of-cluster prod --from')
  expect(tooMany.body.error?.hint).toContain('--replicas 1')
  const restored = await run(target, 'backup restore db/items --of-cluster prod --replicas 1 --from')
  expect([restored.body.error, restored.code]).toEqual([undefined, 0])
  const [before, after] = [await digests(source, 'items'), await digests(target, 'items')]
  expect(after).toEqual(before.map(([first]) => [first]))
  const search = {
    ...at,
    limit: 1,
    vectors: [{field: 'v', feature: Array.from({length: 64}, (_, n) => Math.sin(77 * (n + 1)))}],
  }
  expect(await target.ask('POST', '/document/search', search)).toMatchObject({documents: [[{_id: 'd77'}]]})
  expect(await run(source, 'backup verify --from')).toMatchObject({code: 0, body: {data: [{verdict: 'whole'}]}})
})
