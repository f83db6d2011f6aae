/**
 * What follows from checkpoints that share their files with the engine: they cost little, they must not keep what the engine
 * has replaced, and damage in one file may be in all of them. The real engine runs on a simulated disk, in virtual time.
 */
import {afterEach, describe, expect, it} from 'vitest'
import type {OpenReplicaEngine} from '../../src/engine/engine.js'
import {nodeId, partitionId} from '../../src/entity/ids.js'
import {bytesBelow} from '../../src/env/disk.js'
import {Scrubber} from '../../src/ps/checkpoint/scrubber.js'
import {encodeDocuments} from '../../src/rpc/document-codec.js'
import type {PsCaller, PsRequest} from '../../src/rpc/ps-api.js'
import {inlineEngines} from '../harness/engines.js'
import {SeededRandom} from '../harness/random.js'
import {SimDisk} from '../harness/sim-disk.js'
import {VirtualClock} from '../harness/virtual-clock.js'
import {hnswSpace, part, testEnv, testSpace, whole} from './fixtures.js'
import {idsIn, type OneServer, type OneServerOptions, serverOn} from './one-server.js'

const [root, data] = ['/data', '/data/data/1']
const one = partitionId(1)
const never = new AbortController().signal
const newDisk = () => new SimDisk(new SeededRandom(1))
const named = (from: number, to: number) => Array.from({length: to - from}, (_, at) => `d${from + at}`)
const textOf = (id: string) => `text of ${id};`.padEnd(1_000, '.')

let clock = new VirtualClock()
afterEach(() => {
  clock.stop()
  clock = new VirtualClock()
})

function start(disk: SimDisk, options: OneServerOptions = {}): Promise<OneServer> {
  return serverOn(root, disk, {clock, ...options})
}

function write(server: OneServer, from: number, to: number) {
  const documents = named(from, to).map((id, at) => ({...whole(id, from + at), fields: {s: textOf(id)}}))
  return server.partition().writes.upsert(encodeDocuments(documents))
}

/** Writes 20 documents before each of two checkpoints. The log then begins after the first, unless the options keep it. */
async function withTwoCheckpoints(disk: SimDisk, options: OneServerOptions = {}): Promise<OneServer> {
  const server = await start(disk, options)
  for (const from of [0, 20]) {
    await write(server, from, from + 20)
    await server.partition().flush()
  }
  return server
}

async function read(server: OneServer, id: string) {
  const [document] = await server.partition().reads.get([id], {fields: 'all', vectors: []})
  return document?.fields.s
}

/** Flips a bit of the document's text in the engine's file, and so in all checkpoints that have it. */
async function damage(disk: SimDisk, id: string): Promise<void> {
  for (const name of await disk.list(`${data}/live`)) {
    disk.damage(`${data}/live/${name}`, (bytes) => {
      const at = bytes.indexOf(`text of ${id};`)
      if (at >= 0) bytes[at] = (bytes[at] ?? 0) ^ 1
      return bytes
    })
  }
}

/** Counts the bytes that are read from files of engines and checkpoints from now on. */
function countReads(disk: SimDisk): {bytes: number} {
  const counted = {bytes: 0}
  const open = disk.open.bind(disk)
  disk.open = async (path, options) => {
    const file = await open(path, options)
    const read = async (target: Uint8Array, position: number) => {
      const bytes = await file.read(target, position)
      counted.bytes += bytes
      return bytes
    }
    return path.startsWith(data) ? {...file, read} : file
  }
  return counted
}

/** Answers the calls of another member from `donor`, and counts the bytes that it sends. */
function callsTo(donor: OneServer): PsCaller & {sentBytes: number} {
  const caller = {
    sentBytes: 0,
    async call(_: unknown, method: string, request: PsRequest<'checkpointFiles'> & PsRequest<'checkpointBytes'>) {
      const {checkpoints} = donor.partition()
      if (method === 'newestCheckpoint') return checkpoints.newest(0)
      if (method === 'checkpointFiles') return checkpoints.files(request.index, request.suspect)
      const piece = await checkpoints.piece(request)
      caller.sentBytes += piece.bytes.length
      return piece
    },
  }
  return caller as unknown as PsCaller & {sentBytes: number}
}

/** Engines whose builds end only when they are closed. */
function withEndlessBuilds(disk: SimDisk): OpenReplicaEngine {
  return async (directory, space) => {
    const engine = await inlineEngines(disk, clock)(directory, space)
    const close = engine.close.bind(engine)
    let cancel = () => {}
    engine.buildIndex = () => new Promise((_, reject) => (cancel = () => reject(new Error('canceled'))))
    engine.close = () => close().finally(cancel)
    return engine
  }
}

