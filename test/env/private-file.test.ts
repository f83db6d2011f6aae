import {spawnSync} from 'node:child_process'
import {appendFile, lstat, mkdtemp, readFile, rm, symlink, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, test} from 'vitest'
import {appendPrivately, writePrivately} from '../../src/env/files/private-file.js'
import {binary} from '../harness/cluster.js'

let directory: string
let file: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'private-file-'))
  file = join(directory, 'file.toml')
})
afterEach(() => rm(directory, {recursive: true}))

test('a file gets longer, shorter and empty content through a link, which stays one', async () => {
  const link = join(directory, 'link')
  await symlink(file, link)
  for (const content of ['größe', 'a longer text', 'short', 'equal', '']) {
    await writePrivately(link, content)
    expect(await readFile(file, 'utf8')).toBe(content)
  }
  expect((await lstat(link)).isSymbolicLink()).toBe(true)
})

test('a pipe gets the content', async () => {
  expect(spawnSync('mkfifo', [file]).status).toBe(0)
  const [read] = await Promise.all([readFile(file, 'utf8'), writePrivately(file, 'text')])
  expect(read).toBe('text')
})

test('a line that was cut off does not spoil the next one', async () => {
  await appendPrivately(file, 'first\n')
  await appendFile(file, 'sec')
  for (const line of ['third\n', 'fourth\n']) await appendPrivately(file, line)
  expect(await readFile(file, 'utf8')).toBe('first\nsec\nthird\nfourth\n')
})

test('a file that cannot grow keeps its content, and the error is not called a bug', async () => {
  const content = '[global]\nname = "a"\n'
  await writeFile(file, content)
  const command = [process.execPath, binary, 'config', 'set', 'global.name', 'a'.repeat(2_000), '--conf', file]
  const {status, stderr} = spawnSync('sh', ['-c', 'ulimit -f 1; exec "$@"', 'sh', ...command], {encoding: 'utf8'})
  expect([status, stderr]).toEqual([1, expect.stringMatching(/EFBIG.*\nhint: check the path/)])
  expect(await readFile(file, 'utf8')).toBe(content)
})
