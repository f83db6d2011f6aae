/** Cuts the power of the write-ahead log before, after and during every call that it makes to its disk. */
import {describe, expect, it} from 'vitest'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {WriteAheadLog} from '../../src/raftstore/wal/write-ahead-log.js'
import {SeededRandom, testSeed} from '../harness/random.js'
import {type Fault, SimDisk} from '../harness/sim-disk.js'
import {immediateClock} from './immediate-clock.js'
import {contentTextOf} from './log-model.js'
import {WalWorkload} from './wal-workload.js'

const directory = '/data/raft'
const seed = testSeed()
const operations = Number(process.env.WAL_SWEEP_OPERATIONS ?? 120)

async function openOn(disk: SimDisk): Promise<WriteAheadLog> {
  const random = new SeededRandom(seed + disk.calls)
  const env = {...systemEnv(silentLog), clock: immediateClock, disk, random}
  const log = new WriteAheadLog(env, {directory, segmentBytes: 4_096})
  await log.start()
  return log
}

/**
 * Runs the workload with one fault, restarts, and runs it again. If the fault is an error, the first run either
 * continues after it or loses power as soon as the callers have been told. Returns what went wrong, or null.
 */
async function failureWith(fault: Fault, continues: boolean): Promise<string | null> {
  const random = new SeededRandom(seed)
  const workload = new WalWorkload(random, 3)
  let disk = new SimDisk(new SeededRandom(seed + fault.at), fault)
  let isOver = false
  const firstLife = openOn(disk).then(
    (log) => workload.run(log, operations, () => isOver || (!continues && disk.calls >= fault.at)),
    expectInjected,
  )
  await Promise.race([disk.crashed, firstLife])
  isOver = true
  for (let restart = 1; restart <= 2; restart++) {
    const where = `${fault.kind} at call ${fault.at} (${disk.trace[fault.at - 1]}), restart ${restart}`
    disk = disk.afterCrash()
    try {
      const log = await openOn(disk)
      const steps = workload.possibleContents().get(await contentTextOf(log))
      if (steps === undefined) return `${where}: no allowed history leads to this content`
      workload.settle(steps)
      await workload.run(log, 20)
    } catch (thrown) {
      return `${where}: ${String(thrown)}`
    }
  }
  return null
}

/** The fault may occur during the start. Then there is no first run. */
function expectInjected(thrown: unknown): void {
  expect(String(thrown)).toMatch(/EIO|ENOSPC/)
}

interface Swept {
  readonly runs: number
  readonly failures: string[]
}

async function sweep(kinds: readonly Fault['kind'][], continues: boolean): Promise<Swept> {
  const rehearsal = new SimDisk(new SeededRandom(seed))
  await new WalWorkload(new SeededRandom(seed), 3).run(await openOn(rehearsal), operations)
  const failures: string[] = []
  let runs = 0
  for (let at = 1; at <= rehearsal.calls; at++) {
    for (const kind of kinds) {
      runs += 1
      const failure = await failureWith({at, kind}, continues)
      if (failure !== null) failures.push(`SEED=${seed} ${failure}`)
    }
  }
  return {runs, failures}
}

describe(`the write-ahead log (SEED=${seed})`, () => {
  it('keeps every acknowledged record, and only submitted ones, wherever the power fails', async () => {
    const {runs, failures} = await sweep(['crash before', 'crash after', 'crash torn'], true)
    expect(failures).toEqual([])
    expect(runs).toBeGreaterThan(300)
  })

  it.each([
    {then: 'continues', continues: true},
    {then: 'loses power', continues: false},
  ])(
    'keeps every acknowledged record and no refused one when the disk fails or is full, and the process then $then',
    async ({continues}) => {
      const {runs, failures} = await sweep(['EIO', 'ENOSPC'], continues)
      expect(failures).toEqual([])
      expect(runs).toBeGreaterThan(200)
    },
  )
})
