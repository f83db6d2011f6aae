import {expect, test, vi} from 'vitest'
import type {BuildOptions} from '../../src/engine/engine.js'
import {silentLog} from '../../src/env/log.js'
import {PartitionIndexing} from '../../src/ps/replica/partition-indexing.js'
import type {PartitionStateMachine} from '../../src/ps/state/partition-state-machine.js'
import {spaceOf, vectorField} from '../engine/spaces.js'
import {testEnv} from './fixtures.js'

/** A leader with 50,000 documents and no index. Returns the builds that it has asked for, at ticks that are a minute apart. */
function buildsAt(ticks: readonly {lastIndex: number; appliedDocuments: number}[]): BuildOptions[] {
  const buildBytes = vi.fn((_: BuildOptions) => null)
  const engine = {status: () => ({documents: 50_000, indexed: 0, isOutdated: false}), buildBytes}
  const state = {engine, space: spaceOf([vectorField(8, 'HNSW')]), appliedIndex: 7, changedAtMs: 0, appliedDocuments: 0}
  const log = {lastIndex: 0}
  let nowMs = 0
  const indexing = new PartitionIndexing({
    state: state as unknown as PartitionStateMachine,
    log,
    isLeader: () => true,
    checkpoints: {assertRoom: async () => {}},
    renew: async () => {},
    clock: {...testEnv.clock, nowMs: () => nowMs},
    events: silentLog,
  })
  for (const {lastIndex, appliedDocuments} of ticks) {
    nowMs += 60_000
    log.lastIndex = lastIndex
    state.appliedDocuments = appliedDocuments
    void indexing.tick(1_000)
  }
  return buildBytes.mock.calls.flat()
}

test.each([
  ['has paused if the whole log is applied', 7, 'quiet'],
  ['has not paused while an entry waits', 8, 'writing'],
])('a load with nothing applied for a minute %s', (_, lastIndex, automatic) => {
  expect(buildsAt([{lastIndex, appliedDocuments: 50_000}])).toEqual([{automatic}])
})

test('a trickle of writes does not hold off the build, even if one of them always waits', () => {
  const ticks = [50_000, 50_010, 50_020, 50_030].map((appliedDocuments) => ({lastIndex: 8, appliedDocuments}))
  expect(buildsAt(ticks).map(({automatic}) => automatic)).toEqual(['writing', 'writing', 'writing', 'quiet'])
})
