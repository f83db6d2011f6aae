import {expect, test, vi} from 'vitest'
import type {BuildOptions} from '../../src/engine/engine.js'
import {silentLog} from '../../src/env/log.js'
import {PartitionIndexing} from '../../src/ps/replica/partition-indexing.js'
import type {PartitionStateMachine} from '../../src/ps/state/partition-state-machine.js'
import {spaceOf, vectorField} from '../engine/spaces.js'
import {testEnv} from './fixtures.js'

test.each([
  ['has paused if the whole log is applied', 7, 'quiet'],
  ['has not paused while an entry waits', 8, 'writing'],
])('a load with nothing applied for a minute %s', (_, lastIndex, automatic) => {
  const buildBytes = vi.fn((_: BuildOptions) => null)
  const engine = {status: () => ({documents: 50_000, indexed: 0, isOutdated: false}), buildBytes}
  const state = {engine, space: spaceOf([vectorField(8, 'HNSW')]), appliedIndex: 7, changedAtMs: 0}
  const indexing = new PartitionIndexing({
    state: state as unknown as PartitionStateMachine,
    log: {lastIndex},
    isLeader: () => true,
    checkpoints: {assertRoom: async () => {}},
    renew: async () => {},
    clock: {...testEnv.clock, nowMs: () => 60_000},
    events: silentLog,
  })
  void indexing.tick(1_000)
  expect(buildBytes.mock.calls).toEqual([[{automatic}]])
})
