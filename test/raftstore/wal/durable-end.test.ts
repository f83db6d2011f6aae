/** P9: a log that has lost its end after it was synced is damaged, not torn. */
import {expect, it} from 'vitest'
import {partitionId} from '../../../src/entity/ids.js'
import {type Clock, systemClock} from '../../../src/env/clock.js'
import {silentLog} from '../../../src/env/log.js'
import {systemEnv} from '../../../src/env/system-env.js'
import {openSharedLog} from '../../../src/raftstore/wal/open-shared-log.js'
import {recordHeaderBytes} from '../../../src/raftstore/wal/record.js'
import {segmentNames} from '../../../src/raftstore/wal/segment.js'
import {verifyLog} from '../../../src/raftstore/wal/verification.js'
import {SeededRandom} from '../../harness/random.js'
import {SimDisk} from '../../harness/sim-disk.js'
import {immediateClock} from '../immediate-clock.js'

const directory = '/data/raft'
const id = partitionId(1)
const count = 22
const markerBytes = recordHeaderBytes + 8

function open(disk: SimDisk, clock: Clock = systemClock) {
  const env = {...systemEnv(silentLog), clock, disk, random: new SeededRandom(disk.calls + 1)}
  return openSharedLog(env, {directory, segmentBytes: 1_000, partitions: async () => [id]})
}

/** Each write follows the one before at once, so the log is never idle. */
async function written(clock?: Clock) {
  const disk = new SimDisk(new SeededRandom(1))
  const {log} = await open(disk, clock)
  await log.group(id).saveHardState({term: 2, vote: 3, commit: 0})
  for (let index = 1; index <= count; index++)
    await log.group(id).append([{index, term: 2, payload: Buffer.alloc(60, 'x')}])
  const killed = disk.fork()
  await log.close()
  const paths = segmentNames(await disk.list(directory)).map((name) => `${directory}/${name}`)
  expect(paths.length).toBeGreaterThan(2)
  return {disk, killed, paths, last: String(paths.at(-1))}
}

async function isDamaged(disk: SimDisk): Promise<boolean> {
  for await (const {state} of verifyLog(disk, directory)) if (state === 'damaged') return true
  return false
}

/** What verification and a start find. After that start, the log must be sound. */
async function verdicts(disk: SimDisk) {
  const isReported = await isDamaged(disk)
  const {log, damage} = await open(disk)
  await log.close()
  expect(await isDamaged(disk)).toBe(false)
  const {hardState, lastIndex} = log.group(id)
  return {isReported, mayLackEntries: damage.of(id)?.mayLackEntries ?? false, vote: hardState.vote, lastIndex}
}

const whole = {isReported: false, mayLackEntries: false, vote: 3, lastIndex: count}
const noticed = {isReported: true, mayLackEntries: true, vote: 0}

it.each([
  {how: 'truncated', from: (at: number) => (bytes: Buffer) => bytes.subarray(0, at)},
  {how: 'zeroed', from: (at: number) => (bytes: Buffer) => bytes.fill(0, at)},
])('notices a last segment that is $how from any synced byte on', async ({from}) => {
  const {disk, last} = await written()
  const bytes = Number((await disk.stat(last))?.bytes)
  for (let at = bytes - markerBytes - 1; at >= 0; at -= 3) {
    const copy = disk.fork()
    copy.damage(last, from(at))
    expect(await verdicts(copy), `byte ${at}`).toMatchObject(noticed)
  }
  disk.damage(last, from(bytes - markerBytes))
  expect(await verdicts(disk)).toEqual(whole)
})

it('keeps the entries before the cut', async () => {
  const {disk, last} = await written()
  disk.damage(last, (bytes) => bytes.subarray(0, -markerBytes - 1))
  expect(await verdicts(disk)).toEqual({...noticed, lastIndex: count - 1})
})

it('notices that the newest segments are missing, or all', async () => {
  const {disk, paths} = await written()
  for (const path of paths.toReversed()) {
    await disk.remove(path)
    expect(await verdicts(disk.fork()), path).toMatchObject(noticed)
  }
})

it('notices it in a log that was busy until its process was killed', async () => {
  const {killed, paths} = await written(immediateClock)
  expect(await verdicts(killed.fork())).toEqual(whole)
  for (const path of paths.slice(1)) await killed.remove(path)
  expect(await verdicts(killed)).toMatchObject(noticed)
})

it('ignores a durable end that is torn, damaged or missing', async () => {
  const {disk} = await written()
  const path = `${directory}/end`
  const flipped = (at: number) => (bytes: Buffer) => bytes.fill(bytes.readUInt8(at) ^ 1, at, at + 1)
  for (let at = 0; at < 20; at++) {
    for (const change of [flipped(at), (bytes: Buffer) => bytes.subarray(0, at)]) {
      const copy = disk.fork()
      copy.damage(path, change)
      expect(await verdicts(copy), `byte ${at}`).toEqual(whole)
    }
  }
  await disk.remove(path)
  expect(await verdicts(disk)).toEqual(whole)
})
