/**
 * P8, P9: a replica whose checkpoints are all unreadable restores one from another member. It keeps its term, its vote
 * and, where the log continues the restored state, its log.
 */
import {afterEach, describe, expect, it} from 'vitest'
import {nodeId, partitionId} from '../../src/entity/ids.js'
import type {StoredHardState} from '../../src/raftstore/log.js'
import {WriteAheadLog} from '../../src/raftstore/wal/write-ahead-log.js'
import {encodeDocuments} from '../../src/rpc/document-codec.js'
import type {PsCaller} from '../../src/rpc/ps-api.js'
import {SeededRandom} from '../harness/random.js'
import {SimDisk} from '../harness/sim-disk.js'
import {until} from '../harness/until.js'
import {testEnv, testSpace, whole} from './fixtures.js'
import {idsIn, type OneServer, type OneServerOptions, serverOn} from './one-server.js'

const root = '/data'
const one = partitionId(1)
const [donorNode, silentNode] = [nodeId(2), nodeId(3)]
const storedHardState: StoredHardState = {term: 9, vote: 3, commit: 0}
const servers: OneServer[] = []

afterEach(async () => {
  for (const server of servers.splice(0)) await server.stop()
})

async function started(disk: SimDisk, options: OneServerOptions = {}): Promise<OneServer> {
  const server = await serverOn(root, disk, options)
  servers.push(server)
  return server
}

async function write(server: OneServer, from: number, to: number): Promise<void> {
  for (let at = from; at < to; at++) await server.partition().writes.upsert(encodeDocuments([whole(`d${at}`, at)]))
}

const documents = (count: number) => Array.from({length: count}, (_, at) => `d${at}`)

/** Calls to the other members: node 2 has the partition, and node 3 never answers. */
function reaching(donor: OneServer): PsCaller {
  const call = async (from: {host: string}, method: string, request: {index: number; atLeast: number}) => {
    if (from.host !== `node ${donorNode}`) throw new Error('nobody answers')
    if (method === 'completeCheckpoint') return donor.partition().checkpoints.complete(new AbortController().signal)
    if (method === 'newestCheckpoint') return donor.partition().checkpoints.newest(request.atLeast)
    if (method === 'checkpointFiles') return donor.partition().checkpoints.files(request.index)
    return donor.partition().checkpoints.piece(request as never)
  }
  return {call: call as unknown as PsCaller['call']}
}

/** The disk after a loss of power, on which no checkpoint can be read. The node has voted in a later term. */
async function damaged(disk: SimDisk, alter: (log: WriteAheadLog) => Promise<void> = async () => {}): Promise<SimDisk> {
  const left = disk.fork()
  for (const name of await left.list(`${root}/data/1/checkpoints`)) {
    left.damage(`${root}/data/1/checkpoints/${name}/state.json`, (bytes) => bytes.fill(0, 20, 21))
  }
  const log = new WriteAheadLog({...testEnv, disk: left}, {directory: `${root}/raft`})
  await log.start()
  await log.group(one).saveHardState(storedHardState)
  await alter(log)
  await log.close()
  return left
}

/** Makes the next attempt now. The server's own loop would make it a second later. */
const tryAgain = ({partitions}: OneServer) => partitions.recover({ip: '127.0.0.1', p_ids: [one], spaces: []})

