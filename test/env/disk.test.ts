import {mkdir, mkdtemp, rm, rmdir, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, onTestFinished, test} from 'vitest'
import {systemDisk} from '../../src/env/disk.js'

test('a folder that is removed during a listing does not hide the other files', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'disk-test-'))
  onTestFinished(() => rm(directory, {recursive: true}))
  await mkdir(join(directory, 'a', 'b'), {recursive: true})
  const kept = ['a.txt', 'a/b/c', 'a/d']
  for (const path of kept) await writeFile(join(directory, path), '')
  for (let round = 0; round < 30; round++) {
    await mkdir(join(directory, 'old'))
    const [found] = await Promise.all([systemDisk.files(directory), rmdir(join(directory, 'old'))])
    expect(found).toEqual(kept)
  }
  expect(await systemDisk.files(join(directory, 'old'))).toEqual([])
})
