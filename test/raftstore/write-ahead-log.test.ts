import {describe, expect, it} from 'vitest'
import {partitionId} from '../../src/entity/ids.js'
import {systemClock} from '../../src/env/clock.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import type {GroupLog, LogEntry} from '../../src/raftstore/log.js'
import {queueBytesMax, WriteAheadLog} from '../../src/raftstore/wal/write-ahead-log.js'
import {SeededRandom} from '../harness/random.js'
import {type Fault, SimDisk} from '../harness/sim-disk.js'
import {until} from '../harness/until.js'
import {immediateClock} from './immediate-clock.js'
import {contentTextOf} from './log-model.js'

const directory = '/data/raft'
const one = partitionId(1)
const two = partitionId(2)
const three = partitionId(3)

const newDisk = (fault: Fault | null = null): SimDisk => new SimDisk(new SeededRandom(1), fault)

async function openOn(
  disk: SimDisk,
  onFatal: (error: Error) => void = () => {},
  clock = systemClock,
): Promise<WriteAheadLog> {
  const random = new SeededRandom(disk.calls)
  const log = new WriteAheadLog(
    {...systemEnv(silentLog), clock, disk, random},
    {directory, segmentBytes: 4_096, segmentsMax: 1, onFatal},
  )
  await log.start()
  return log
}

async function reopen(log: WriteAheadLog, disk: SimDisk): Promise<WriteAheadLog> {
  await log.close()
  return openOn(disk)
}

function entries(from: number, to: number, term = 1, bytes = 100): LogEntry[] {
  return Array.from({length: to - from + 1}, (_, at) => {
    return {index: from + at, term, payload: Buffer.alloc(bytes, `${term}.${from + at} `)}
  })
}

async function read(log: GroupLog, from = log.firstIndex): Promise<LogEntry[]> {
  const found: LogEntry[] = []
  for await (const entry of log.read(from)) found.push(entry)
  return found
}

/** Appends each entry in its own write, so that segments fill evenly. */
async function appendOneByOne(log: GroupLog, all: readonly LogEntry[]): Promise<void> {
  for (const entry of all) await log.append([entry])
}

/** The length of the trailing marker. */
const markerBytes = 36 + 8

const segments = async (disk: SimDisk): Promise<string[]> =>
  (await disk.list(directory)).filter((name) => name.endsWith('.wal'))

