/** A server that finds old data, on a simulated disk and with a stand-in for zvec. `test/golden` has the real one. */
import {join} from 'node:path'
import {afterEach, describe, expect, it} from 'vitest'
import type {OpenReplicaEngine} from '../../src/engine/engine.js'
import {partitionId} from '../../src/entity/ids.js'
import type {Disk} from '../../src/env/disk.js'
import {writeSealed} from '../../src/env/files/sealed-file.js'
import {type Log, silentLog} from '../../src/env/log.js'
import {CodedError} from '../../src/errors/coded-error.js'
import {verifyDirectory} from '../../src/ps/recovery/verification.js'
import {inlineEngines} from '../harness/engines.js'
import {until} from '../harness/until.js'
import {testSpace} from '../ps/fixtures.js'
import {idsIn, type OneServer, type OneServerOptions} from '../ps/one-server.js'
import {
  conversionEnded,
  damage,
  data,
  diskWithOldData,
  dropChecksums,
  fakeOldEngine,
  filesOf,
  idsOfOldData,
  root,
  serverWithOldEngine,
  stopCleanly,
} from './old-data.js'

const id = partitionId(1)
const servers: OneServer[] = []
afterEach(() => Promise.all(servers.splice(0).map((server) => server.stop())))

async function started(disk: Disk, options: OneServerOptions = {}): Promise<OneServer & {events: string[]}> {
  const events: string[] = []
  const note = (event: string, fields = {}) => void events.push(`${event} ${JSON.stringify(fields)}`)
  const log: Log = {...silentLog, info: note, error: note, child: () => log}
  const server = await serverWithOldEngine(root, disk, {events: log, ...options})
  servers.push(server)
  return {...server, events}
}

async function converted(disk: Disk, options: OneServerOptions = {}) {
  const server = await started(disk, options)
  await conversionEnded(server)
  return server
}

const errorOf = ({partitions}: OneServer) => partitions.info([id], false)[0]?.error
const sourcesOf = ({events}: {events: string[]}) =>
  events.flatMap((event) => /conversion\.started \{"state":"([^"]+)"/.exec(event)?.[1] ?? [])
const checkpointsOn = (disk: Disk) => disk.list(join(data, 'checkpoints'))

/** Its second reading waits until `release` is called, or until the conversion is cancelled. */
function heldEngine(disk: Disk) {
  let release = () => {}
  const released = new Promise<void>((resolve) => (release = resolve))
  const oldEngine = fakeOldEngine(disk, async (documents, reading, signal) => {
    signal.addEventListener('abort', release)
    if (reading === 2) await released
    return documents
  })
  return {oldEngine, release}
}

