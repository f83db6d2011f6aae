import {mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, test} from 'vitest'
import {systemDisk} from '../../src/env/disk.js'
import {formatsOnDisk} from '../../src/ps/server/stored-formats.js'

const golden = join(import.meta.dirname, '..', 'golden')

test.each([
  ['format-0', 0],
  ['format-1', 1],
  ['format-1-header-checks', 1],
])('the formats in the directory %s are found', async (name, files) => {
  const found = await formatsOnDisk(systemDisk, join(golden, name))
  expect(found).toEqual({log: {from: 1, to: 1}, files: {from: files, to: files}})
})

test('a directory without data has no formats, and other files count as none', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'formats-'))
  try {
    await systemDisk.makeDirectory(join(directory, 'raft'))
    await writeFile(join(directory, 'raft', '0000000000000001.wal'), 'not a segment of the log at all')
    await writeFile(join(directory, 'raft', '0000000000000002.wal'), '')
    expect(await formatsOnDisk(systemDisk, directory)).toEqual({log: null, files: null})
  } finally {
    await rm(directory, {recursive: true})
  }
})
