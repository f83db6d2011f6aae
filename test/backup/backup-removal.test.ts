/** What the end of a backup and its deletion do when the storage has lost something, or does not tell the truth. */
import {mkdir, mkdtemp, rename, rm, symlink} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, beforeEach, describe, expect, test} from 'vitest'
import {
  backupFaults,
  blocksIn,
  encodeStoredPartition,
  newestBackup,
  readBackup,
  writeBackup,
} from '../../src/backup/backup-catalogue.js'
import {indexKey, recordKey, schemaKey, versionPrefix, versionsOf} from '../../src/backup/backup-layout.js'
import {type RemovalLock, removeBackup} from '../../src/backup/backup-removal.js'
import type {ObjectStore} from '../../src/backup/object-calls.js'
import {openObjectStore} from '../../src/backup/object-store.js'
import {addToIndex} from '../../src/backup/version-index.js'
import type {SpaceBackup, StoredPartition} from '../../src/entity/backup.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {S3Mock, s3Error} from './s3-mock.js'

const system = systemEnv(silentLog)
const env = {...system, clock: {...system.clock, sleep: () => Promise.resolve()}}
const {signal} = new AbortController()
const bytes = (text: string) => new TextEncoder().encode(text)
const space = {cluster: 'c', db: 'db', space: 'items'}
const named = (version: string) => ({...space, version})
const lock: RemovalLock = {versions: [], assertHeld: async () => {}}

let mock: S3Mock
let home: string
let store: ObjectStore
beforeAll(async () => {
  mock = await S3Mock.start()
  home = await mkdtemp(join(tmpdir(), 'removal-'))
})
afterAll(async () => {
  await mock.stop()
  await rm(home, {recursive: true})
})

/** Stores a file that all versions share, and one of its own. Returns what is left to complete the backup. */
async function begin(version: string): Promise<{complete: () => Promise<void>; own: string; state: string}> {
  const blocks = blocksIn(store, space)
  const write = (content: Uint8Array) => blocks.write(content, {signal, isFull: false})
  const fileOf = async (path: string) => ({path, bytes: path.length, crc: 0, blocks: [await write(bytes(path))]})
  await store.write(schemaKey(named(version)), bytes('{}'))
  await addToIndex(store, space, version)
  const [shared, own] = [await fileOf('shared'), await fileOf(`of ${version}`)]
  const state = await write(encodeStoredPartition({files: [shared, own]} as unknown as StoredPartition))
  const backup = {version_id: version, ended: Number(version), partitions: [{state}]} as unknown as SpaceBackup
  const complete = () => writeBackup(store, named(version), backup, signal)
  return {complete, own: blocks.keyOf(own.blocks[0] ?? ''), state: blocks.keyOf(state)}
}

async function backUp(version: string) {
  const begun = await begin(version)
  await begun.complete()
  return begun
}

async function isWhole(version: string): Promise<boolean> {
  const backup = await readBackup(store, named(version))
  return backup !== null && (await backupFaults(store, named(version), backup, signal).next()).done === true
}

const everything = () => store.keys(versionsOf(space))
const remove = (version: string, held = lock) => removeBackup(store, named(version), held)

async function openDirectory(): Promise<void> {
  store = openObjectStore({kind: 'directory', path: await mkdtemp(join(home, 'store-'))}, env)
}

async function openBucket(): Promise<void> {
  mock.behave()
  mock.objects.clear()
  store = openObjectStore(mock.storage, env)
}

