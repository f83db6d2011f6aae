/**
 * P9: a flipped bit on disk is detected wherever it is, and the data that it damaged is never served and never voted
 * on. All flips are made on copies of one disk, that of a server with two checkpoints and a log. Each test covers one
 * kind of file.
 */
import {describe, expect, it, onTestFinished} from 'vitest'
import type {OpenReplicaEngine} from '../../src/engine/engine.js'
import {partitionId} from '../../src/entity/ids.js'
import {readIdentity, takeIdentity} from '../../src/ps/server/node-identity.js'
import {encodeDocuments} from '../../src/rpc/document-codec.js'
import type {PsCaller} from '../../src/rpc/ps-api.js'
import {inlineEngines} from '../harness/engines.js'
import {SeededRandom} from '../harness/random.js'
import {SimDisk} from '../harness/sim-disk.js'
import {until} from '../harness/until.js'
import {testEnv, testSpace, whole} from './fixtures.js'
import {idsIn, serverOn} from './one-server.js'

const root = '/data'
const everyDocument = Array.from({length: 30}, (_, at) => `d${at}`)

/** A disk with documents in two checkpoints, and ten more in the log alone. */
async function diskOf(ending: 'stop' | 'kill'): Promise<SimDisk> {
  const disk = new SimDisk(new SeededRandom(1))
  const server = await serverOn(root, disk)
  for (const [at, id] of everyDocument.entries()) {
    await server.partition().writes.upsert(encodeDocuments([whole(id, at)]))
    if (at === 9 || at === 19) await server.partition().flush()
  }
  await server.partition().settings.configure({refresh_interval: 7})
  if (ending === 'stop') await server.stop()
  return disk.fork()
}

/** Copies of the disk with one bit of the file flipped, at positions spread evenly over the file. */
async function* flips(disk: SimDisk, path: string, count = 40): AsyncGenerator<{at: number; flipped: SimDisk}> {
  const length = (await disk.readFile(path))?.length ?? 0
  expect(length).toBeGreaterThan(0)
  for (let step = 0; step < Math.min(count, length); step++) {
    const at = Math.floor((step * length) / Math.min(count, length))
    const flipped = disk.fork()
    flipped.damage(path, flippedAt(at, step % 8))
    yield {at, flipped}
  }
}

function flippedAt(at: number, bit = 0): (bytes: Buffer) => Buffer {
  return (bytes) => {
    bytes[at] = (bytes[at] ?? 0) ^ (1 << bit)
    return bytes
  }
}

const namesIn = (disk: SimDisk) => disk.list(`${root}/data/1/checkpoints`)
async function newestOf(disk: SimDisk): Promise<string> {
  return String(Math.max(...(await namesIn(disk)).map(Number)))
}

