import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {mkdir, mkdtemp, open, rm, rmdir, writeFile} from 'node:fs/promises'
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

test.runIf(process.platform === 'linux')('a file of a process that ends after the open is missing', async () => {
  const child = spawn('sleep', ['60'])
  const file = await open(`/proc/${child.pid}/stat`)
  onTestFinished(() => file.close())
  child.kill()
  await once(child, 'exit')
  expect(await systemDisk.readFile(`/proc/self/fd/${file.fd}`)).toBeNull()
})