describe.each([
  ['a directory', openDirectory],
  ['a bucket', openBucket],
])('in %s', (_, open) => {
  beforeEach(open)

  test('a backup is not completed if a block is gone or short', async () => {
    const {complete, own} = await begin('1')
    await store.write(own, bytes('o'))
    await expect(complete()).rejects.toThrow('has 1 bytes instead of 4')
    await store.remove(own)
    await expect(complete()).rejects.toThrow('is missing')
    expect(await readBackup(store, named('1'))).toBeNull()
  })

  test('a backup does not count on a block that has changed', async () => {
    await backUp('1')
    const blocks = blocksIn(store, space)
    await store.write(blocks.keyOf(await blocks.write(bytes('shared'), {signal, isFull: false})), bytes('SHARED'))
    await backUp('2')
    expect(await isWhole('2')).toBe(true)
  })

  test('a deletion takes what only its backup needs, and the last one leaves only foreign files', async () => {
    const foreign = `${versionsOf(space)}blocks/notes.txt`
    await store.write(foreign, bytes('x'))
    await backUp('1')
    await backUp('2')
    expect([await remove('1'), await remove('1'), await isWhole('2')]).toEqual([5, 0, true])
    await remove('2')
    expect(await everything()).toEqual([foreign])
  })

  test.each([
    ['the record of another backup is damaged', () => store.write(recordKey(named('2')), bytes('{"format":1,'))],
    [
      'another backup has a later format',
      () => store.write(recordKey(named('2')), bytes(`{"format":9,"sha256":"${'0'.repeat(64)}","backup":{}}`)),
    ],
    ['the record of another backup is gone', () => store.remove(recordKey(named('2')))],
    ['the list of files of another backup is gone', (state: string) => store.remove(state)],
    ['the index is cut off', () => store.write(indexKey(space), bytes('1\n'))],
  ])('nothing is deleted if %s', async (_, damage) => {
    await backUp('1')
    await damage((await backUp('2')).state)
    const before = await everything()
    await expect(remove('1')).rejects.toThrow('nothing was deleted')
    expect(await everything()).toEqual(before)
  })

  test('a backup that has lost its record is damaged, unlike one that was not completed, and can be deleted', async () => {
    await backUp('1')
    await begin('2')
    expect(await newestBackup(store, space)).toMatchObject({version_id: '1'})
    await backUp('3')
    await store.remove(recordKey(named('3')))
    await expect(newestBackup(store, space)).rejects.toThrow(/3\/backup.json in .* is missing, although it was stored/)
    await remove('3')
    expect([await newestBackup(store, space), await isWhole('1')]).toMatchObject([{version_id: '1'}, true])
  })

  test('two damaged backups can be deleted one after the other', async () => {
    for (const version of ['1', '2', '3']) await backUp(version)
    for (const version of ['1', '2']) await store.write(recordKey(named(version)), bytes(''))
    await expect(remove('1')).rejects.toThrow('backup 1 is deleted, and its files will go with the other')
    await remove('2')
    expect([await isWhole('3'), (await everything()).length]).toEqual([true, 7])
  })

  test('a deletion that loses its lock stops, says so, and can be completed', async () => {
    await backUp('1')
    let checks = 0
    const assertHeld = async () => (++checks > 2 ? Promise.reject(new Error('lost')) : undefined)
    await expect(remove('1', {...lock, assertHeld})).rejects.toThrow('backup 1 is deleted, but not all of its files')
    expect([await remove('1'), await everything()]).toEqual([3, []])
  })
})

test('nothing is deleted from a directory if the record of another backup is a link to nowhere', async () => {
  await openDirectory()
  await backUp('1')
  await backUp('2')
  const record = join(store.place, recordKey(named('2')))
  await rename(record, `${record}.away`)
  await symlink(join(home, 'not-mounted'), record)
  await expect(remove('1')).rejects.toThrow(/nothing was deleted.*is listed, but cannot be read/)
})

test('a directory in place of a block damages only the backups that need it', async () => {
  await openDirectory()
  await backUp('1')
  const {own} = await backUp('2')
  await store.remove(own)
  await mkdir(join(store.place, own))
  expect([await isWhole('1'), await isWhole('2')]).toEqual([true, false])
})

describe('a bucket that does not tell the truth', () => {
  const isSecond = (key: string) => key.startsWith(versionPrefix(named('2')))
  const answering = (pattern: RegExp, answer: ReturnType<S3Mock['instead']>) => {
    mock.instead = (request) => (pattern.test(request) ? answer : undefined)
  }
  beforeEach(async () => {
    await openBucket()
    await backUp('1')
    await backUp('2')
  })

  async function expectRefusal(held = lock): Promise<void> {
    const before = [...mock.objects.keys()]
    await expect(remove('1', held)).rejects.toThrow('nothing was deleted')
    expect([...mock.objects.keys()]).toEqual(before)
  }

  test.each([
    ['a listing with an error', /delimiter/, s3Error(200, 'InternalError')],
    ['a record with the 404 of a proxy', /^GET .*\/2\/backup.json/, {status: 404, body: 'not found'}],
    ['a record that it lists with NoSuchKey', /^GET .*\/2\/backup.json/, s3Error(404, 'NoSuchKey')],
    ['a record with nothing', /^GET .*\/2\/backup.json/, {status: 200}],
  ])('loses nothing if it answers %s', async (_, pattern, answer) => {
    answering(pattern, answer)
    await expectRefusal()
  })

  test('loses nothing if every listing leaves a backup out', async () => {
    mock.unlisted = isSecond
    await expectRefusal()
  })

  test('loses nothing without an index, if the masters or the other listing know the backup', async () => {
    mock.objects.delete(indexKey(space))
    mock.unlisted = isSecond
    await expectRefusal({...lock, versions: ['2']})
    mock.unlisted = (key, hasDelimiter) => hasDelimiter && isSecond(key)
    await expectRefusal()
  })

  test('keeps the blocks of a backup whose record it only claims to delete', async () => {
    answering(/^DELETE .*backup.json/, {status: 204})
    await expect(remove('1')).rejects.toThrow('after it has deleted it')
    expect(await isWhole('1')).toBe(true)
  })

  test('does not make an older backup the newest', async () => {
    mock.unlisted = isSecond
    expect(await newestBackup(store, space)).toMatchObject({version_id: '2'})
    mock.behave()
    answering(/^GET .*\/2\/backup.json/, s3Error(404, 'NoSuchKey'))
    await expect(newestBackup(store, space)).rejects.toThrow('is listed, but cannot be read')
  })
})