describe('a checkpoint', () => {
  it('is neither copied nor read: not when it is taken, not when it is listed, and not by a start', async () => {
    const disk = newDisk()
    const reads = countReads(disk)
    const server = await withTwoCheckpoints(disk)
    await write(server, 40, 300)
    await server.partition().flush()
    await server.partition().checkpoints.files(server.partition().appliedIndex)
    await server.stop()
    const again = await start(disk)
    const [usage] = await again.partitions.diskUsage()
    const engineBytes = again.partition().info(false).size ?? 0
    expect(engineBytes).toBeGreaterThan(300_000)
    expect(reads.bytes).toBeLessThan(engineBytes / 2)
    expect(usage?.checkpoint_bytes).toBeLessThan(engineBytes / 20)
    expect((usage?.engine_bytes ?? 0) + (usage?.checkpoint_bytes ?? 0)).toBe(await bytesBelow(disk, data))
  })

  it('lets writes go on while the engine writes its image, and has none of them', async () => {
    const disk = newDisk()
    const openEngine: OpenReplicaEngine = async (directory, space) => {
      const engine = await inlineEngines(disk, clock)(directory, space)
      const checkpoint = engine.checkpoint.bind(engine)
      engine.checkpoint = async (target) => (await Promise.all([checkpoint(target), write(server, 5, 10)]))[0]
      return engine
    }
    const server = await start(disk, {openEngine})
    await write(server, 0, 5)
    await server.partition().flush()
    const left = disk.afterCrash()
    expect(await idsIn((await start(left)).partition())).toEqual(named(0, 10))
    expect(await left.list(`${data}/checkpoints`)).toEqual(['0', '2'])
  })

  it('is taken during a build, and by a stop that does not wait for the build', async () => {
    const disk = newDisk()
    const options = {openEngine: withEndlessBuilds(disk), space: hnswSpace(), ps: {flush_time_interval: 3}}
    const server = await start(disk, options)
    await write(server, 0, 5)
    const building = server.partition().buildIndex({})
    server.partitions.start()
    await clock.sleep(5_000)
    expect(await disk.list(`${data}/checkpoints`)).toContain('2')
    await write(server, 5, 10)
    await server.stop()
    await building
    expect(await disk.list(`${data}/checkpoints`)).toContain('3')
    expect(await disk.exists(`${data}/stopped.json`)).toBe(true)
  })

  it('whose files cannot be synced ends the replica, which writes them again from the log', async () => {
    const disk = newDisk()
    const server = await withTwoCheckpoints(disk)
    await write(server, 40, 60)
    const syncTree = disk.syncTree.bind(disk)
    disk.syncTree = (path) => {
      disk.syncTree = syncTree
      return syncTree(path)
        .then(() => disk.failNext('EIO'))
        .then(() => disk.syncDirectory(path))
    }
    const partition = server.partition()
    await expect(partition.flush()).rejects.toThrow('could not be written to disk')
    expect(() => partition.flush()).toThrow('partition_is_invalid')
    server.partitions.start()
    await clock.sleep(2_000)
    await server.partition().flush()
    expect(await idsIn((await start(disk.afterCrash(null, 1))).partition())).toEqual(named(0, 60))
  })

  it('stays while another server fetches it, and not much longer', async () => {
    const disk = newDisk()
    const server = await withTwoCheckpoints(disk)
    await server.partition().checkpoints.files(2)
    await write(server, 40, 41)
    await server.partition().flush()
    expect(await disk.list(`${data}/checkpoints`)).toEqual(['2', '3', '4'])
    server.partitions.start()
    await clock.sleep(30_000)
    expect(await disk.list(`${data}/checkpoints`)).toEqual(['3', '4'])
  })
})