describe('a group in the log', () => {
  it('is empty at first, and keeps its entries and hard state over a restart', async () => {
    const disk = newDisk()
    let log = await openOn(disk)
    const empty = {firstIndex: 1, lastIndex: 0, lastTerm: 0, bytes: 0, hardState: {term: 0, vote: 0, commit: 0}}
    expect(log.group(one)).toMatchObject(empty)
    expect(log.groups()).toEqual([])
    await log.group(one).append(entries(1, 3))
    await log.group(one).saveHardState({term: 4, vote: 2, commit: 3})
    log = await reopen(log, disk)
    const kept = {firstIndex: 1, lastIndex: 3, lastTerm: 1, bytes: 300, hardState: {term: 4, vote: 2, commit: 3}}
    expect(log.group(one)).toMatchObject(kept)
    expect(await read(log.group(one), 2)).toEqual(entries(2, 3))
    expect(log.groups()).toEqual([one])
  })

  it('shows an entry only once it is on disk', async () => {
    const disk = newDisk()
    const log = await openOn(disk)
    const appended = log.group(one).append(entries(1, 1))
    expect(log.group(one).lastIndex).toBe(0)
    await appended
    expect(disk.trace.at(-1)).toMatch(/^sync .*wal$/)
    expect(log.group(one).lastIndex).toBe(1)
  })

  it('replaces its suffix when entries are appended from a lower index', async () => {
    const disk = newDisk()
    let log = await openOn(disk)
    await log.group(one).append(entries(1, 5))
    await log.group(one).append(entries(3, 4, 2))
    for (let restart = 0; restart < 2; restart++) {
      expect(await read(log.group(one))).toEqual([...entries(1, 2), ...entries(3, 4, 2)])
      expect(log.group(one).lastTerm).toBe(2)
      log = await reopen(log, disk)
    }
  })

  it('can be truncated from the start, even beyond its end, and keeps the term of the last removed entry', async () => {
    const disk = newDisk()
    let log = await openOn(disk)
    await log.group(one).append(entries(1, 5, 7))
    await log.group(one).truncatePrefix(3)
    await log.group(one).truncatePrefix(2)
    expect(await read(log.group(one))).toEqual(entries(4, 5, 7))
    await log.group(one).truncatePrefix(5)
    log = await reopen(log, disk)
    expect(log.group(one)).toMatchObject({firstIndex: 6, lastIndex: 5, lastTerm: 7, bytes: 0})
    await log.group(one).truncatePrefix(9, 8)
    expect(log.group(one)).toMatchObject({firstIndex: 10, lastIndex: 9, lastTerm: 8})
    await log.group(one).append(entries(10, 11, 8))
    log = await reopen(log, disk)
    expect(await read(log.group(one))).toEqual(entries(10, 11, 8))
  })

  it('keeps the entries after a snapshot only if they continue it', async () => {
    const disk = newDisk()
    let log = await openOn(disk)
    await Promise.all([log.group(one).append(entries(1, 5, 7)), log.group(two).append(entries(1, 5, 7))])
    // Uncommitted entries of another leader do not follow the snapshot.
    await log.group(one).truncatePrefix(3, 8)
    await log.group(two).truncatePrefix(3, 7)
    for (let restart = 0; restart < 2; restart++) {
      expect(log.group(one)).toMatchObject({firstIndex: 4, lastIndex: 3, lastTerm: 8, bytes: 0})
      expect(await read(log.group(two))).toEqual(entries(4, 5, 7))
      log = await reopen(log, disk)
    }
    await log.group(one).append(entries(4, 4, 8))
    expect(await read(log.group(one))).toEqual(entries(4, 4, 8))
  })

  it('keeps the term before its first entry when the segment that contained it is removed', async () => {
    const disk = newDisk()
    let log = await openOn(disk)
    await log.group(one).append(entries(1, 3, 7))
    await appendOneByOne(log.group(two), entries(1, 60))
    const [first = ''] = await segments(disk)
    await log.group(two).truncatePrefix(60)
    await log.group(one).truncatePrefix(3)
    await until('the first segment is removed', async () => !(await segments(disk)).includes(first))
    log = await reopen(log, disk)
    expect(log.group(one)).toMatchObject({firstIndex: 4, lastIndex: 3, lastTerm: 7})
  })

  it('keeps that term also if an older segment still has a replaced entry of another leader', async () => {
    const disk = newDisk()
    let log = await openOn(disk)
    await Promise.all([log.group(one).append(entries(1, 3, 7)), log.group(two).append(entries(1, 1))])
    await appendOneByOne(log.group(three), entries(1, 40))
    await log.group(one).append(entries(3, 3, 8))
    const replaced = (await segments(disk)).at(-1) ?? ''
    await appendOneByOne(log.group(three), entries(41, 80))
    await log.group(three).truncatePrefix(80)
    await log.group(one).truncatePrefix(3)
    await until('the segment of the newer entry is removed', async () => !(await segments(disk)).includes(replaced))
    log = await reopen(log, disk)
    expect(log.group(one)).toMatchObject({firstIndex: 4, lastIndex: 3, lastTerm: 8})
  })

  it('can be dropped, and created again before the drop is on disk', async () => {
    const disk = newDisk()
    let log = await openOn(disk)
    await Promise.all([log.group(one).append(entries(1, 3)), log.group(two).append(entries(1, 1))])
    const group = log.group(one)
    await Promise.all([log.dropGroup(one), group.append(entries(1, 1, 9))])
    await log.dropGroup(two)
    log = await reopen(log, disk)
    expect(log.groups()).toEqual([one])
    expect(await read(log.group(one))).toEqual(entries(1, 1, 9))
  })

  it.each([
    {why: 'leave a gap', first: 4},
    {why: 'reach below the first one', first: 0},
  ])('refuses entries that $why', async ({first}) => {
    const log = await openOn(newDisk())
    await log.group(one).append(entries(1, 2))
    await expect(log.group(one).append(entries(first, first))).rejects.toThrow('entries follow the log')
  })
})

