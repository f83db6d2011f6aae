/** P8, P9: damage to the shared log costs only the groups whose records it hit, and each of them knows what it lost. */
import {describe, expect, it} from 'vitest'
import {partitionId} from '../../../src/entity/ids.js'
import {silentLog} from '../../../src/env/log.js'
import {systemEnv} from '../../../src/env/system-env.js'
import type {LogEntry} from '../../../src/raftstore/log.js'
import {damagedLogs, type OpenSharedLog, openSharedLog} from '../../../src/raftstore/wal/open-shared-log.js'
import {decodeOpening, openingRecord} from '../../../src/raftstore/wal/opening.js'
import {encodeBatch, type FoundRecord, RecordKind, recordHeaderBytes} from '../../../src/raftstore/wal/record.js'
import {scanRecords} from '../../../src/raftstore/wal/scan.js'
import {decodeHeader, segmentHeaderBytes} from '../../../src/raftstore/wal/segment.js'
import {SeededRandom} from '../../harness/random.js'
import {type Fault, SimDisk} from '../../harness/sim-disk.js'
import {contentTextOf} from '../log-model.js'

const directory = '/data/raft'
const groups = [1, 2, 3].map(partitionId)

function open(disk: SimDisk, segmentBytes = 1024 * 1024): Promise<OpenSharedLog> {
  const random = new SeededRandom(disk.calls + 1)
  const env = {...systemEnv(silentLog), disk, random}
  return openSharedLog(env, {directory, segmentBytes, segmentsMax: 100, partitions: async () => groups})
}

/** Three groups that take turns; each has written entries and a vote before the last quarter of the log. */
async function written(segmentBytes?: number): Promise<SimDisk> {
  const disk = new SimDisk(new SeededRandom(1))
  const {log} = await open(disk, segmentBytes)
  for (let index = 1; index <= 12; index++) {
    for (const id of groups) {
      const payload = Buffer.from(`entry ${index} of group ${id} `.repeat(4))
      await Promise.all([
        log.group(id).saveHardState({term: 2, vote: id, commit: index - 1}),
        log.group(id).append([{index, term: 2, payload}]),
      ])
    }
  }
  return disk.fork()
}

const segmentsOf = async (disk: SimDisk) =>
  (await disk.list(directory)).filter((name) => name.endsWith('.wal')).map((name) => `${directory}/${name}`)

async function recordsIn(disk: SimDisk, path: string): Promise<readonly FoundRecord[]> {
  const bytes = Buffer.from((await disk.readFile(path)) ?? [])
  const salt = decodeHeader(bytes, Number.parseInt(path.split('/').at(-1) ?? '', 10), path)
  return scanRecords(bytes, segmentHeaderBytes, salt ?? 0).records
}

async function entriesOf({log}: OpenSharedLog, id: (typeof groups)[number]): Promise<LogEntry[]> {
  const found: LogEntry[] = []
  for await (const entry of log.group(id).read(log.group(id).firstIndex)) found.push(entry)
  return found
}

/** What an undamaged log shows of a group. */
async function contentOf(opened: OpenSharedLog, id: (typeof groups)[number]) {
  const entries = await entriesOf(opened, id)
  return {hardState: opened.log.group(id).hardState, entries: entries.map(({payload}) => payload.toString())}
}

const flipped = (at: number) => (bytes: Buffer) => {
  bytes[at] = (bytes[at] ?? 0) ^ 0x10
  return bytes
}

