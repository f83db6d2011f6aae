/** `partitions disk` and the quarantine, of a running server and of one that is stopped. */
import {mkdir, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, test} from 'vitest'
import {systemDisk} from '../../src/env/disk.js'
import {writeSealed} from '../../src/env/files/sealed-file.js'
import {TestCluster} from '../harness/cluster.js'
import {runCli, runJson} from '../harness/run-cli.js'

let cluster: TestCluster
let data: string
beforeAll(async () => {
  cluster = await TestCluster.start({ps: 1, embedded: true})
  await cluster.createSpace({name: 's', partition_num: 1, replica_num: 1, dimension: 2})
  data = cluster.servers[0]?.data ?? ''
  const aside = join(data, 'aside', '9-1')
  await mkdir(join(aside, 'data', '9'), {recursive: true})
  const note = {partition_id: 9, directory: 'aside/9-1', reason: 'it was moved', time_stamp: 1_000}
  await writeSealed(systemDisk, join(aside, 'aside.json'), note)
  await writeFile(join(aside, 'data', '9', 'vectors'), new Uint8Array(30_000))
})
afterAll(() => cluster?.stop())

const disk = async (...flags: string[]) =>
  (await runJson(['partitions', 'disk', ...flags, '--conf', cluster.conf])).body.data ?? []
const quarantined = {node: 1, partition: 9, dataBytes: 0, verdict: 'quarantine'}

test('a running server tells what is in quarantine, also of partitions that it has no more', async () => {
  const rows = await disk('--node', '1')
  expect(rows).toMatchObject([{partition: 1, verdict: 'ok', quarantinedBytes: 0}, quarantined])
  expect(rows[1]?.quarantinedBytes).toBeGreaterThan(30_000)
})

test('a server can be named by its address', async () => {
  expect(await disk('--node', '127.0.0.1')).toMatchObject([{node: 1}, quarantined])
  const {code, body} = await runJson(['partitions', 'disk', '--node', '127.0.0.1:1', '--conf', cluster.conf])
  expect([code, body.error?.message]).toEqual([3, 'no partition server has the address 127.0.0.1:1'])
})

test('the plan to clear it is in words', async () => {
  const {stderr, code} = await runCli(['partitions', 'quarantine', 'clear', '--conf', cluster.conf])
  expect([code, stderr]).toEqual([
    7,
    expect.stringMatching(
      /^- delete 30\d+ bytes of partition 9 on node 1, in quarantine for \d+ days \(it was moved\): \S+9-1$/m,
    ),
  ])
})

test('the directories of a stopped server have engine, checkpoints, log and quarantine apart', async () => {
  await cluster.servers[0]?.process.end()
  const rows = await disk('--data-dir', data)
  expect(rows).toMatchObject([
    {node: 1, partition: null, path: join(data, 'raft'), dataBytes: 0, verdict: 'ok'},
    {node: 1, partition: 1, path: join(data, 'data', '1'), raftBytes: null, quarantinedBytes: 0, verdict: 'ok'},
    quarantined,
  ])
  expect(rows[0]?.raftBytes).toBeGreaterThan(0)
  expect(rows[1]?.checkpointBytes).toBeGreaterThan(0)
})