describe('the log', () => {
  it('syncs once for all simultaneous appends, whatever their groups', async () => {
    const disk = newDisk()
    const log = await openOn(disk)
    const before = disk.calls
    await Promise.all(Array.from({length: 20}, (_, at) => log.group(partitionId(at + 1)).append(entries(1, 1, 1, 10))))
    expect(disk.trace.slice(before).map((call) => call.split(' ')[0])).toEqual(['write', 'sync'])
  })

  it('delays the next sync while a few writers are active, but not for a single writer or for many', async () => {
    const pauses: (() => void)[] = []
    const sleep = () => new Promise<void>((resolve) => pauses.push(resolve))
    const disk = newDisk()
    const log = await openOn(disk, () => {}, {...systemClock, sleep})
    await appendOneByOne(log.group(one), entries(1, 3))
    expect(pauses).toHaveLength(0)
    await log.group(one).append(entries(4, 7))
    const before = disk.trace.length
    const early = log.group(one).append(entries(8, 8))
    await until('the log waits for more writes', async () => pauses.length === 1)
    expect(disk.trace).toHaveLength(before)
    const late = log.group(two).append(entries(1, 3))
    pauses[0]?.()
    await Promise.all([early, late])
    expect(disk.trace.slice(before).map((call) => call.split(' ')[0])).toEqual(['write', 'sync'])
    await log.group(two).append(entries(4, 19))
    expect(pauses).toHaveLength(1)
  })

  it('removes every segment that is not needed, also between needed ones, and names the groups that need the others', async () => {
    const disk = newDisk()
    let log = await openOn(disk)
    await log.group(two).append(entries(1, 1))
    await appendOneByOne(log.group(one), entries(1, 100))
    await appendOneByOne(log.group(two), entries(2, 2))
    const before = await segments(disk)
    expect(before.length).toBeGreaterThan(3)
    await log.group(one).truncatePrefix(100)
    const ends = [before[0] ?? '', before.at(-1) ?? '']
    await until('only the first and last segments are left', async () => `${await segments(disk)}` === `${ends}`)
    expect(log.pinned()).toEqual([two])
    log = await reopen(log, disk)
    expect(await read(log.group(two))).toEqual(entries(1, 2))
    expect(log.group(one)).toMatchObject({firstIndex: 101, lastIndex: 100})
    await log.group(two).truncatePrefix(1)
    await until('only the last segment is left', async () => `${await segments(disk)}` === ends[1])
    expect(log.pinned()).toEqual([])
  })

  it('keeps a file open during a read, even if the segment is removed', async () => {
    const disk = newDisk()
    const events: string[] = []
    let letRead: () => void = () => {}
    const gate = new Promise<void>((resolve) => {
      letRead = resolve
    })
    const open = disk.open.bind(disk)
    disk.open = async (path, options) => {
      const file = await open(path, options)
      const read = async (target: Uint8Array, position: number): Promise<number> => {
        await gate
        events.push(`read ${path}`)
        return file.read(target, position)
      }
      return {...file, read, close: async () => void events.push(`closed ${path}`)}
    }
    const log = await openOn(disk)
    await appendOneByOne(log.group(one), entries(1, 40))
    const first = log.group(one).read(1)[Symbol.asyncIterator]().next()
    await log.group(one).truncatePrefix(40)
    const path = `${directory}/0000000000000001.wal`
    await until('the segment is removed', async () => !(await disk.exists(path)))
    letRead()
    expect((await first).value).toEqual(entries(1, 1)[0])
    expect(events).toEqual([`read ${path}`, `closed ${path}`])
  })

  it('locks its directory against other processes', async () => {
    const disk = newDisk()
    const log = await openOn(disk)
    await expect(openOn(disk)).rejects.toMatchObject({errorName: 'DATA_DIR_LOCKED'})
    await log.close()
    await (await openOn(disk)).close()
  })

  it('refuses an append that its queue cannot hold, and the appends after it', async () => {
    const log = await openOn(newDisk())
    const huge = entries(1, 1, 1, queueBytesMax - 1_000)
    const accepted = log.group(one).append(huge)
    const refused = log.group(one).append(entries(2, 2, 1, 2_000))
    const behind = log.group(one).append(entries(3, 3, 1, 1))
    const other = log.group(two).append(entries(1, 1, 1, 1))
    const exhausted = {errorName: 'PARTITION_RESOURCE_EXHAUSTED', outcome: 'rejected', retryable: true}
    await expect(refused).rejects.toMatchObject(exhausted)
    await expect(behind).rejects.toMatchObject(exhausted)
    await Promise.all([accepted, other])
    await log.group(one).append(entries(2, 2))
    expect(log.group(one).lastIndex).toBe(2)
  })

  it('continues after the disk was full', async () => {
    const disk = newDisk()
    let log = await openOn(disk)
    disk.failNext('ENOSPC')
    const refused = {errorName: 'PARTITION_RESOURCE_EXHAUSTED', outcome: 'rejected'}
    await expect(log.group(one).append(entries(1, 2))).rejects.toMatchObject(refused)
    await log.group(one).append(entries(1, 1, 2))
    log = await reopen(log, disk)
    expect(await read(log.group(one))).toEqual(entries(1, 1, 2))
  })

  it.each(['EIO', 'ENOSPC'] as const)('stops for good when a sync fails (%s), and reports that once', async (kind) => {
    const fatal: string[] = []
    const disk = newDisk()
    const log = await openOn(disk, (error) => fatal.push(error.message))
    const writes = 1
    disk.failNext(kind, writes)
    const lost = [log.group(one).append(entries(1, 1)), log.group(two).append(entries(1, 1))]
    for (const append of lost)
      await expect(append).rejects.toMatchObject({errorName: 'INTERNAL_ERROR', outcome: 'unknown'})
    await expect(log.group(one).append(entries(1, 1))).rejects.toMatchObject({outcome: 'rejected'})
    expect(fatal).toEqual([expect.stringContaining('could not be written to disk')])
    await log.close()
    await log.close()
    await expect(log.group(one).append(entries(1, 1))).rejects.toMatchObject({errorName: 'PARTITION_IS_CLOSED'})
  })
})

