import {expect, test} from 'vitest'
import {systemDisk} from '../../src/env/disk.js'
import {withFilesLeft} from '../../src/ps/server/files-left.js'

const opened = async () => 'opened'

test.each([
  ['with room for one more', {open: 876, limit: 1_000}, true],
  ['with room for less than one more', {open: 877, limit: 1_000}, false],
  ['where the system does not tell', null, true],
])('a partition is opened only while the process may open its files: %s', async (_, files, isOpened) => {
  const opening = withFilesLeft(files, opened)
  if (isOpened) expect(await opening).toBe('opened')
  else {
    await expect(opening).rejects.toMatchObject({
      errorName: 'PARTITION_RESOURCE_EXHAUSTED',
      retryable: true,
      detail: expect.stringContaining('may have 1000 files open and has 877, which leaves none for another partition'),
    })
  }
})

test('partitions that are being opened count, and those that failed do not', async () => {
  const files = {open: 850, limit: 1_000}
  let fail = (_: Error) => {}
  const first = withFilesLeft(files, () => new Promise((_, reject) => (fail = reject)))
  const second = withFilesLeft(files, opened)
  await expect(second).resolves.toBe('opened')
  const third = withFilesLeft(files, () => new Promise<void>((resolve) => setImmediate(resolve)))
  await expect(withFilesLeft(files, opened)).rejects.toThrow('leaves none')
  fail(new Error('damaged'))
  await expect(first).rejects.toThrow('damaged')
  await third
  expect(await withFilesLeft(files, opened)).toBe('opened')
})

test.runIf(process.platform === 'linux')('Linux tells how many files are open', () => {
  const files = systemDisk.openFiles()
  expect(files?.open).toBeGreaterThan(2)
  expect(files?.limit).toBeGreaterThan(files?.open ?? 0)
})