describe('a flipped bit', () => {
  it.each([
    {place: 'the image of the newest checkpoint', file: 'state.json'},
    {place: 'the engine of the newest checkpoint', file: 'engine/manifest'},
  ])('in $place sends it to quarantine, and the previous checkpoint is opened', async ({file}) => {
    const disk = await diskOf('kill')
    const newest = await newestOf(disk)
    for await (const {at, flipped} of flips(disk, `${root}/data/1/checkpoints/${newest}/${file}`)) {
      const server = await serverOn(root, flipped)
      expect(await idsIn(server.partition()), `byte ${at}`).toEqual(everyDocument)
      expect(await namesIn(flipped), `byte ${at}`).toContain(`${newest}.broken`)
      await server.stop()
    }
  })

  it('in both checkpoints stops the partition, and the reason is reported', async () => {
    const disk = await diskOf('kill')
    for (const name of (await namesIn(disk)).filter((name) => name !== '0')) {
      disk.damage(`${root}/data/1/checkpoints/${name}/engine/manifest`, flippedAt(20))
    }
    const server = await serverOn(root, disk)
    expect(() => server.partition()).toThrow(/data_corrupt:.*manifest is damaged/)
    expect(server.partitions.info([], false)).toMatchObject([{pid: 1, color: 'red', doc_num: 0}])
    await server.stop()
  })

  it('in the mark of a clean stop costs nothing', async () => {
    const disk = await diskOf('stop')
    for await (const {at, flipped} of flips(disk, `${root}/data/1/stopped.json`, 10)) {
      const server = await serverOn(root, flipped)
      expect(await idsIn(server.partition()), `byte ${at}`).toEqual(everyDocument)
      await server.stop()
    }
  })

  it('in the checkpoint of a clean stop does not stop the partition, and the checkpoint is never sent', async () => {
    const disk = await diskOf('stop')
    const newest = await newestOf(disk)
    for await (const {at, flipped} of flips(disk, `${root}/data/1/checkpoints/${newest}/state.json`, 10)) {
      const server = await serverOn(root, flipped)
      expect(await idsIn(server.partition()), `byte ${at}`).toEqual(everyDocument)
      await expect(server.partition().checkpoints.files(Number(newest))).rejects.toThrow()
      await server.stop()
    }
  })

  it("in an operator's settings stops the partition until the operator corrects them", async () => {
    const disk = await diskOf('kill')
    for await (const {at, flipped} of flips(disk, `${root}/meta/1/settings.json`)) {
      const server = await serverOn(root, flipped)
      expect(() => server.partition(), `byte ${at}`).toThrow(/settings\.json is damaged/)
      await server.stop()
    }
  })

  it('in the file that shows the space makes the server write it again', async () => {
    const disk = await diskOf('kill')
    const path = `${root}/meta/1/meta.txt`
    for await (const {at, flipped} of flips(disk, path, 10)) {
      const server = await serverOn(root, flipped)
      expect(await idsIn(server.partition()), `byte ${at}`).toEqual(everyDocument)
      expect(JSON.parse(Buffer.from((await flipped.readFile(path)) ?? []).toString())).toMatchObject({
        id: testSpace().id,
      })
      await server.stop()
    }
  })

  it('in the node id never makes the server start under another id', async () => {
    const disk = new SimDisk(new SeededRandom(1))
    await disk.makeDirectory(root)
    await takeIdentity({...testEnv, disk}, root, 'vearch', async () => 12)
    for await (const {at, flipped} of flips(disk, `${root}/server_meta.txt`, 100)) {
      const found = await readIdentity(flipped, root, 'vearch').catch(({errorName}) => errorName)
      // A flipped bit in the name of the checksum's key leaves the id without a checksum.
      expect([12, 'DATA_CORRUPT', 'FOREIGN_NODE_ID'], `byte ${at}`).toContain(found)
    }
  })

  it('in the log costs nothing, or one write that is named before the partition opens without it', async () => {
    const disk = await diskOf('kill')
    const [segment = ''] = (await disk.list(`${root}/raft`)).filter((name) => name.endsWith('.wal'))
    const path = `${root}/raft/${segment}`
    const one = partitionId(1)
    let losses = 0
    for await (const {at, flipped} of flips(disk, path, 120)) {
      const server = await serverOn(root, flipped)
      const damage = server.damage.of(one)
      if (damage !== null) {
        losses++
        expect(() => server.partition(), `byte ${at}`).toThrow(
          /has lost log entry \d+ of partition 1.*partitions salvage 1/,
        )
        const {lost, mayLackMore} = await server.partitions.salvage(one, false)
        expect([lost.length, mayLackMore], `byte ${at}`).toEqual([1, false])
        expect(() => server.partition(), `byte ${at}`).toThrow(/has lost log entry/)
        await server.partitions.salvage(one, true)
        const found = await idsIn(server.partition())
        expect(found.length, `byte ${at}`).toBe(everyDocument.length - 1)
        expect(everyDocument, `byte ${at}`).toEqual(expect.arrayContaining(found))
      } else {
        // a damaged last write looks like one that was cut off
        const found = await idsIn(server.partition())
        expect([everyDocument, everyDocument.slice(0, -1)], `byte ${at}`).toContainEqual(found)
      }
      await server.stop()
      const again = await serverOn(root, flipped.fork())
      expect(again.damage.isHealed, `byte ${at}`).toBe(true)
      await again.stop()
    }
    expect(losses).toBeGreaterThan(10)
  })

  it('in the log leaves a replica that tells why, and is retried, if it cannot be opened after its salvage', async () => {
    const disk = await diskOf('kill')
    const [segment = ''] = (await disk.list(`${root}/raft`)).filter((name) => name.endsWith('.wal'))
    const path = `${root}/raft/${segment}`
    disk.damage(path, (bytes) => flippedAt(bytes.lastIndexOf('d25'))(bytes))
    let isFailing = true
    const openEngine: OpenReplicaEngine = (...given) =>
      isFailing ? Promise.reject(new Error('no memory')) : inlineEngines(disk)(...given)
    const {partitions, partition, stop} = await serverOn(root, disk, {openEngine})
    onTestFinished(stop)
    expect(partition).toThrow('partitions salvage 1')
    await expect(partitions.salvage(partitionId(1), true)).rejects.toThrow('no memory')
    const reason = expect.stringContaining('no memory')
    expect(await partitions.unopened()).toMatchObject([{partition_id: 1, reason, needs_restart: false}])
    isFailing = false
    partitions.start()
    await until('it is open', async () => (await partitions.unopened()).length === 0)
    await until('it has the rest', async () => partition().documents === everyDocument.length - 1)
  })

  it('in a checkpoint that another server requests makes the server take a new one, and send that', async () => {
    const disk = await diskOf('kill')
    const server = await serverOn(root, disk)
    await server.partition().flush()
    const newest = Number(await newestOf(disk))
    const list = () => server.partition().checkpoints.files(newest, 'engine/manifest')
    disk.damage(`${root}/data/1/checkpoints/${newest}/engine/manifest`, flippedAt(20))
    await expect(list()).rejects.toMatchObject({errorName: 'DATA_CORRUPT'})
    await until('it is replaced', async () => (await namesIn(disk)).includes(`${newest}.replaced`))
    expect((await list()).files.map(({path}) => path)).toContain('engine/manifest')
    expect(server.partition().failure).toBeNull()
    await server.stop()
  })

  it.each([
    {what: 'a piece in transit', flip: 'piece'},
    {what: 'a file before it was listed', flip: 'file'},
  ] as const)('in $what makes the receiver discard the transfer', async ({flip}) => {
    const donor = await serverOn(root, await diskOf('kill'))
    await donor.partition().flush()
    const index = donor.log.group(donor.partition().id).lastIndex
    let isFlipping = true
    const call = async (_: unknown, method: string, request: {path?: string; index: number}) => {
      if (method === 'checkpointFiles') {
        const {files} = await donor.partition().checkpoints.files(request.index)
        const wrong = (file: (typeof files)[number]) =>
          isFlipping && flip === 'file' && file.path.startsWith('engine') ? {...file, crc: 1} : file
        return {files: files.map(wrong)}
      }
      const piece = await donor.partition().checkpoints.piece(request as never)
      if (isFlipping && flip === 'piece') piece.bytes[3] = (piece.bytes[3] ?? 0) ^ 1
      return piece
    }
    const disk = new SimDisk(new SeededRandom(2))
    const server = await serverOn(root, disk, {rpc: {call: call as unknown as PsCaller['call']}})
    const take = () => server.partition().takeCheckpoint(index, {host: 'donor', port: 1}, new AbortController().signal)
    await expect(take()).rejects.toMatchObject({errorName: 'DATA_CORRUPT'})
    isFlipping = false
    await take()
    await donor.stop()
    await server.stop()
  })
})