/** The disk, on which `open` fails with `code` for the paths that `isRefused` chooses. */
function refusingOpen(disk: SimDisk, code: string, isRefused: (path: string) => boolean): SimDisk {
  const open = disk.open.bind(disk)
  const refusing: SimDisk['open'] = (path, options) =>
    isRefused(path) ? Promise.reject(Object.assign(new Error(code), {code})) : open(path, options)
  return Object.assign(disk, {open: refusing})
}

describe('a lack of resources', () => {
  it('refuses a write while no descriptor is left for the next segment, and takes it afterwards', async () => {
    let isShort = false
    const disk = refusingOpen(newDisk(), 'EMFILE', () => isShort)
    const log = await openOn(disk)
    await log.group(one).append(entries(1, 1, 1, 3_000))
    isShort = true
    const append = () => log.group(one).append(entries(2, 2, 1, 3_000))
    await expect(append()).rejects.toMatchObject({errorName: 'PARTITION_RESOURCE_EXHAUSTED', outcome: 'rejected'})
    isShort = false
    await append()
    expect(await read((await reopen(log, disk)).group(one))).toEqual(entries(1, 2, 1, 3_000))
  })

  it('does not stop a start when the quota has no room for a copy of the last segment', async () => {
    const disk = refusingOpen(newDisk(), 'EDQUOT', (path) => path.endsWith('.wal.tmp'))
    const log = await openOn(disk)
    await log.group(one).append(entries(1, 2))
    expect(await read((await reopen(log, disk)).group(one))).toEqual(entries(1, 2))
  })
})