describe('a replica whose checkpoints are all damaged', () => {
  it('restores the state of another member and continues with its own log', async () => {
    const disk = new SimDisk(new SeededRandom(1))
    const donor = await started(disk)
    await write(donor, 0, 10)
    await donor.partition().flush()
    const left = disk.fork()
    const victim = await started(left)
    await write(victim, 10, 15)
    const after = await started(await damaged(left), {rpc: reaching(donor), others: [silentNode, donorNode]})
    expect(() => after.partition()).toThrow(/state\.json is damaged/)
    await tryAgain(after)
    expect(await idsIn(after.partition())).toEqual(documents(15))
    expect(after.log.group(one).hardState).toMatchObject({term: 9 + 1, vote: 1})
  })

  it('discards a log that ends before the restored state, but keeps its vote', async () => {
    const disk = new SimDisk(new SeededRandom(1))
    const donor = await started(disk)
    const left = await damaged(disk)
    await write(donor, 0, 10)
    await donor.partition().flush()
    const after = await started(left, {rpc: reaching(donor), others: [donorNode]})
    await tryAgain(after)
    expect(await idsIn(after.partition())).toEqual(documents(10))
    expect(after.log.group(one).hardState.term).toBe(9 + 1)
  })

  it('discards a log that conflicts with the restored state', async () => {
    const disk = new SimDisk(new SeededRandom(1))
    const donor = await started(disk)
    await write(donor, 0, 3)
    const left = disk.fork()
    await write(donor, 3, 6)
    await donor.partition().flush()
    const never = async (log: WriteAheadLog) => {
      const group = log.group(one)
      const payload = Uint8Array.of()
      await group.append([1, 2, 3, 4, 5].map((at) => ({index: group.lastIndex + at, term: 5, payload})))
    }
    const after = await started(await damaged(left, never), {rpc: reaching(donor), others: [donorNode]})
    await tryAgain(after)
    expect(await idsIn(after.partition())).toEqual(documents(6))
  })

  it('stays closed if its log has lost entries, because it may have forgotten a vote', async () => {
    const disk = new SimDisk(new SeededRandom(1))
    const donor = await started(disk)
    await write(donor, 0, 10)
    await donor.partition().flush()
    const left = await damaged(disk, (log) => log.dropGroup(one))
    const after = await started(left, {rpc: reaching(donor), others: [donorNode]})
    await tryAgain(after)
    expect(() => after.partition()).toThrow(
      /the log ends at entry 0, before the checkpoint of entry \d+: votes and acknowledged writes/,
    )
  })

  it('continues after a crash between the writes of the log and of the checkpoint', async () => {
    const disk = new SimDisk(new SeededRandom(1))
    const donor = await started(disk)
    const left = await damaged(disk)
    await write(donor, 0, 10)
    await donor.partition().flush()
    const {index, term} = await donor.partition().checkpoints.newest(0)
    const log = new WriteAheadLog({...testEnv, disk: left}, {directory: `${root}/raft`})
    await log.start()
    await log.group(one).truncatePrefix(index, term)
    await log.close()
    const after = await started(left, {rpc: reaching(donor), others: [donorNode]})
    await tryAgain(after)
    expect(await idsIn(after.partition())).toEqual(documents(10))
  })

  it('reports the members that it asked without success, and ends the attempt when it is removed', async () => {
    const disk = new SimDisk(new SeededRandom(1))
    const donor = await started(disk)
    let calls = 0
    const call = (_: unknown, __: string, ___: unknown, {signal}: {signal?: AbortSignal}) => {
      calls += 1
      if (calls === 1) throw new Error('nobody answers')
      return new Promise((_resolve, reject) => signal?.addEventListener('abort', () => reject(signal.reason)))
    }
    const rpc = {call: call as unknown as PsCaller['call']}
    const after = await started(await damaged(disk), {rpc, others: [donorNode]})
    await donor.stop()
    await tryAgain(after)
    expect(after.partitions.info([], true)).toMatchObject([
      {error: expect.stringMatching(/from another replica failed: node 2: .*nobody/)},
    ])
    const attempt = tryAgain(after)
    await until('the replica asks again', () => calls === 2)
    await after.partitions.remove({partitionId: one, owner: testSpace()})
    await attempt
    expect(after.partitions.ids()).toEqual([])
  })
})

