/**
 * Stops a conversion at each of its disk calls: by a loss of power, by a kill, or by an error of the disk. The next one must
 * then end with every document in a new checkpoint, which survives a further loss of power, and with no old file.
 */
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {partitionId} from '../../src/entity/ids.js'
import {silentLog} from '../../src/env/log.js'
import {Checkpoints} from '../../src/ps/checkpoint/checkpoints.js'
import {convertPartition} from '../../src/ps/conversion/convert-partition.js'
import {restoreState} from '../../src/ps/recovery/restore.js'
import {PartitionFiles} from '../../src/ps/replica/partition-files.js'
import type {GroupLog} from '../../src/raftstore/log.js'
import {inlineEngines} from '../harness/engines.js'
import {SeededRandom, testSeed} from '../harness/random.js'
import type {Fault, SimDisk} from '../harness/sim-disk.js'
import {testEnv} from '../ps/fixtures.js'
import {damage, data, diskWithOldData, documentsIn, fakeOldEngine, root, stopCleanly} from './old-data.js'

/** What is read of the log of these directories. */
const log = {firstIndex: 1, lastIndex: 24, term: () => 1, hardState: {term: 1}} as unknown as GroupLog

function partsOn(disk: SimDisk) {
  const env = {...testEnv, disk}
  const files = new PartitionFiles(disk, root, partitionId(1))
  const checkpoints = new Checkpoints(env, files.checkpoints)
  const engines = {openEngine: inlineEngines(disk), oldEngine: fakeOldEngine(disk)}
  return {env, files, checkpoints, log, lostThrough: 0, events: silentLog, ...engines}
}

/** As a start does it. Resolves with false if the power went or the disk failed. */
function convert(disk: SimDisk): Promise<boolean> {
  const parts = partsOn(disk)
  const run = {signal: new AbortController().signal, inTurn: <T>(_: unknown, task: () => T) => task(), onProgress() {}}
  const converting = parts.checkpoints.recover().then(() => convertPartition(parts, run))
  return Promise.race([converting.then(() => true), disk.crashed.then(() => false)])
}

const cases = [
  {what: 'a checkpoint', format: '1', index: 16, prepare: async () => {}},
  {what: 'a clean stop', format: '1', index: 16, prepare: stopCleanly},
  {
    what: 'the checkpoint before a damaged one, without checksums',
    format: '0',
    index: 9,
    prepare: async (disk: SimDisk) => damage(disk, 'checkpoints/16/engine'),
  },
]

const endings: readonly {what: string; kind: Fault['kind']; next(disk: SimDisk): SimDisk}[] = [
  {what: 'a loss of power during', kind: 'crash torn', next: (disk) => disk.afterCrash(null, 0.75, 'sector')},
  {what: 'a loss of power after', kind: 'crash after', next: (disk) => disk.afterCrash()},
  {what: 'a kill after', kind: 'crash after', next: (disk) => disk.fork()},
  {what: 'a full disk at', kind: 'ENOSPC', next: (disk) => disk.fork()},
  {what: 'an error at', kind: 'EIO', next: (disk) => disk.fork()},
]

describe.each(cases)('the conversion of $what', ({format, index, prepare}) => {
  it.each(endings)('survives $what each disk call', async ({kind, next}) => {
    const first = await diskWithOldData(format)
    const expected = await documentsIn(first, join(data, 'checkpoints', String(index), 'engine'))
    await prepare(first)
    const whole = first.fork()
    await convert(whole)
    expect(whole.calls).toBeGreaterThan(30)
    for (let at = 1; at <= whole.calls; at++) {
      const seed = testSeed() + at
      const stopped = first.fork(new SeededRandom(seed), {at, kind})
      await convert(stopped).catch(() => {})
      const where = `seed ${seed}, call ${at}: ${stopped.trace[at - 1]}`
      const again = next(stopped)
      await convert(again).catch((thrown) => expect.fail(`${where}: ${thrown}`))
      const left = (await again.files(data)).filter((path) => /documents\.bin|clean\.json|converting/.test(path))
      expect(
        left.filter((path) => !path.includes('.broken/')),
        where,
      ).toEqual([])

      const last = again.afterCrash()
      await convert(last).catch((thrown) => expect.fail(`${where}, then a loss of power: ${thrown}`))
      const {engine, image} = await restoreState(partsOn(last))
      const documents = await engine.scan(0, 100, 100, {fields: 'all', vectors: ['v']})
      await engine.close()
      expect([image.appliedIndex, documents], where).toEqual([index, expected])
    }
  })
})