describe('a backup', () => {
  const storage = {kind: 'directory', path: '/backups'} as const
  const source = {cluster: 'vearch', db: 'db', space: 'space'}

  async function backUp(disk: SimDisk, server: OneServer) {
    await disk.makeDirectory(storage.path)
    await disk.open(`${storage.path}/mark`, {create: true})
    const request = {partitionId: one, storage, source, mark: 'mark', isFull: false}
    return server.partition().checkpoints.backUp(request, null, never)
  }

  it('stores little more than the documents that are new, and restores all', async () => {
    const disk = newDisk()
    const server = await start(disk)
    await write(server, 0, 500)
    await backUp(disk, server)
    const first = await bytesBelow(disk, storage.path)
    await write(server, 500, 505)
    const {state} = await backUp(disk, server)
    expect((await bytesBelow(disk, storage.path)) - first).toBeLessThan(0.03 * first)
    const two = partitionId(2)
    await server.partitions.restore({partitionId: two, space: testSpace(2), storage, source, state}, never)
    expect(await idsIn(server.partitions.get(two))).toEqual(named(0, 505))
  })

  const restored = {partitionId: partitionId(2), space: testSpace(2), storage, source}
  const tooFull = {errorName: 'PARTITION_RESOURCE_EXHAUSTED', detail: expect.stringContaining('is too full')}

  it('is not restored into room that others have taken since the restore began', async () => {
    const disk = newDisk()
    const server = await start(disk)
    await write(server, 0, 500)
    const {state} = await backUp(disk, server)
    const readFile = disk.readFile.bind(disk)
    disk.readFile = (path) => {
      if (path.includes('/blocks/') && !path.endsWith(state)) disk.limit(100_000)
      return readFile(path)
    }
    await expect(server.partitions.restore({...restored, state}, never)).rejects.toMatchObject(tooFull)
    expect(await disk.exists('/data/data/2')).toBe(false)
  })

  it('is not restored with a log for which there is no room', async () => {
    const disk = newDisk()
    const server = await start(disk)
    const {state} = await backUp(disk, server)
    const shipment = {partitionId: one, owner: testSpace(), fieldsVersion: 0, storage, prefix: 'log/', mark: 'mark'}
    const {position: from} = await server.partition().checkpoints.shipLog(shipment, never)
    await write(server, 0, 500)
    const {position} = await server.partition().checkpoints.shipLog({...shipment, from}, never)
    const replay = {prefix: 'log/', after: from.index, index: position.index, at: 2 ** 32}
    disk.limit(200_000)
    await expect(server.partitions.restore({...restored, state, replay}, never)).rejects.toMatchObject(tooFull)
    expect(await disk.exists('/data/data/2')).toBe(false)
    disk.limit()
    await server.partitions.restore({...restored, state, replay}, never)
    expect(await idsIn(server.partitions.get(restored.partitionId))).toEqual(named(0, 500))
  })

  it('fails on a damaged file, and succeeds when the replica has written that again', async () => {
    const disk = newDisk()
    const server = await withTwoCheckpoints(disk)
    await damage(disk, 'd30')
    await expect(backUp(disk, server)).rejects.toMatchObject({errorName: 'DATA_CORRUPT', retryable: true})
    server.partitions.start()
    await clock.sleep(3_000)
    expect(await backUp(disk, server)).toMatchObject({documents: 40})
  })
})

describe('a partition at rest', () => {
  it('has all documents indexed within seconds, and then keeps no segment that the build has replaced', async () => {
    const disk = newDisk()
    const server = await withTwoCheckpoints(disk, {space: hnswSpace()})
    await write(server, 40, 200)
    await server.partition().flush()
    await write(server, 200, 201)
    server.partitions.start()
    await clock.sleep(3_000)
    const {index_num, size = 0} = server.partition().info(false)
    expect(index_num).toBe(201)
    expect(await bytesBelow(disk, data)).toBeGreaterThan(1.8 * size)
    await clock.sleep(12_000)
    expect(await bytesBelow(disk, data)).toBeLessThan(1.05 * size)
  })

  it('frees deleted documents although automatic builds are off', async () => {
    const disk = newDisk()
    const server = await start(disk, {space: {...testSpace(), refresh_interval: -1}})
    await write(server, 0, 100)
    await server.partition().flush()
    await server.partition().writes.delete(named(0, 100))
    server.partitions.start()
    await clock.sleep(15_000)
    expect(await bytesBelow(disk, data)).toBeLessThan(10_000)
  })

  it('gives up the log after its older checkpoint when the interval has passed', async () => {
    const disk = newDisk()
    const space = {...testSpace(), refresh_interval: -1}
    const server = await withTwoCheckpoints(disk, {space, ps: {flush_time_interval: 30}})
    server.partitions.start()
    await clock.sleep(20_000)
    expect([await disk.list(`${data}/checkpoints`), server.log.group(one).firstIndex]).toEqual([['2', '3'], 3])
    await clock.sleep(20_000)
    expect([await disk.list(`${data}/checkpoints`), server.log.group(one).firstIndex]).toEqual([['3'], 4])
  })
})

