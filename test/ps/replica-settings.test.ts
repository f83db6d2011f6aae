import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, onTestFinished, test} from 'vitest'
import {partitionId} from '../../src/entity/ids.js'
import {PartitionFiles} from '../../src/ps/replica/partition-files.js'
import {emptyDisk} from '../engine/columns/segments.js'
import {testEnv, testSpace} from './fixtures.js'
import {serverOn} from './one-server.js'

test('simultaneous changes of the settings of a replica are all in force, also after a restart', async () => {
  const disk = emptyDisk()
  const first = await serverOn('/data', disk)
  const {settings} = first.partition()
  await Promise.all([
    settings.configure({refresh_interval: 1_234_567}),
    settings.setExhausted(true),
    settings.configure({slow_search_time: 5}),
    settings.follow(async () => ({refresh_interval: 1})),
  ])
  await first.stop()
  const second = await serverOn('/data', disk)
  // This writes what the second server has loaded.
  await second.partition().settings.configure({})
  expect((await new PartitionFiles(disk, '/data', second.partition().id).readSettings())?.config).toMatchObject({
    refresh_interval: 1_234_567,
    slow_search_time: 5,
  })
  expect([settings.exhausted, second.partition().settings.exhausted]).toEqual([true, true])
  await second.stop()
})

test('replicas take the settings that no master has sent them, with one read for their space', async () => {
  let [laterMs, reads, refresh_interval] = [0, 0, 5]
  const clock = {...testEnv.clock, nowMs: () => testEnv.clock.nowMs() + laterMs}
  const settingsOf = async () => {
    reads++
    return {refresh_interval}
  }
  const {partitions, stop} = await serverOn('/data', emptyDisk(), {clock, settingsOf})
  onTestFinished(stop)
  await partitions.create(partitionId(2), testSpace(2))
  const inForce = () => partitions.opened().map(({settings, space}) => settings.refreshIntervalMs(space))
  await expect.poll(inForce).toEqual([5, 5])
  refresh_interval = 7
  reads = 0
  laterMs = 60_000
  partitions.start()
  await expect.poll(inForce).toEqual([7, 7])
  expect(reads).toBe(1)
})

test('a data directory that cannot be measured does not keep the others from being measured', async () => {
  const [first, second] = [await mkdtemp(join(tmpdir(), 'measured-')), await mkdtemp(join(tmpdir(), 'measured-'))]
  const server = await serverOn(first, testEnv.disk, {otherRoots: [second]})
  onTestFinished(async () => {
    await server.stop()
    for (const root of [first, second]) await rm(root, {recursive: true, force: true})
  })
  // Partition 1 is in the second directory, and partition 2 in the first.
  await server.partitions.create(partitionId(2), testSpace(2))
  const {settings} = server.partitions.get(partitionId(2))
  settings.measured(true)
  await rm(second, {recursive: true})
  await expect(server.partitions.maintenance.measure()).rejects.toThrow('ENOENT')
  await expect.poll(() => settings.exhausted).toBe(false)
})
