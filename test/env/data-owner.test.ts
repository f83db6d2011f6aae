import {chown, mkdir, mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, test} from 'vitest'
import {assertOwnData, foreignFile} from '../../src/env/process/data-owner.js'
import {CodedError} from '../../src/errors/coded-error.js'

let directory: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'owner-test-'))
})
afterEach(() => rm(directory, {recursive: true, force: true}))

const isRoot = process.getuid?.() === 0
const nobody = 65_534

test.skipIf(!isRoot)('root does not start a node whose data belongs to another user', async () => {
  await expect(assertOwnData([directory, '/no/such/directory'], 'start')).resolves.toBeUndefined()
  for (const name of ['raft', 'data']) {
    await mkdir(join(directory, name))
    await chown(join(directory, name), nobody, nobody)
  }
  await expect(assertOwnData([directory], 'start')).rejects.toMatchObject({
    errorName: 'DATA_DIR_UNWRITABLE',
    message: expect.stringContaining('belongs to nobody'),
    hint: expect.stringContaining('sudo -u nobody'),
  })
  // Root has already written here.
  await writeFile(join(directory, 'server_meta.txt'), '')
  await expect(assertOwnData([directory], 'start')).resolves.toBeUndefined()
})

test.skipIf(!isRoot)('a user without a name is given to sudo by its id', async () => {
  await mkdir(join(directory, 'raft'))
  await chown(join(directory, 'raft'), 54_321, 54_321)
  await expect(assertOwnData([directory], 'start')).rejects.toMatchObject({
    message: expect.stringContaining('belongs to uid 54321'),
    hint: expect.stringContaining("sudo -u '#54321' vearchctl"),
  })
})

test('a file that may not be opened is reported with its owner', async () => {
  const path = join(directory, 'file')
  await writeFile(path, '')
  const denied = Object.assign(new Error(`EACCES: permission denied, open '${path}'`), {code: 'EACCES', path})
  expect((await foreignFile(denied))?.message).toMatch(/file cannot be opened by .*: it belongs to /)
  expect(await foreignFile(new Error('another'))).toBeNull()
})

test.each([
  ['EPERM', 'cannot be opened by', 'lsattr -d'],
  ['EROFS', 'is on a read-only file system', 'mount it for writing'],
])('a directory that refuses its lock with %s is reported with the remedy', async (code, said, remedy) => {
  const cause = Object.assign(new Error(code), {code, path: join(directory, 'new', 'claim')})
  const fault = await foreignFile(new CodedError('DATA_DIR_UNWRITABLE', code, {cause}))
  expect([fault?.detail, fault?.hint]).toEqual([
    expect.stringContaining(`${directory} ${said}`),
    expect.stringContaining(remedy),
  ])
})
