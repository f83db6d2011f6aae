import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {mkdir, mkdtemp, open, rm, rmdir, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, onTestFinished, test} from 'vitest'
import {systemDisk} from '../../src/env/disk.js'
import {collectGarbage} from '../../src/env/process/v8-settings.js'
import {until} from '../harness/until.js'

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

test('a file that is left open is closed with a warning, but not while one of its methods is kept', async () => {
  const path = import.meta.filename
  const warnings: string[] = []
  const onWarning = ({message}: Error) => message.includes(path) && warnings.push(message)
  process.on('warning', onWarning)
  onTestFinished(() => void process.off('warning', onWarning))
  const {size, close} = await systemDisk.open(path, {readOnly: true})
  await (await systemDisk.open(path, {readOnly: true})).close()
  await systemDisk.open(path, {readOnly: true}).then(() => {})
  await until('the file is collected', () => {
    collectGarbage('all')
    return warnings.length > 0
  })
  expect(await size()).toBeGreaterThan(0)
  await close()
  expect(warnings).toEqual([`${path} was left open, and is closed now`])
})