describe('a damaged opening record', () => {
  const id = partitionId(1)
  const entry = (index: number, bytes = 8) => ({index, term: 2, payload: Buffer.alloc(bytes, 'x')})

  /** Returns the disk and the first segment, after `write` has filled that and another group has begun the next one. */
  async function damagedAfter(write: (log: OpenSharedLog['log']) => Promise<unknown>) {
    const disk = new SimDisk(new SeededRandom(1))
    const {log} = await open(disk, 1_000)
    // The trailing marker repeats the hard state of the first group, which must not be the one under test.
    const other = log.group(partitionId(2))
    await other.append([entry(1)])
    await write(log)
    await other.append([entry(2, 1_000)])
    await log.close()
    const [first = '', last = ''] = await segmentsOf(disk)
    disk.damage(last, flipped(segmentHeaderBytes + recordHeaderBytes + 10))
    return {disk, first}
  }

  it('of an earlier version, which is shorter, is not taken for an interrupted creation', async () => {
    const disk = new SimDisk(new SeededRandom(1))
    const {log} = await open(disk, 1_000)
    for (const group of groups) await log.group(group).append([entry(1, group === 3 ? 1_000 : 8)])
    await log.close()
    const last = (await segmentsOf(disk)).at(-1) ?? ''
    const [opening] = await recordsIn(disk, last)
    const summaries = decodeOpening(opening?.payload ?? Buffer.alloc(0)).filter((_, at) => at % 2 === 1)
    disk.damage(last, (bytes) => {
      const salt = decodeHeader(bytes, 2, last) ?? 0
      const records = [openingRecord(summaries), {kind: RecordKind.entry, group: id, ...entry(2)}]
      const batches = records.map((record, at) => encodeBatch([record], at + 1, salt))
      return flipped(segmentHeaderBytes + recordHeaderBytes)(
        Buffer.concat([bytes.subarray(0, segmentHeaderBytes), ...batches]),
      )
    })
    const opened = await open(disk)
    expect(await entriesOf(opened, id)).toEqual([entry(1), entry(2)])
    await opened.log.close()
  })

  it('does not undo the cuts of the segment before it', async () => {
    const {disk} = await damagedAfter(async (log) => {
      await log.group(id).append([entry(1), entry(2)])
      await log.group(id).truncatePrefix(50, 2)
      await log.group(id).append([entry(51)])
    })
    const opened = await open(disk)
    expect([await entriesOf(opened, id), opened.damage.of(id)]).toEqual([[entry(51)], null])
    await opened.log.close()
  })

  it('leads to a new term if a vote in the segment before it cannot be reached either', async () => {
    const {disk, first} = await damagedAfter(async (log) => {
      await log.group(id).append([entry(1)])
      await log.group(id).saveHardState({term: 5, vote: 3, commit: 0})
    })
    const record = (await recordsIn(disk, first)).find(({kind, group}) => kind === RecordKind.entry && group === id)
    disk.damage(first, flipped((record?.offset ?? 0) + recordHeaderBytes))
    const {log} = await open(disk)
    expect(log.group(id).hardState.term).toBeGreaterThan(5)
    await log.close()
  })
})

describe('one flipped byte in the log', () => {
  it.each([
    {place: 'the header of a record', at: 12, costs: 'nothing'},
    {place: 'the check of a header', at: 35, costs: 'nothing'},
    {place: 'the payload of a record', at: recordHeaderBytes + 3, costs: 'that record'},
    {place: 'the checksum of a record', at: 1, costs: 'that record'},
  ])('in $place costs $costs', async ({at, costs}) => {
    const disk = await written()
    const intact = await open(disk.fork())
    const [path = ''] = await segmentsOf(disk)
    // The last write is followed by nothing that proves that it was synced.
    const records = (await recordsIn(disk, path)).slice(1, -2)
    expect(records.length).toBeGreaterThan(60)
    for (const {offset, kind, group, index} of records) {
      const damaged = disk.fork()
      damaged.damage(path, flipped(offset + at))
      const opened = await open(damaged)
      const isLost = costs === 'that record' && kind === RecordKind.entry
      for (const id of groups) {
        const what = `group ${id} after damage at ${offset}`
        const found = await contentOf(opened, id)
        const whole = await contentOf(intact, id)
        if (isLost && id === group) {
          const expected = {lost: [[index, index]], through: index, mayLackEntries: false}
          expect(opened.damage.of(id), what).toMatchObject(expected)
          expect(found.entries, what).toEqual(whole.entries.with(index - 1, ''))
        } else {
          expect(opened.damage.of(id), what).toBeNull()
          expect(found.entries, what).toEqual(whole.entries)
        }
        // A lost hard state is replaced by the next term, in which the node has not voted.
        if (found.hardState.term === whole.hardState.term) expect(found.hardState, what).toEqual(whole.hardState)
        else expect(found.hardState, what).toMatchObject({term: whole.hardState.term + 1, vote: 0})
      }
      await opened.log.close()
    }
    await intact.log.close()
  })

  it('in the header of the file costs nothing', async () => {
    const disk = await written()
    const intact = await open(disk.fork())
    const [path = ''] = await segmentsOf(disk)
    for (let at = 0; at < segmentHeaderBytes; at++) {
      const damaged = disk.fork()
      damaged.damage(path, flipped(at))
      const opened = await open(damaged)
      expect(opened.damage.isHealed, `byte ${at}`).toBe(true)
      expect(await contentTextOf(opened.log), `byte ${at}`).toBe(await contentTextOf(intact.log))
      await opened.log.close()
    }
  })
})

