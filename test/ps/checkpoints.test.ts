/** The directory of a partition's checkpoints, with made-up files. */
import {join} from 'node:path'
import {expect, test} from 'vitest'
import {noFailpoints} from '../../src/env/failpoints.js'
import {fileSummaries} from '../../src/env/files/file-summary.js'
import {Checkpoints} from '../../src/ps/checkpoint/checkpoints.js'
import type {SavedImage} from '../../src/ps/state/partition-state-machine.js'
import {SeededRandom} from '../harness/random.js'
import {SimDisk} from '../harness/sim-disk.js'

function checkpointsOn(disk = new SimDisk(new SeededRandom(1))) {
  const checkpoints = new Checkpoints({disk, failpoints: noFailpoints}, '/checkpoints')
  const create = async (directory: string, name: string) => {
    await disk.makeDirectory(directory)
    await (await disk.open(join(directory, name), {create: true})).write(Buffer.from(name), 0)
  }
  const write = (appliedIndex: number, name = 'file') =>
    checkpoints.write(async (directory) => {
      await create(directory, name)
      return {image: {appliedIndex} as SavedImage, files: await fileSummaries(disk, directory)}
    })
  return {disk, checkpoints, create, write}
}

test('a checkpoint is not replaced by one of the same entry while it is read', async () => {
  const {disk, checkpoints, write} = checkpointsOn()
  await write(5, 'before')
  await checkpoints.whileKept(5, async () => {
    await write(5, 'during')
    expect(await disk.list('/checkpoints/5/engine')).toEqual(['before'])
  })
  await write(5, 'after')
  expect(await disk.list('/checkpoints/5/engine')).toEqual(['after'])
})

test('a checkpoint survives a power failure as soon as it is written', async () => {
  const {disk, write} = checkpointsOn()
  await write(5)
  const {checkpoints} = checkpointsOn(disk.afterCrash(null, 1))
  expect(await checkpoints.verify({directory: '/checkpoints/5'})).toEqual({bytes: 4, isChecked: true})
})

test.each([
  ['the two newest', {newest: 7, count: 2, isLogComplete: false}, ['5', '7', '9.incoming'], 5],
  ['the empty one while the log is complete', {newest: 7, count: 1, isLogComplete: true}, ['0', '7', '9.incoming'], 7],
  ['one that is about to be installed', {newest: 5, count: 1, isLogComplete: false}, ['5', '7', '9.incoming'], 5],
])('pruning keeps %s', async (_, pruning, names, logAfter) => {
  const {disk, checkpoints, create, write} = checkpointsOn()
  for (const index of [0, 3, 5, 7]) await write(index)
  for (const index of [4, 9]) await create(checkpoints.incoming(index), 'file')
  expect(await checkpoints.prune(pruning)).toBe(logAfter)
  expect(await disk.list('/checkpoints')).toEqual(names)
})

test('fetched files that could not be synced are not found by the next transfer', async () => {
  const {disk, checkpoints, create, write} = checkpointsOn()
  await write(3)
  for (const index of [8, 9]) await create(checkpoints.incoming(index), 'file')
  disk.failNext('EIO')
  await expect(checkpoints.adopt(9)).rejects.toThrow('could not be written to disk')
  expect(await checkpoints.lenders()).toEqual(['/checkpoints/3'])
})
