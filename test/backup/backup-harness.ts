/** Backups and restores of a live cluster over HTTP. */
import type {BackupStorage} from '../../src/entity/backup.js'
import {partitionId} from '../../src/entity/ids.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import type {BackupProgress} from '../../src/master/backup/backup-tasks.js'
import {RpcClient} from '../../src/rpc/client.js'
import type {RangeDigest} from '../../src/rpc/ps-messages.js'
import type {TestCluster} from '../harness/cluster.js'
import {allowedMs} from '../harness/repeatable.js'
import {until} from '../harness/until.js'

/** The parameters of a request that name the storage. */
export function storageParameters(storage: BackupStorage): object {
  if (storage.kind === 'directory') return {directory: storage.path}
  const {
    endpoint,
    isSecure: use_ssl,
    region,
    bucket: bucket_name,
    accessKey: access_key,
    secretKey: secret_key,
  } = storage
  return {s3_param: {endpoint, use_ssl, region, bucket_name, access_key, secret_key}}
}

interface Begun {
  readonly backup_id: number
  readonly version_id: string
}

export function beginBackup(cluster: TestCluster, space: string, storage: BackupStorage, more = {}): Promise<Begun> {
  const body = {command: 'backup', ...storageParameters(storage), ...more}
  return cluster.ask('POST', `/backup/dbs/db/spaces/${space}`, body)
}

export function beginRestore(cluster: TestCluster, space: string, storage: BackupStorage, more = {}): Promise<Begun> {
  const body = {command: 'restore', ...storageParameters(storage), ...more}
  return cluster.ask('POST', `/backup/dbs/db/spaces/${space}`, body)
}

export function backupEnd(cluster: TestCluster, space: string, {version_id}: Begun): Promise<BackupProgress> {
  return ended(cluster, `/backup/dbs/db/spaces/${space}/versions/${version_id}/progress`)
}

export function restoreEnd(cluster: TestCluster, space: string): Promise<BackupProgress> {
  return ended(cluster, `/restore/dbs/db/spaces/${space}/progress`)
}

export const partitions = 3
export const documentOf = (n: number) => ({_id: `d${n}`, title: `title ${n}`, v: [n, 1, 2, 3]})

/** Creates the space `db/items` with 300 documents. */
export async function createItems(cluster: TestCluster): Promise<void> {
  const fields = [{name: 'title', type: 'string', index: {name: 't', type: 'SCALAR'}}]
  await cluster.createSpace({name: 'items', partition_num: partitions, replica_num: 2, dimension: 4, fields})
  await upsertItems(cluster, 0, 300)
}

export async function upsertItems(cluster: TestCluster, from: number, to: number): Promise<void> {
  const documents = Array.from({length: to - from}, (_, n) => documentOf(from + n))
  await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: 'items', documents})
}

/** What tests expect of a task that succeeded. A failed one shows its error. */
export const completed = {status: 'completed', error: null}

async function ended(cluster: TestCluster, path: string): Promise<BackupProgress> {
  let progress: BackupProgress = {status: 'running'}
  const hasEnded = async () => {
    const {body} = await cluster.request('GET', path, undefined, {quiet: true})
    if (body.code === 0) progress = body.data as BackupProgress
    return progress.status !== 'running'
  }
  await until(`${path} is not running`, hasEnded, 180_000)
  return {error: null, ...progress} as BackupProgress
}

/** The digests of the documents of each partition, in slot order, and of every replica if there are several. */
export async function digests(cluster: TestCluster, space: string): Promise<Omit<RangeDigest, 'applied'>[][]> {
  const client = new RpcClient(systemEnv(silentLog), {authKey: 'secret'})
  try {
    const {servers} = await cluster.ask<{servers: {server: {name: number; ip: string; rpc_port: number}}[]}>(
      'GET',
      '/servers',
    )
    const {partitions} = await cluster.ask<{partitions: {id: number; replicas: number[]}[]}>(
      'GET',
      `/cache/dbs/db/spaces/${space}`,
    )
    return await Promise.all(
      partitions.map(({id, replicas}) =>
        Promise.all(
          replicas.map(async (node) => {
            const server = servers.find(({server: {name}}) => name === node)?.server
            const address = {host: server?.ip ?? '', port: server?.rpc_port ?? 0}
            const request = {partitionId: partitionId(id), from: 0, count: 1_024}
            const {applied: _, ...digest} = await client.call(address, 'digestDocuments', request, {
              timeoutMs: allowedMs(30_000),
            })
            return digest
          }),
        ),
      ),
    )
  } finally {
    await client.stop()
  }
}