describe('a damaged block', () => {
  const declined = {errorName: 'PARTITION_IS_INVALID', outcome: 'rejected', message: expect.stringContaining('damaged')}

  it('makes the replica decline the read, and open the older checkpoint if that does not share the file', async () => {
    const disk = newDisk()
    const server = await withTwoCheckpoints(disk)
    await damage(disk, 'd30')
    await expect(read(server, 'd30')).rejects.toMatchObject(declined)
    server.partitions.start()
    await clock.sleep(2_000)
    expect(await read(server, 'd30')).toBe(textOf('d30'))
    expect(await disk.list(data)).not.toContain('suspect')
  })

  it('in all checkpoints costs only a replay while the log is complete, also if the server restarts in between', async () => {
    const disk = newDisk()
    const server = await withTwoCheckpoints(disk, {ps: {raft_truncate_count: 1_000}})
    await damage(disk, 'd5')
    await expect(read(server, 'd5')).rejects.toMatchObject(declined)
    await server.stop()
    expect(await read(await start(disk.afterCrash()), 'd5')).toBe(textOf('d5'))
  })

  it('that a replay meets does not keep the replica from its older checkpoint', async () => {
    const disk = newDisk()
    const server = await withTwoCheckpoints(disk)
    await server.partition().writes.upsert(encodeDocuments([part('d30', {n: 7})]))
    await damage(disk, 'd30')
    const again = await start(disk.fork())
    again.partitions.start()
    await clock.sleep(3_000)
    expect(await read(again, 'd30')).toBe(textOf('d30'))
  })

  it('in all checkpoints is fetched from another member, and the intact files are not', async () => {
    const disk = newDisk()
    const first = await withTwoCheckpoints(disk)
    await write(first, 40, 200)
    await first.partition().flush()
    const rpc = callsTo(await start(disk.fork()))
    const own = disk.fork()
    const server = await start(own, {rpc, others: [nodeId(2)]})
    await damage(own, 'd5')
    await expect(read(server, 'd5')).rejects.toMatchObject(declined)
    server.partitions.start()
    await clock.sleep(5_000)
    expect(await read(server, 'd5')).toBe(textOf('d5'))
    expect(await idsIn(server.partition())).toEqual(named(0, 200))
    expect(rpc.sentBytes).toBeLessThan(40_000)
  })

  it('of a sole replica is reported and kept, also in quarantine after the partition has begun anew', async () => {
    const disk = newDisk()
    const server = await withTwoCheckpoints(disk)
    await damage(disk, 'd5')
    const before = await disk.files(`${data}/checkpoints`)
    await expect(read(server, 'd5')).rejects.toMatchObject(declined)
    server.partitions.start()
    await clock.sleep(30_000)
    expect(server.partitions.info([], false)).toMatchObject([
      {color: 'red', error: expect.stringMatching(/\d+\.segment is damaged.*no other replica/)},
    ])
    expect(await disk.files(`${data}/checkpoints`)).toEqual(before)
    await server.partitions.beginAnew({partitionId: one, space: testSpace(), directory: null, term: 1})
    const fromCopy = {partitionId: one, space: testSpace(), directory: `${root}/aside/1-1`, term: 1}
    const refusal = {errorName: 'DATA_CORRUPT', hint: expect.stringContaining('--empty --force=last-copy')}
    await expect(server.partitions.beginAnew(fromCopy)).rejects.toMatchObject(refusal)
    await write(server, 0, 1)
    expect(await disk.files(`${root}/aside/1-1/data/1/checkpoints`)).toEqual(before)
  })

  it('is never adopted by another server, and its sender learns of it', async () => {
    const disk = newDisk()
    const donor = await withTwoCheckpoints(disk)
    await damage(disk, 'd30')
    const server = await start(newDisk(), {rpc: callsTo(donor)})
    const take = () => server.partition().takeCheckpoint(3, {host: 'donor', port: 1}, never)
    await expect(take()).rejects.toMatchObject({errorName: 'DATA_CORRUPT'})
    donor.partitions.start()
    await clock.sleep(3_000)
    expect(await read(donor, 'd30')).toBe(textOf('d30'))
  })

  it('that nobody reads is found by the scrubber', async () => {
    const disk = newDisk()
    const server = await withTwoCheckpoints(disk)
    let nowMs = 0
    const env = {log: testEnv.log, clock: {...testEnv.clock, nowMs: () => nowMs, sleep: async () => {}}}
    const scrubber = new Scrubber(
      env,
      () => server.partitions.opened(),
      24 * 3_600_000,
      async () => null,
    )
    expect(scrubber.tick(never)).toBeNull()
    const failureAfter = async (hours: number) => {
      nowMs += hours * 3_600_000
      await scrubber.tick(never)
      await clock.sleep(100)
      return server.partitions.opened()[0]?.failure
    }
    expect(await failureAfter(1)).toBeNull()
    await damage(disk, 'd30')
    expect(await failureAfter(23)).toBeNull()
    expect(await failureAfter(1)).toMatchObject({errorName: 'DATA_CORRUPT'})
  })
})