describe('a restart', () => {
  it('accepts a complete sealed segment if the next one could not be created before the trailing marker was written', async () => {
    const timers: (() => void)[] = []
    const clock = {
      ...systemClock,
      after: (_: number, callback: () => void) => {
        timers.push(callback)
        return {cancel: () => {}}
      },
    }
    const disk = newDisk()
    const log = await openOn(disk, () => {}, clock)
    await appendOneByOne(log.group(one), entries(1, 20))
    await until('a timer is set', () => timers.length > 0)
    disk.syncDirectory = () => {
      for (const isDue of timers) isDue()
      return Promise.reject(new Error('EIO'))
    }
    await expect(log.group(one).append(entries(21, 21, 1, 3_000))).rejects.toMatchObject({outcome: 'unknown'})
    await log.close()
    expect(await read((await openOn(disk.fork())).group(one))).toEqual(entries(1, 20))
  })

  it.each([1, 2, 3, 4, 5])(
    'writes again what a failed sync left in memory, so that a crash cannot lose it (disk %i)',
    async (seed) => {
      const disk = new SimDisk(new SeededRandom(seed))
      let log = await openOn(disk)
      await log.group(one).append(entries(1, 3))
      disk.failNext('EIO', 1)
      await expect(log.group(one).append(entries(4, 5))).rejects.toMatchObject({outcome: 'unknown'})
      log = await reopen(log, disk)
      const kept = log.group(one).lastIndex
      await log.group(one).append(entries(kept + 1, 8))
      log = await openOn(disk.afterCrash())
      expect(await read(log.group(one))).toEqual(entries(1, 8))
    },
  )

  /** One group in three full segments and a part of a fourth. */
  async function filled(): Promise<{disk: SimDisk; names: string[]; content: string}> {
    const disk = newDisk()
    const log = await openOn(disk)
    await appendOneByOne(log.group(one), entries(1, 100))
    const content = await contentTextOf(log)
    await log.close()
    return {disk, names: (await segments(disk)).map((name) => `${directory}/${name}`), content}
  }

  const flip = (at: number) => (bytes: Buffer) => {
    const byte = bytes.at(at) ?? 0
    bytes[at < 0 ? bytes.length + at : at] = byte ^ 0x40
    return bytes
  }

  it('finds the same content with and without footers', async () => {
    const {disk, names, content} = await filled()
    for (const name of names.slice(0, -1)) disk.damage(name, flip(-1))
    expect(await contentTextOf(await openOn(disk))).toBe(content)
  })

  it('removes a torn tail and continues', async () => {
    const {disk: closed, names} = await filled()
    await (await openOn(closed)).group(one).append(entries(101, 101))
    const disk = closed.afterCrash()
    disk.damage(names.at(-1) ?? '', (bytes) => bytes.subarray(0, -20))
    let log = await openOn(disk)
    expect(log.group(one).lastIndex).toBe(100)
    await log.group(one).append(entries(101, 102))
    log = await reopen(log, disk)
    expect(await read(log.group(one))).toEqual(entries(1, 102))
  })

  it('does not restore records after a torn one', async () => {
    let disk = newDisk()
    let log = await openOn(disk)
    await log.group(one).append(entries(1, 2))
    disk = disk.afterCrash()
    const [name = ''] = await segments(disk)
    const recordBytes = 36 + 100
    disk.damage(`${directory}/${name}`, flip(-recordBytes - 1))
    log = await openOn(disk)
    expect(log.group(one).lastIndex).toBe(0)
    await log.group(one).append(entries(1, 1, 5))
    log = await reopen(log, disk)
    expect(await read(log.group(one))).toEqual(entries(1, 1, 5))
  })

  it('reports damage to the last acknowledged write', async () => {
    const {disk, names} = await filled()
    disk.damage(names.at(-1) ?? '', flip(-markerBytes - 1))
    await expect(openOn(disk)).rejects.toMatchObject({errorName: 'DATA_CORRUPT'})
  })

  it('reports that damage after a crash too, once the trailing marker was written', async () => {
    let disk = newDisk()
    const log = await openOn(disk, () => {}, immediateClock)
    await log.group(one).append(entries(1, 2))
    const [name = ''] = await segments(disk)
    const written = (await disk.readFile(`${directory}/${name}`))?.length ?? 0
    await until(
      'the trailing marker is written',
      async () => ((await disk.readFile(`${directory}/${name}`))?.length ?? 0) > written,
    )
    // Writes the file back to disk, as the kernel does by itself after some time.
    disk.damage(`${directory}/${name}`, (bytes) => bytes)
    disk = disk.afterCrash()
    const again = await openOn(disk)
    expect(again.group(one).lastIndex).toBe(2)
    await again.close()
    disk.damage(`${directory}/${name}`, flip(written - 1))
    await expect(openOn(disk)).rejects.toMatchObject({errorName: 'DATA_CORRUPT'})
  })

  it('adds nothing to a log that is only opened and closed', async () => {
    const {disk, names} = await filled()
    const path = names.at(-1) ?? ''
    const bytes = await disk.readFile(path)
    await reopen(await openOn(disk), disk).then((log) => log.close())
    expect(await disk.readFile(path)).toEqual(bytes)
  })

  it.each([
    {what: 'a byte in the last segment, with complete writes after it', file: -1, change: flip(352), offset: 300},
    {what: 'the header of a sealed segment', file: 1, change: flip(9), offset: 0},
    {what: 'the header of the last segment', file: -1, change: flip(9), offset: 0},
    {what: 'the first record of a sealed segment', file: 1, change: flip(50), offset: 24},
    {what: 'the first record of the last segment', file: -1, change: flip(50), offset: 0},
  ])('stops at damage to $what, and names its position', async ({file, change, offset}) => {
    const {disk, names} = await filled()
    const path = names.at(file) ?? ''
    disk.damage(path, change)
    await expect(openOn(disk)).rejects.toMatchObject({errorName: 'DATA_CORRUPT', facts: {path, offset}})
    await expect(openOn(disk)).rejects.toMatchObject({errorName: 'DATA_CORRUPT'})
  })

  it('continues after two crashes in a row during the creation of a segment, and notices if that segment was complete', async () => {
    const disk = newDisk()
    const log = await openOn(disk)
    await appendOneByOne(log.group(one), entries(1, 100))
    const newest = async () => `${directory}/${(await segments(disk)).at(-1)}`
    // The last write began a segment, of which nothing but a part of the header is left. No durable end can name it.
    for (let crash = 1; crash <= 2; crash++) {
      const opened = await reopen(log, disk)
      await opened.close()
      await disk.remove(`${directory}/end`)
      disk.damage(await newest(), (bytes) => bytes.subarray(0, 10))
      const again = await openOn(disk)
      expect(again.group(one).lastIndex).toBeGreaterThan(20)
      await again.close()
    }
    // Earlier segments are removed only when the next one is complete.
    const [, second = ''] = (await segments(disk)).reverse()
    await disk.remove(`${directory}/${second}`)
    disk.damage(await newest(), (bytes) => bytes.subarray(0, 10))
    await expect(openOn(disk)).rejects.toMatchObject({errorName: 'DATA_CORRUPT'})
  })

  it('stops when a segment is missing', async () => {
    const {disk, names} = await filled()
    await disk.remove(names[1] ?? '')
    await expect(openOn(disk)).rejects.toThrow(/entry \d+ of partition 1 is missing/)
  })

  it('leaves damage in a sealed segment to the read, which names its position', async () => {
    const {disk, names} = await filled()
    disk.damage(names[0] ?? '', flip(300))
    const log = await openOn(disk)
    await expect(read(log.group(one))).rejects.toMatchObject({
      errorName: 'DATA_CORRUPT',
      message: expect.stringContaining('entry 2 of partition 1'),
      facts: {path: names[0]},
    })
  })

  it('refuses a format that it does not know', async () => {
    const {disk, names} = await filled()
    const {crc32} = await import('node:zlib')
    disk.damage(names.at(-1) ?? '', (bytes) => {
      bytes.writeUInt32LE(2, 4)
      bytes.writeUInt32LE(crc32(bytes.subarray(0, 20)), 20)
      return bytes
    })
    await expect(openOn(disk)).rejects.toThrow('has format 2, this program knows formats up to 1')
  })
})