describe('old data', () => {
  it('becomes one checkpoint with the same image, once', async () => {
    const disk = await diskWithOldData()
    const server = await converted(disk)
    expect(await idsIn(server.partition())).toEqual(idsOfOldData)
    expect([sourcesOf(server), await checkpointsOn(disk)]).toEqual([['checkpoint 16'], ['16']])
    expect(await disk.list(data)).toEqual(['checkpoints', 'live'])
    expect(String(await disk.readFile(join(data, 'checkpoints/16/state.json')))).toMatch(/^\{"format":2,/)
    await servers.pop()?.stop()
    const again = await started(disk)
    expect([await idsIn(again.partition()), sourcesOf(again)]).toEqual([idsOfOldData, []])
  })

  it('is taken from the engine of a clean stop', async () => {
    const disk = await diskWithOldData()
    await stopCleanly(disk)
    const states = []
    for await (const {what, state} of verifyDirectory(disk, root)) states.push(`${what} ${state}`)
    expect(states).toContain('engine unchecked')
    const server = await converted(disk)
    expect([await idsIn(server.partition()), sourcesOf(server)]).toEqual([idsOfOldData, ['live engine']])
    expect(await disk.list(data)).toEqual(['checkpoints', 'live'])
  })

  it.each([
    ['whose checksum differs', async () => {}, 'checkpoints/16/engine'],
    ['that cannot be read', dropChecksums, 'checkpoints/16/engine'],
    ['of a clean stop that cannot be read', stopCleanly, 'live'],
  ])('%s is passed over for the older checkpoint', async (_, prepare, engine) => {
    const disk = await diskWithOldData()
    await prepare(disk)
    damage(disk, engine)
    const server = await converted(disk)
    expect([await idsIn(server.partition()), sourcesOf(server).at(-1)]).toEqual([idsOfOldData, 'checkpoint 9'])
  })

  it('whose files are gone is not taken for an empty engine', async () => {
    const disk = await diskWithOldData()
    await dropChecksums(disk)
    await disk.remove(join(data, 'checkpoints/16/engine'))
    expect(await idsIn((await converted(disk)).partition())).toEqual(idsOfOldData)
  })

  it('is converted when it comes back from quarantine', async () => {
    const disk = await diskWithOldData()
    await stopCleanly(disk)
    const {partitions, partition} = await started(disk, {isListed: false})
    const directory = await partitions.retire({partitionId: id, change: 1, reason: 'a test'})
    expect(await partitions.beginAnew({partitionId: id, space: testSpace(), directory, term: 5})).toBe(15)
    expect(await idsIn(partition())).toHaveLength(15)
  })

  it('of a clean stop stands in for the entries that a damaged log has lost', async () => {
    const disk = await diskWithOldData()
    await stopCleanly(disk)
    disk.damage(join(root, 'raft', '0000000000000001.wal'), (bytes) => bytes.fill(7, 400, 2_400))
    const server = await converted(disk)
    expect([await idsIn(server.partition()), sourcesOf(server)]).toEqual([idsOfOldData, ['checkpoint 16']])
  })
})

describe('a conversion', () => {
  it('holds up neither the start nor other partitions, and tells how far it is', async () => {
    const disk = await diskWithOldData()
    const {oldEngine, release} = heldEngine(disk)
    const server = await started(disk, {oldEngine})
    await until('it has written', () => /being converted.*writing document 15 of 15$/.test(errorOf(server) ?? ''))
    await server.partitions.create(partitionId(2), testSpace(2))
    await expect(server.partitions.create(id, testSpace())).rejects.toMatchObject({retryable: true})
    expect(server.partitions.converting()).toBe(1)
    release()
    await conversionEnded(server)
    expect([await idsIn(server.partition()), sourcesOf(server).length]).toEqual([idsOfOldData, 1])
  })

  it('ends when the server stops, and leaves the old files', async () => {
    const disk = await diskWithOldData()
    const before = await filesOf(disk)
    const server = await started(disk, heldEngine(disk))
    await until('it has written', () => /15 of 15/.test(errorOf(server) ?? ''))
    await servers.pop()?.stop()
    expect(await filesOf(disk)).toEqual(before)
  })

  it('ends when the replica goes into quarantine', async () => {
    const disk = await diskWithOldData()
    const server = await started(disk, heldEngine(disk))
    await until('it has written', () => /15 of 15/.test(errorOf(server) ?? ''))
    await server.partitions.retire({partitionId: id, change: 1, reason: 'a test'})
    expect([server.partitions.ids(), await disk.exists(data)]).toEqual([[], false])
  })
})

describe('old data is refused and left as it is', () => {
  async function expectRefused(disk: Disk, options: OneServerOptions, error: RegExp): Promise<void> {
    const before = await filesOf(disk)
    expect(errorOf(await converted(disk, options))).toMatch(error)
    expect(await filesOf(disk)).toEqual(before)
  }

  it('without zvec', async () => {
    const disk = await diskWithOldData()
    const assertInstalled = () => {
      throw new CodedError('CONFIG_ERROR', 'install zvec')
    }
    await expectRefused(disk, {oldEngine: {...fakeOldEngine(disk), assertInstalled}}, /install zvec/)
  })

  it('on a disk that is too small, until there is room', async () => {
    const disk = await diskWithOldData()
    disk.limit(1_500)
    await expectRefused(disk, {}, /resource_exhausted:.*needs \d{4} bytes free on the disk of \S+, which has \d+/)
    disk.limit()
    const [server] = servers
    server?.partitions.start()
    await until('it is open', () => server?.partitions.opened().length === 1)
  })

  it('if every state is damaged', async () => {
    const disk = await diskWithOldData()
    for (const index of [9, 16]) damage(disk, `checkpoints/${index}/engine`)
    await expectRefused(disk, {}, /data_corrupt:.*checkpoint 16: .*documents.bin is damaged.*checkpoint 9: /)
  })

  it('if the log is gone, although an empty checkpoint is there', async () => {
    const disk = await diskWithOldData()
    await stopCleanly(disk)
    const empty = join(data, 'checkpoints', '0')
    await disk.rename(join(data, 'checkpoints', '9'), empty)
    await disk.remove(join(empty, 'engine'))
    await writeSealed(disk, join(empty, 'state.json'), {
      appliedIndex: 0,
      nextDocid: 0,
      documents: 0,
      space: testSpace(),
    })
    await disk.remove(join(root, 'raft'))
    await expectRefused(disk, {}, /live engine: it ends at entry 16.*checkpoint 0: it is empty/)
  })

  it('if it has fewer documents than were recorded', async () => {
    const disk = await diskWithOldData()
    const oldEngine = fakeOldEngine(disk, async (documents) => documents.slice(1))
    await expectRefused(disk, {oldEngine}, /14 documents instead of 15/)
  })

  it('if its reader is killed', async () => {
    const disk = await diskWithOldData()
    const oldEngine = fakeOldEngine(disk, () => Promise.reject(new CodedError('INTERNAL_ERROR', 'killed')))
    await expectRefused(disk, {oldEngine}, /internal_error:killed/)
  })

  it.each([
    ['a field', {fields: {n: 3, s: 'other', l: 3n, tags: ['t3']}}],
    ['a vector', {vectors: {v: Float32Array.of(3, 1e-30)}}],
    ['the docid', {docid: 99}],
    ['the id', {id: 'other'}],
  ])('if the new engine has changed %s of a document', async (_, change) => {
    const disk = await diskWithOldData()
    const openEngine: OpenReplicaEngine = async (directory, space) => {
      const engine = await inlineEngines(disk)(directory, space)
      const upsert = engine.upsert.bind(engine)
      engine.upsert = (documents) => upsert(documents.map((one) => (one.id === 'd3' ? {...one, ...change} : one)))
      return engine
    }
    await expectRefused(disk, {openEngine}, /not the same as the old, which is kept: document d3 differs/)
  })
})
