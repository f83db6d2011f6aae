import {join} from 'node:path'
import {expect, test} from 'vitest'
import {nodeId, partitionId} from '../../../src/entity/ids.js'
import type {Observation} from '../observation.js'
import type {Fault} from '../plan.js'
import {planOf, runConfigOf} from '../run-config.js'
import {WorkerPool} from '../worker-pool.js'
import {GroupActivity, withoutWallJumps} from './wall-clock.js'

const worker = join(import.meta.dirname, '..', '..', '..', 'dist', 'test', 'sim', 'worker.js')
const lengthMs = 20_000

test('jumps of wall clocks do not change what the groups do', async () => {
  const pool = new WorkerPool(worker)
  for (const seed of [2, 4]) {
    const runConfig = runConfigOf(seed, lengthMs)
    const jumps = [-3_600_000, 1_000, 86_400_000, -60_000].map(
      (byMs, at): Fault => ({
        atMs: 1_000 + at * 4_000,
        kind: 'wall-jump',
        target: `ps/${1 + (at % runConfig.cluster.servers)}`,
        args: {byMs},
        forMs: null,
      }),
    )
    const plan = [...planOf(runConfig), ...jumps].sort((a, b) => a.atMs - b.atMs)
    const jumped = await pool.run({runConfig, plan})
    const steady = await pool.run({runConfig, plan: withoutWallJumps(plan)})
    expect(jumped.result.groups, `seed ${seed}`).toBe(steady.result.groups)
    expect(jumped.result.faults).toBeGreaterThan(steady.result.faults)
  }
  pool.stop()
})

const led = (atMs: number): Observation => {
  return {atMs, node: nodeId(1), group: partitionId(1), kind: 'led', term: 1, commit: 0}
}
const hashOf = (...stream: readonly Observation[]) => {
  const activity = new GroupActivity()
  for (const one of stream) activity.observe(one)
  return activity.hash
}

test('the hash depends on what a group does and when, and on nothing else', () => {
  expect(hashOf(led(1))).not.toBe(hashOf(led(2)))
  expect(hashOf(led(1), led(2))).not.toBe(hashOf(led(2), led(1)))
  expect(hashOf(led(1), {atMs: 1, kind: 'id', sequence: 'node', id: 4})).toBe(hashOf(led(1)))
})
