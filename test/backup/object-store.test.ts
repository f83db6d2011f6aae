/** The storages of backups: one suite for all of them, and what only S3 has. */
import {mkdir, mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test} from 'vitest'
import {backupNames} from '../../src/backup/backup-catalogue.js'
import type {ObjectStore} from '../../src/backup/object-calls.js'
import {openObjectStore} from '../../src/backup/object-store.js'
import type {BackupStorage} from '../../src/entity/backup.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {Minio, minioProgram} from './minio.js'
import {S3Mock} from './s3-mock.js'

const env = systemEnv(silentLog)
const bytes = (text: string) => new TextEncoder().encode(text)
const text = (content: Uint8Array | null) => (content === null ? null : new TextDecoder().decode(content))

const storages: Readonly<Record<string, () => Promise<{storage: BackupStorage; stop: () => Promise<void>}>>> = {
  'a directory': async () => {
    const path = await mkdtemp(join(tmpdir(), 'objects-'))
    return {storage: {kind: 'directory', path: join(path, 'new', 'one')}, stop: () => rm(path, {recursive: true})}
  },
  'a small S3 server': async () => {
    const mock = await S3Mock.start()
    return {storage: mock.storage, stop: () => mock.stop()}
  },
  ...(minioProgram === undefined
    ? {}
    : {
        MinIO: async () => {
          const minio = await Minio.start()
          return {storage: minio.storage, stop: () => minio.stop()}
        },
      }),
}

describe.each(Object.entries(storages))('in %s', (_, start) => {
  let store: ObjectStore
  let stop = async () => {}
  beforeAll(async () => {
    const started = await start()
    stop = started.stop
    store = openObjectStore(started.storage, env)
  })
  afterAll(() => stop())

  test('an object is there after it was written, and replaced by the next write', async () => {
    expect([await store.read('a/b'), await store.size('a/b')]).toEqual([null, null])
    await store.write('a/b', bytes('first'))
    await store.write('a/b', bytes('second one'))
    expect([text(await store.read('a/b')), await store.size('a/b')]).toEqual(['second one', 10])
    await store.write('a/empty', bytes(''))
    expect([text(await store.read('a/empty')), await store.size('a/empty')]).toEqual(['', 0])
  })

  test('an object is only held with the same bytes', async () => {
    await store.write('h/1', bytes('abc'))
    const asked = [
      ['h/1', 'abc'],
      ['h/1', 'abd'],
      ['h/1', 'ab'],
      ['h/2', 'abc'],
    ] as const
    const held = await Promise.all(asked.map(([key, content]) => store.holds(key, bytes(content))))
    expect(held).toEqual([true, false, false, false])
  })

  test('names can have spaces, signs and letters of any script', async () => {
    const names = ['a b+c', "it's (1)!", '数据库', 'ä=ö&ü', 'x%2Fy', '~tilde,semi;']
    for (const name of names) await store.write(`n/${name}/${name}`, bytes(name))
    expect(await store.names('n/')).toEqual(names.toSorted())
    expect(await store.keys('n/')).toEqual(names.map((name) => `n/${name}/${name}`).toSorted())
    for (const name of names) expect(text(await store.read(`n/${name}/${name}`))).toBe(name)
  })

  test('lists are complete, whatever the size of a page, and end at their prefix', async () => {
    const keys = Array.from({length: 7}, (_, n) => `list/d${n % 3}/${n}`)
    for (const key of [...keys, 'list-2/x', 'list/plain']) await store.write(key, bytes(key))
    expect(await store.keys('list/')).toEqual([...keys, 'list/plain'].toSorted())
    expect(await store.names('list/')).toEqual(['d0', 'd1', 'd2', 'plain'])
    expect([await store.keys('none/'), await store.names('none/')]).toEqual([[], []])
  })

  test('an object of several MiB is stored as it is', async () => {
    const content = Uint8Array.from({length: 2_500_000}, (_, n) => n % 251)
    await store.write('large', content)
    expect(await store.holds('large', content)).toBe(true)
  })

  test('a removed object is gone, and can be removed again', async () => {
    await store.write('r/1', bytes('x'))
    await store.remove('r/1')
    await store.remove('r/1')
    expect([await store.read('r/1'), await store.keys('r/')]).toEqual([null, []])
  })

  test('writers of the same object do not disturb each other', async () => {
    const content = new Uint8Array(300_000).fill(7)
    await Promise.all(Array.from({length: 8}, () => store.write('same', content)))
    expect(await store.size('same')).toBe(content.length)
  })
})

describe('S3', () => {
  let mock: S3Mock
  beforeAll(async () => {
    mock = await S3Mock.start()
  })
  beforeEach(() => mock.failures.splice(0))
  afterAll(() => mock.stop())

  test('a request that may succeed later is repeated', async () => {
    mock.failures.push({status: 503, code: 'SlowDown'}, {status: 500, code: 'InternalError'})
    await openObjectStore(mock.storage, env).write('k', bytes('x'))
    expect(text(mock.objects.get('k') ?? null)).toBe('x')
  })

  test.each([
    ['a wrong secret', {secretKey: 'another-secret'}, 'SignatureDoesNotMatch'],
    ['an unknown bucket', {bucket: 'other'}, 'NoSuchBucket'],
  ])('%s is refused at once, and no error has a key', async (_, change, code) => {
    const storage = {...mock.storage, ...change}
    const requests = mock.requests.length
    const failure = await openObjectStore(storage, env)
      .write('k', bytes('x'))
      .catch((thrown: unknown) => thrown)
    expect(failure).toMatchObject({
      errorName: 'PARAM_ERROR',
      retryable: false,
      message: expect.stringContaining(code),
    })
    expect(mock.requests.length).toBe(requests + 1)
    expect(JSON.stringify([String(failure), (failure as Error).stack, failure])).not.toMatch(/another-secret|AKIDMOCK/)
  })

  test('a server that cannot be reached is an error that names it, and can be tried again', async () => {
    const gone = await S3Mock.start()
    const {storage} = gone
    await gone.stop()
    const quick = {...env, clock: {...env.clock, sleep: () => Promise.resolve()}}
    await expect(openObjectStore(storage, quick).read('k')).rejects.toMatchObject({
      errorName: 'SERVICE_UNAVAILABLE',
      retryable: true,
      message: expect.stringContaining(storage.endpoint),
    })
  })
})

test('a directory that cannot be used is an error that says why', async () => {
  const store = openObjectStore({kind: 'directory', path: '/dev/null/backups'}, env)
  await expect(store.write('k', bytes('x'))).rejects.toMatchObject({
    errorName: 'PARAM_ERROR',
    message: expect.stringContaining('/dev/null/backups cannot be used for backups'),
  })
})

test('backups are listed at the top of a file system, where only root may read lost+found', async () => {
  const path = await mkdtemp(join(tmpdir(), 'objects-'))
  onTestFinished(() => rm(path, {recursive: true}))
  await mkdir(join(path, 'lost+found'))
  const denied = Object.assign(new Error('permission denied'), {code: 'EACCES'})
  const list = (folder: string) => (folder.includes('lost+found') ? Promise.reject(denied) : env.disk.list(folder))
  const store = openObjectStore({kind: 'directory', path}, {...env, disk: {...env.disk, list}})
  await store.write('prod/backup/db/space/1/backup.json', bytes(''))
  expect(await backupNames(store, {cluster: null, db: null, space: null})).toEqual([
    {cluster: 'prod', db: 'db', space: 'space', version: '1'},
  ])
})
