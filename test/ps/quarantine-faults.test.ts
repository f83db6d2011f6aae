/** What a quarantined copy keeps when its log is damaged, or the disk fails while it is moved. */
import {cp, mkdtemp, readdir, readFile, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, onTestFinished, test} from 'vitest'
import {partitionId} from '../../src/entity/ids.js'
import type {Disk} from '../../src/env/disk.js'
import {segmentNames} from '../../src/raftstore/wal/segment.js'
import {encodeDocuments} from '../../src/rpc/document-codec.js'
import {copyAtRest} from '../harness/copy-at-rest.js'
import {inlineEngines} from '../harness/engines.js'
import {testEnv, testSpace, whole} from './fixtures.js'
import {type OneServer, type OneServerOptions, serverOn} from './one-server.js'

const one = partitionId(1)
const space = testSpace()
const {disk} = testEnv

async function newDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'quarantine-faults-'))
  onTestFinished(() => rm(directory, {recursive: true}))
  return directory
}

async function started(root: string, on: Disk = disk, options: OneServerOptions = {}): Promise<OneServer> {
  const server = await serverOn(root, on, options)
  onTestFinished(() => server.stop())
  return server
}

async function put(server: OneServer, ids: string): Promise<void> {
  for (const id of ids) await server.partition().writes.upsert(encodeDocuments([whole(id, 1)]))
}

/** A directory as a kill leaves it, with eight documents in the log alone. */
async function killed(): Promise<string> {
  const [root, copy] = [await newDirectory(), join(await newDirectory(), 'copy')]
  const server = await serverOn(root, disk)
  await put(server, 'abcdefgh')
  copyAtRest(root, copy)
  await server.stop()
  return copy
}

const retire = ({partitions}: OneServer) =>
  partitions.retire({partitionId: one, owner: space, change: 9, reason: 'test'})
const restore = ({partitions}: OneServer, directory: string | null) =>
  partitions.beginAnew({partitionId: one, space, directory, term: 1})
const copies = async ({partitions}: OneServer) =>
  (await partitions.maintenance.quarantinedData()).filter(({partition_id: id}) => id === one)

test('a copy without a checkpoint of its documents is restored from its log', async () => {
  const server = await started(await killed(), disk, {isListed: false})
  const directory = await retire(server)
  expect(await copies(server)).toMatchObject([{documents: 0, log_writes: 8, position: {index: 9}}])
  expect(await restore(server, directory)).toBe(8)
})

test('the log of a copy is replayed although its note does not count the writes', async () => {
  const root = await killed()
  const server = await started(root, disk, {isListed: false})
  const directory = (await retire(server)) ?? ''
  await writeFile(join(directory, 'aside.json'), 'damaged')
  expect(await restore(server, directory)).toBe(8)
})

test('a log that has lost an entry is not replayed, and the list does not promise it', async () => {
  const root = await killed()
  const segment = join(root, 'raft', segmentNames(await readdir(join(root, 'raft')))[0] ?? '')
  const bytes = await readFile(segment)
  const middle = bytes.findLastIndex((byte) => byte !== 0) >> 1
  await writeFile(segment, bytes.fill(0xff, middle, middle + 8))
  const server = await started(root)
  expect(server.damage.of(one)?.through).toBeGreaterThan(0)
  const directory = await retire(server)
  expect(await copies(server)).toMatchObject([{documents: 0, log_writes: 0}])
  expect(await restore(server, directory)).toBe(0)
})

test('the log goes into quarantine although the files of the replica are gone', async () => {
  const root = await killed()
  await rm(join(root, 'data', '1'), {recursive: true})
  const directory = await retire(await started(root, disk, {isListed: false}))
  expect(await readdir(directory ?? '')).toContain('raft')
})

test('a restore that was interrupted does not evict the copy that it had chosen', async () => {
  const root = await newDirectory()
  let isFailing = false
  const rename: Disk['rename'] = (from, to) =>
    isFailing && from.endsWith('data/1') ? Promise.reject(new Error('EIO')) : disk.rename(from, to)
  const first = await serverOn(root, {...disk, rename})
  await put(first, 'abc')
  const directory = await retire(first)
  await first.partitions.create(one, space)
  await retire(first)
  await first.partitions.create(one, space)
  isFailing = true
  await expect(restore(first, directory)).rejects.toThrow('EIO')
  await first.stop()
  expect(await copies(await started(root))).toContainEqual(expect.objectContaining({directory, documents: 3}))
})

test('a backup that an operator has made beside a shelved copy does not hide that', async () => {
  const root = await newDirectory()
  const server = await started(root)
  await put(server, 'abc')
  await server.partitions.shelve({partitionId: one, space: {...space, version: 2}, keptUntil: 2 ** 32})
  await cp(join(root, 'aside', '1-1'), join(root, 'aside', '1-1.bak'), {recursive: true})
  await server.partitions.shelve({partitionId: one, space: {...space, version: 3}})
  expect(server.partition().documents).toBe(3)
})

test('the engine is closed if the checkpoints cannot be listed after it was opened', async () => {
  const root = await newDirectory()
  await (await serverOn(root, disk)).stop()
  let open = 0
  const list: Disk['list'] = (path) =>
    open > 0 && path.endsWith('checkpoints') ? Promise.reject(new Error('EMFILE')) : disk.list(path)
  const openEngine: NonNullable<OneServerOptions['openEngine']> = async (...given) => {
    const engine = await inlineEngines(disk, testEnv.clock)(...given)
    const close = engine.close.bind(engine)
    open++
    return Object.assign(engine, {close: () => close().then(() => void open--)})
  }
  const server = await started(root, {...disk, list}, {openEngine})
  expect([server.partitions.info([], false)[0]?.error, open]).toEqual([expect.stringContaining('EMFILE'), 0])
})

test.each(['EACCES', 'EPERM'])('a checkpoint that fails with %s is not taken for a damaged one', async (code) => {
  const root = await newDirectory()
  const first = await serverOn(root, disk)
  await put(first, 'abc')
  await first.stop()
  const checkpoints = join(root, 'data', '1', 'checkpoints')
  const before = (await readdir(checkpoints)).sort()
  const link: Disk['link'] = (from, to) =>
    from.startsWith(checkpoints) ? Promise.reject(Object.assign(new Error(code), {code})) : disk.link(from, to)
  const server = await started(root, {...disk, link})
  expect(server.partitions.info([], false)[0]?.error).toContain(code)
  expect((await readdir(checkpoints)).sort()).toEqual(before)
})
