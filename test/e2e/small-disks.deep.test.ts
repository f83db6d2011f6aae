/** Two servers on small file systems of their own. Skipped unless this process may mount them. */
import {execFileSync} from 'node:child_process'
import {mkdir, rename, rm, statfs, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {afterAll, beforeAll, beforeEach, expect, test} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'

const mebibyte = 2 ** 20
const diskBytes = 96 * mebibyte
/** With room for the log of both tests. */
const largerDiskBytes = 192 * mebibyte
const dimension = 1_024
const perMebibyte = mebibyte / (4 * dimension)

let cluster: TestCluster
const mounts: string[] = []

beforeAll(async () => {
  cluster = await TestCluster.start({ps: 2, embedded: true, global: 'auto_balance = "disk"\nauto_balance_time = 1'})
  for (const {process, data} of cluster.servers) {
    await process.end()
    await rename(data, `${data}.before`)
    await mkdir(data)
    try {
      execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${diskBytes}`, 'tmpfs', data], {stdio: 'ignore'})
    } catch {
      return
    }
    mounts.push(data)
    execFileSync('cp', ['-a', `${data}.before/.`, data])
    process.start()
  }
  await cluster.whenReady()
})
beforeEach(({skip}) => skip(mounts.length < 2))
afterAll(async () => {
  await Promise.all(cluster.servers.map(({process}) => process.end('SIGKILL')))
  for (const mount of mounts) execFileSync('umount', [mount])
  await cluster.stop()
})

async function run(line: string) {
  const {body} = await runJson([...line.split(' '), '--yes', '--conf', cluster.conf])
  expect(body.error).toBeUndefined()
  return body.data ?? []
}

const at = (space_name: string) => ({db_name: 'db', space_name})
const count = async (space: string) => (await cluster.ask<{total: number}>('POST', '/document/count', at(space))).total

async function fill(name: string, partitions: number, mebibytes: number): Promise<void> {
  const fields = [{name: 'v', type: 'vector', dimension, index: {name: 'v', type: 'FLAT'}}]
  await cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {name, partition_num: partitions, replica_num: 1, fields})
  for (let batch = 0; batch < mebibytes; batch++) {
    const documents = Array.from({length: perMebibyte}, (_, n) => ({
      _id: `${batch}.${n}`,
      v: Array(dimension).fill(n + 1),
    }))
    await cluster.ask('POST', '/document/upsert', {...at(name), documents})
  }
  await cluster.ask('POST', '/index/flush', at(name))
}

test('masters even out the disks of servers that have the same number of replicas', async () => {
  const nodesOf = async (space: string) =>
    (await run(`partitions list --space db/${space}`)).flatMap(({replicas}) => replicas as number[]).sort()
  await cluster.ask('POST', '/dbs/db')
  await run('node cordon 1')
  await fill('empty', 3, 0)
  await run('node uncordon 1')
  await run('node cordon 2')
  await fill('large', 3, 18)
  expect([await nodesOf('large'), await nodesOf('empty')]).toEqual([
    [1, 1, 1],
    [2, 2, 2],
  ])
  await run('node uncordon 2')
  await until('a replica has moved', async () => String(await nodesOf('large')) === '1,1,2', 60_000, 300)
  await until('its copy is deleted', async () => (await run('partitions quarantine')).length === 0, 60_000, 300)
  // In these rounds nothing moves back or on.
  await delay(3_000)
  expect([await nodesOf('large'), await nodesOf('empty')]).toEqual([
    [1, 1, 2],
    [2, 2, 2],
  ])
  expect(await count('large')).toBe(18 * perMebibyte)
  for (const space of ['large', 'empty']) await run(`space delete db/${space} --purge`)
})

test('a disk without a free byte ends the grace period of the oldest deleted spaces, and of no more', async () => {
  for (const mount of mounts) execFileSync('mount', ['-o', `remount,size=${largerDiskBytes}`, mount])
  await run('node cordon 2')
  for (const space of ['a', 'b', 'c', 'd']) await fill(space, 1, 8)
  await fill('live', 1, 0)
  for (const space of ['c', 'a', 'd', 'b']) {
    await run(`space delete db/${space}`)
    await delay(1_100)
  }
  const deleted = async () => (await run('space list --deleted')).map(({name}) => name).sort()
  expect(await deleted()).toEqual(['a', 'b', 'c', 'd'])
  // A purge may begin before the disk is full, and the ballast must not take the room that it makes.
  for (const mount of mounts) {
    const {bavail, bsize} = await statfs(mount)
    await writeFile(join(mount, 'ballast'), new Uint8Array(bavail * bsize)).catch(({code}) =>
      expect(code).toBe('ENOSPC'),
    )
  }
  const write = async () => {
    const documents = [{_id: 'one', v: Array(dimension).fill(1)}]
    const {body} = await cluster.request('POST', '/document/upsert', {...at('live'), documents})
    return (body.data as {total?: number} | undefined)?.total === 1
  }
  await until('two spaces are purged', async () => (await deleted()).length <= 2, 90_000, 300)
  await until('writes go on', write, 60_000, 300)
  expect(await deleted()).toEqual(['b', 'd'])
  for (const mount of mounts) await rm(join(mount, 'ballast'))
  await run('space undelete db/d')
  expect(await count('d')).toBe(8 * perMebibyte)
})
