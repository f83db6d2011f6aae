import {mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, onTestFinished, test} from 'vitest'
import {systemDisk} from '../../src/env/disk.js'
import {writeSealed} from '../../src/env/files/sealed-file.js'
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

test('the empty checkpoint does not count beside a later one, because no conversion rewrites it', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'formats-'))
  onTestFinished(() => rm(directory, {recursive: true}))
  for (const [name, format] of Object.entries({0: 1, 7: 2})) {
    const checkpoint = join(directory, 'data', '1', 'checkpoints', name)
    await systemDisk.makeDirectory(checkpoint)
    await writeSealed(systemDisk, join(checkpoint, 'state.json'), {}, format)
  }
  expect((await formatsOnDisk(systemDisk, directory)).files).toEqual({from: 2, to: 2})
})