describe('bytes that tell nothing', () => {
  it('put every group in doubt that has written nothing since, and no other', async () => {
    const disk = await written()
    const [path = ''] = await segmentsOf(disk)
    const records = await recordsIn(disk, path)
    // Only group 3 writes both its hard state and an entry after these records.
    const {offset} = records.at(-6) ?? {offset: 0}
    const end = records.at(-4)?.offset ?? 0
    disk.damage(path, (bytes) => bytes.fill(0xee, offset, end))
    const {damage, log} = await open(disk)
    expect(damage.of(partitionId(1))).toMatchObject({mayLackEntries: true})
    expect(damage.of(partitionId(3))).toBeNull()
    // In these terms it has not voted.
    expect(log.group(partitionId(1)).hardState).toMatchObject({term: 2 + 2 ** 32, vote: 0})
    expect(log.group(partitionId(3)).hardState).toMatchObject({term: 2, vote: 3})
    await log.close()
  })

  it('in a complete segment cost only the entries that were there, because the next segment shows the rest', async () => {
    const disk = await written(2_048)
    const [, second = ''] = await segmentsOf(disk)
    const records = await recordsIn(disk, second)
    const lost = records.filter(({kind}) => kind === RecordKind.entry).map(({group, index}) => `${group}:${index}`)
    disk.damage(second, (bytes) => bytes.subarray(0, recordHeaderBytes + segmentHeaderBytes + 20))
    const {damage, log} = await open(disk)
    const found = groups.flatMap((id) =>
      (damage.of(id)?.lost ?? []).flatMap(([from, to]) =>
        Array.from({length: to - from + 1}, (_, at) => `${id}:${from + at}`),
      ),
    )
    expect(found.sort()).toEqual(lost.sort())
    for (const id of groups) expect(log.group(id).hardState).toMatchObject({term: 2, vote: id})
    await log.close()
  })

  it('are found where a complete segment was: its file is missing', async () => {
    const disk = await written(2_048)
    const [, second = ''] = await segmentsOf(disk)
    await disk.remove(second)
    const {damage, log} = await open(disk)
    expect(damage.isHealed).toBe(false)
    for (const id of groups) expect(damage.of(id)).toMatchObject({mayLackEntries: false})
    await log.close()
  })

  it.each([
    {what: 'are found where a missing segment had only replaced entries', isNeeded: true},
    {what: 'are not suspected where such a segment was removed because its entries were cut off', isNeeded: false},
  ])('$what', async ({isNeeded}) => {
    const disk = new SimDisk(new SeededRandom(1))
    const {log} = await open(disk, 1_000)
    const id = partitionId(1)
    const entry = (index: number, term: number, bytes = 8) => ({index, term, payload: Buffer.alloc(bytes)})
    await log.group(id).saveHardState({term: 1, vote: 1, commit: 1})
    await log.group(id).append([entry(1, 1), entry(2, 1), entry(3, 1, 1_000)])
    await log.group(id).saveHardState({term: 2, vote: 2, commit: 1})
    await log.group(id).append([entry(2, 2), entry(3, 2, 1_000)])
    await log.group(id).append([isNeeded ? entry(4, 2) : entry(2, 3)])
    await log.close()
    const segments = await segmentsOf(disk)
    expect(segments).toHaveLength(isNeeded ? 3 : 2)
    if (isNeeded) await disk.remove(segments[1] ?? '')
    const opened = await open(disk)
    expect(opened.damage.of(id)).toEqual(isNeeded ? expect.objectContaining({mayLackEntries: true}) : null)
    await opened.log.close()
  })

  it('in place of the whole log put every partition on disk in doubt', async () => {
    const disk = await written()
    const [path = ''] = await segmentsOf(disk)
    disk.damage(path, (bytes) => bytes.fill(0xee))
    const {damage, log} = await open(disk)
    for (const id of groups) expect(damage.of(id)).toMatchObject({mayLackEntries: true})
    await log.close()
  })
})

