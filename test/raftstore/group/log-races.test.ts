/** Reads and writes of a group's log that overlap with the replacement or release of its entries. */
import {expect, onTestFinished, test} from 'vitest'
import {partitionId} from '../../../src/entity/ids.js'
import {nextTurn, systemClock} from '../../../src/env/clock.js'
import {silentLog} from '../../../src/env/log.js'
import {systemEnv} from '../../../src/env/system-env.js'
import {exhausted} from '../../../src/errors/coded-error.js'
import type {Entry} from '../../../src/raft/entry.js'
import type {Ready} from '../../../src/raft/ready.js'
import {encodeEntry} from '../../../src/raftstore/group/entry-payload.js'
import {EntryWindow} from '../../../src/raftstore/group/entry-window.js'
import {ReadyWriter} from '../../../src/raftstore/group/ready-writer.js'
import type {GroupLog} from '../../../src/raftstore/log.js'
import {WriteAheadLog} from '../../../src/raftstore/wal/write-ahead-log.js'
import {SeededRandom} from '../../harness/random.js'
import {SimDisk} from '../../harness/sim-disk.js'
import {until} from '../../harness/until.js'
import {immediateClock} from '../immediate-clock.js'

const entry = (index: number, term: number): Entry => ({index, term, kind: 'empty'})
const termsOf = (log: GroupLog) => Array.from({length: log.lastIndex}, (_, at) => log.term(at + 1))

/** A log with two entries of term 1. */
async function newLog(): Promise<GroupLog> {
  const disk = new SimDisk(new SeededRandom(1), null)
  const shared = new WriteAheadLog({...systemEnv(silentLog), disk}, {directory: '/raft'})
  await shared.start()
  onTestFinished(() => shared.close())
  const log = shared.group(partitionId(1))
  await log.append([entry(1, 1), entry(2, 1)].map(encodeEntry))
  return log
}

/** A writer whose log refuses the entries that `isRefused` chooses, as a full queue refuses large ones. */
function writerOn(log: GroupLog, isRefused: (index: number, term: number) => boolean) {
  const append = log.append.bind(log)
  const seen = {refusals: 0, durable: [] as number[]}
  log.append = (entries) =>
    entries.some(({index, term}) => isRefused(index, term)) ? Promise.reject(exhausted('full')) : append(entries)
  const writer = new ReadyWriter(log, immediateClock, {
    durable: ({number}) => seen.durable.push(number),
    refused: () => seen.refusals++,
    lost: (error) => expect.unreachable(error.message),
    install: async () => {},
  })
  onTestFinished(() => writer.stop())
  const write = (number: number, ...entries: Entry[]) =>
    writer.write({number, entries, hardState: null, snapshot: null, mustSync: true} as unknown as Ready)
  return {seen, write, stop: () => writer.stop()}
}

test('a stop waits for a batch that is still being written when a later one is refused', async () => {
  const log = await newLog()
  const {write, stop} = writerOn(log, (index) => index === 4)
  write(1, entry(3, 1))
  write(2, entry(4, 1))
  await stop()
  expect(termsOf(log)).toEqual([1, 1, 1])
})

test('no entry is written on top of one that a refused batch was to replace', async () => {
  const log = await newLog()
  let isFull = true
  const {seen, write} = writerOn(log, (index) => isFull && index === 2)
  write(1, entry(2, 2))
  write(2, entry(3, 2))
  await until('it has been tried several times', () => seen.refusals > 5)
  expect([termsOf(log), seen.durable]).toEqual([[1, 1], []])
  isFull = false
  await until('both are durable', () => seen.durable.length === 2)
  expect([termsOf(log), seen.durable]).toEqual([
    [1, 2, 2],
    [1, 2],
  ])
})

test('a batch that a later one has replaced is not written again after a refusal', async () => {
  const log = await newLog()
  let refusals = 1
  const {seen, write} = writerOn(log, (index, term) => index === 3 && term === 2 && refusals-- > 0)
  write(1, entry(3, 1), entry(4, 1))
  write(2, entry(5, 1))
  write(3, entry(2, 2))
  write(4, entry(3, 2))
  await until('all are durable', () => seen.durable.length === 4)
  expect([termsOf(log), seen.durable]).toEqual([
    [1, 2, 2],
    [1, 2, 3, 4],
  ])
})

test('entries that were replaced while they were read are not kept in memory', async () => {
  const log = await newLog()
  const read = log.read.bind(log)
  const window = new EntryWindow(log)
  log.read = async function* (from) {
    for await (const logged of read(from)) {
      await log.append([encodeEntry(entry(2, 2))])
      await nextTurn(systemClock)
      yield logged
    }
  }
  await window.load({from: 2, to: 3})
  expect(window.entries(2, 3, 1_000)).toBeNull()
})

test('a read of entries that were released while it waited is no failure', async () => {
  const log = await newLog()
  const window = new EntryWindow(log)
  await log.truncatePrefix(1)
  await window.load({from: 1, to: 3})
  expect(window.entries(1, 3, 1_000)).toBeNull()
})