describe('a replica whose log has lost entries', () => {
  const segmentOf = async (disk: SimDisk) =>
    `${root}/raft/${(await disk.list(`${root}/raft`)).findLast((name) => name.endsWith('.wal'))}`

  /** The disk after a loss of power, with a log that another member continues, and one id in it overwritten. */
  async function overwritten(disk: SimDisk, id: string): Promise<SimDisk> {
    const left = disk.fork()
    left.damage(await segmentOf(left), (bytes) => {
      // The id's length precedes it. Two letters alone can also occur in a salt or a checksum.
      const at = bytes.indexOf(Buffer.of(id.length, 0, 0, 0, ...Buffer.from(id)))
      expect(at).toBeGreaterThan(0)
      return bytes.fill(255, at + 4, at + 4 + id.length)
    })
    return left
  }

  it('stays closed until it has everything from the leader, and keeps its vote', async () => {
    const disk = new SimDisk(new SeededRandom(1))
    const donor = await started(disk)
    await write(donor, 0, 10)
    const before = donor.log.group(one).hardState
    const left = await overwritten(disk, 'd4')
    await write(donor, 10, 12)
    const after = await started(left, {rpc: reaching(donor), others: [silentNode, donorNode]})
    expect(() => after.partition()).toThrow(
      /has lost log entry \d+ of partition 1; it will be restored from its leader/,
    )
    await expect(after.partitions.salvage(one, true)).rejects.toMatchObject({errorName: 'GUARD_FAILED'})
    expect(() => after.partition()).toThrow(/has lost/)
    await tryAgain(after)
    expect(await idsIn(after.partition())).toEqual(documents(12))
    expect(after.log.group(one).hardState.term).toBe(before.term + 1)
    expect(after.damage.isHealed).toBe(true)
  })

  it('is restored as well if a larger part of the log cannot be read', async () => {
    const disk = new SimDisk(new SeededRandom(1))
    const donor = await started(disk)
    await write(donor, 0, 10)
    const left = disk.fork()
    left.damage(await segmentOf(left), (bytes) => bytes.fill(255, bytes.length * 0.5, bytes.length * 0.8))
    const after = await started(left, {rpc: reaching(donor), others: [donorNode]})
    expect(after.damage.of(one)?.lost).toMatchObject([[expect.any(Number), expect.any(Number)]])
    await tryAgain(after)
    expect(await idsIn(after.partition())).toEqual(documents(10))
    expect(after.damage.isHealed).toBe(true)
  })

  it.each([
    ['opens by itself after a clean stop', 'stop', true],
    ['waits for an operator after a crash, also if it has stopped cleanly before', 'kill', false],
  ])('and perhaps more, and that has no other replica, %s', async (_, ending, opens) => {
    const disk = new SimDisk(new SeededRandom(1))
    const first = await started(disk)
    await write(first, 0, 10)
    await first.stop()
    if (ending === 'kill') await write(await started(disk), 10, 12)
    const left = disk.fork()
    left.damage(await segmentOf(left), (bytes) => bytes.fill(255))
    const after = await started(left)
    expect(after.damage.isHealed).toBe(opens)
    if (opens) expect(await idsIn(after.partition())).toEqual(documents(10))
    else expect(() => after.partition()).toThrow('partitions salvage 1')
  })

  it('does not begin again with its empty first checkpoint if the whole log was deleted', async () => {
    const disk = new SimDisk(new SeededRandom(1))
    const first = await started(disk)
    await write(first, 0, 10)
    await first.stop()
    await disk.remove(`${root}/raft`)
    const after = await started(disk)
    expect(await idsIn(after.partition())).toEqual(documents(10))
  })

  it.each([
    ['opens by itself after a clean stop', 'stop'],
    ['waits for an operator after a crash', 'kill'],
  ])('that was cut before its checkpoint, and has no other replica, %s', async (_, ending) => {
    const disk = new SimDisk(new SeededRandom(1))
    const first = await started(disk)
    const end = (await disk.readFile(await segmentOf(disk)))?.findLastIndex((byte) => byte !== 0) ?? 0
    await write(first, 0, 10)
    await (ending === 'stop' ? first.stop() : first.partition().flush())
    const left = disk.fork()
    left.damage(await segmentOf(left), (bytes) => bytes.subarray(0, end + 100))
    await left.remove(`${root}/raft/end`)
    const after = await started(left)
    if (ending === 'kill') {
      expect(() => after.partition()).toThrow('partitions salvage 1')
      await after.partitions.salvage(one, true)
    }
    expect(await idsIn(after.partition())).toEqual(documents(10))
  })

  it('is salvaged if the checkpoint of its clean stop is gone as well', async () => {
    const disk = new SimDisk(new SeededRandom(1))
    const first = await started(disk)
    await write(first, 0, 10)
    await first.stop()
    for (const path of ['raft', 'data/1/checkpoints/11']) await disk.remove(`${root}/${path}`)
    const after = await started(disk)
    await after.partitions.salvage(one, true)
    expect(await idsIn(after.partition())).toEqual([])
  })

  it('because all segments are gone never returns to an earlier term, also the second time', async () => {
    const disk = new SimDisk(new SeededRandom(1))
    let term = 0
    for (let losses = 0; losses < 3; losses++) {
      const node = await started(disk)
      await write(node, 10 * losses, 10 * losses + 10)
      expect(await idsIn(node.partition())).toEqual(documents(10 * losses + 10))
      expect(node.partition().leadership.term).toBeGreaterThan(term)
      term = node.partition().leadership.term
      await node.stop()
      await disk.remove(await segmentOf(disk))
    }
  })

  it('opens at once if a checkpoint has what is lost', async () => {
    const disk = new SimDisk(new SeededRandom(1))
    const donor = await started(disk)
    await write(donor, 0, 10)
    await donor.partition().flush()
    await write(donor, 10, 12)
    const after = await started(await overwritten(disk, 'd4'), {others: [silentNode]})
    expect(await idsIn(after.partition())).toEqual(documents(12))
    expect(after.damage.isHealed).toBe(true)
    expect(after.log.group(one).firstIndex).toBeGreaterThan(1)
  })
})