describe('the replacement of a damaged log', () => {
  it('has the same result after a crash at any call to the disk, and keeps the damaged segments', async () => {
    const disk = await written(2_048)
    const [, second = ''] = await segmentsOf(disk)
    const entry = (await recordsIn(disk, second)).find(({kind}) => kind === RecordKind.entry)
    disk.damage(second, (bytes) => {
      // Without the footer, the records themselves are read.
      bytes.fill(0, bytes.length - 8)
      return flipped((entry?.offset ?? 0) + recordHeaderBytes)(bytes)
    })
    const whole = disk.fork()
    const opened = await open(whole)
    const expected = await contentTextOf(opened.log)
    const damage = groups.map((id) => opened.damage.of(id))
    expect(damage.filter((found) => found !== null)).toHaveLength(1)
    await opened.log.close()
    let at = 1
    for (const kind of ['crash before', 'crash after', 'crash torn'] as const) {
      for (at = 1; ; at++) {
        const fault: Fault = {at, kind}
        const failing = disk.fork(new SeededRandom(at), fault)
        const result = await Promise.race([open(failing), failing.crashed.then(() => null)])
        if (result !== null) {
          await result.log.close()
          break
        }
        const after = failing.afterCrash()
        const again = await open(after)
        expect(await contentTextOf(again.log), `${kind} ${at}`).toBe(expected)
        expect(
          groups.map((id) => again.damage.of(id)),
          `${kind} ${at}`,
        ).toEqual(damage)
        expect(await damagedLogs(after, directory), `${kind} ${at}`).toHaveLength(1)
        await again.log.close()
      }
      expect(at).toBeGreaterThan(20)
    }
  })

  it('forgets the damage to a group when that is healed, also after a restart', async () => {
    const disk = await written()
    const [path = ''] = await segmentsOf(disk)
    const entry = (await recordsIn(disk, path)).find(({kind, group}) => kind === RecordKind.entry && group === 2)
    disk.damage(path, flipped((entry?.offset ?? 0) + recordHeaderBytes))
    const first = await open(disk)
    expect(first.damage.of(partitionId(2))).not.toBeNull()
    await first.log.close()
    const second = await open(disk)
    expect(second.damage.of(partitionId(2))).not.toBeNull()
    await second.damage.healed(partitionId(2))
    await second.log.close()
    const third = await open(disk)
    expect(third.damage.isHealed).toBe(true)
    await third.log.close()
  })

  it('follows when an entry of a complete segment turns out to be damaged', async () => {
    const disk = await written(2_048)
    const [first = ''] = await segmentsOf(disk)
    const entry = (await recordsIn(disk, first)).find(({kind}) => kind === RecordKind.entry)
    disk.damage(first, flipped((entry?.offset ?? 0) + recordHeaderBytes))
    const opened = await open(disk)
    const id = partitionId(entry?.group ?? 0)
    await expect(entriesOf(opened, id)).rejects.toMatchObject({facts: {entry: entry?.index}})
    await opened.damage.suspect()
    await opened.log.close()
    const again = await open(disk)
    expect(again.damage.of(id)).toMatchObject({lost: [[entry?.index, entry?.index]]})
    expect(await entriesOf(again, id)).toHaveLength(12)
    await again.log.close()
  })
})
