import {expect, test} from 'vitest'
import {PartitionFiles} from '../../src/ps/replica/partition-files.js'
import {emptyDisk} from '../engine/columns/segments.js'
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
