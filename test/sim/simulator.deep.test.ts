/** Executes as many seeds as the deep tests have time for, and checks that a seed always gives the same run. */
import {execFile} from 'node:child_process'
import {join} from 'node:path'
import {promisify} from 'node:util'
import {expect, onTestFinished, test} from 'vitest'
import {withRoutine} from './routines/routines.js'
import {planOf, runConfigOf} from './run-config.js'
import {WorkerPool} from './worker-pool.js'

const compiled = join(import.meta.dirname, '..', '..', 'dist', 'test', 'sim')
const worker = join(compiled, 'worker.js')
const minutes = 60_000
const seeds = 8
const run = promisify(execFile)

test('a seed always gives the same run, in one process and in another', {timeout: 10 * minutes}, async () => {
  const runRequestOf = (seed: number) => {
    const runConfig = runConfigOf(seed, 20_000)
    return {runConfig, plan: planOf(runConfig)}
  }
  const [one, other] = [new WorkerPool(worker), new WorkerPool(worker)]
  const first = await one.run(runRequestOf(7))
  const again = await one.run(runRequestOf(7))
  const elsewhere = await other.run(runRequestOf(7))
  const different = await other.run(runRequestOf(8))
  one.stop()
  other.stop()
  expect(first.result.events).toBeGreaterThan(1_000)
  expect([again, elsewhere].map(({result}) => result.hash)).toEqual([first.result.hash, first.result.hash])
  expect(different.result.hash).not.toBe(first.result.hash)
})

test('masters that balance between faults break no promise', {timeout: 10 * minutes}, async () => {
  const pool = new WorkerPool(worker)
  onTestFinished(() => pool.stop())
  let steps = 0
  for (const seed of [1, 2, 3]) {
    const drawn = runConfigOf(seed, 20_000)
    const cluster = {...drawn.cluster, servers: 4, spaces: [{partitions: 4, replicas: 3}], balance: 'replicas'} as const
    const runConfig = {...drawn, cluster, faultRates: {'leader-transfer': 30, crash: 6}}
    const {result} = await pool.run({runConfig, plan: planOf(runConfig)})
    expect([result.findings, result.error]).toEqual([[], null])
    steps += result.eventCounts['master.balance.step'] ?? 0
  }
  expect(steps).toBeGreaterThan(0)
})

test('masters that replace servers by themselves break no promise', {timeout: 10 * minutes}, async () => {
  const pool = new WorkerPool(worker)
  onTestFinished(() => pool.stop())
  const counts = {ended: 0, cancelling: 0}
  for (const seed of [1, 2, 3, 4, 5, 6]) {
    const drawn = runConfigOf(seed, 60_000)
    const cluster = {...drawn.cluster, servers: 5, spaces: [{partitions: 2, replicas: 3}], recoverAfterSeconds: 1}
    const workload = {...drawn.workload, opsPerSecond: 10}
    const runConfig = {...drawn, cluster, workload, faultRates: {isolate: 6, wipe: 2, stop: 4}}
    const {result} = await pool.run({runConfig, plan: planOf(runConfig)})
    expect([result.findings, result.error]).toEqual([[], null])
    counts.ended += result.eventCounts['master.change.ended'] ?? 0
    counts.cancelling += result.eventCounts['master.change.cancelling'] ?? 0
  }
  expect(counts.ended).toBeGreaterThan(counts.cancelling)
})

test.each([
  ['backups', 'restore.compared'],
  ['scrub', 'partition.checkpoint.damaged'],
  ['keys', 'key.refused'],
  ['restart', 'node.restart.asked'],
])('the routine %s keeps its promise, and a seed repeats it', {timeout: 10 * minutes}, async (routine, event) => {
  const pool = new WorkerPool(worker)
  onTestFinished(() => pool.stop())
  const hashes: string[] = []
  for (const seed of [2, 2, 3]) {
    const runConfig = withRoutine(runConfigOf(seed, 20_000), routine)
    const {result} = await pool.run({runConfig, plan: planOf(runConfig)})
    expect([result.findings, result.error]).toEqual([[], null])
    expect(result.eventCounts[event]).toBeGreaterThan(0)
    hashes.push(result.hash)
  }
  expect(hashes[1]).toBe(hashes[0])
})

test('no seed breaks a promise', {timeout: 30 * minutes}, async () => {
  const args = [join(compiled, 'main.js'), '--seeds', `1..${seeds}`]
  const {stdout} = await run(process.execPath, args).catch((thrown: {stdout: string}) => thrown)
  expect(stdout).toMatch(/^sim: .* 0 failures$/m)
})
