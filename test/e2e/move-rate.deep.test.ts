/** A replica move with a limited copy rate, and one that misses its deadline, on real processes. */
import {readdir, readFile} from 'node:fs/promises'
import {dirname, join} from 'node:path'
import {afterAll, beforeAll, expect, it} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'

const at = {db_name: 'db', space_name: 's'}
const bytesPerSecond = 4_000_000

let cluster: TestCluster
beforeAll(async () => {
  // No other replica needs the raft log, so entries are removed as soon as a checkpoint has them. A new replica
  // therefore has to fetch the checkpoint.
  cluster = await TestCluster.start({ps: 2, embedded: true, psLines: 'raft_retain_logs = 1\nraft_truncate_count = 1'})
  await cluster.ask('POST', '/dbs/db')
  await cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {
    name: 's',
    partition_num: 1,
    replica_num: 1,
    fields: [{name: 'v', type: 'vector', dimension: 64, index: {name: 'v', type: 'FLAT', params: {metric_type: 'L2'}}}],
  })
  for (let batch = 0; batch < 5; batch++) {
    const documents = Array.from({length: 200}, (_, n) => ({_id: `${batch}-${n}`, v: Array(64).fill(n)}))
    await cluster.ask('POST', '/document/upsert?timeout=10000', {...at, documents})
  }
})
afterAll(() => cluster?.stop())

interface Fetched {
  readonly bytes: number
  readonly ms: number
  readonly bytesPerSecond: number | null
}

async function fetched(): Promise<Fetched[]> {
  const logs = cluster.servers.map(({conf}) => join(dirname(conf), 'logs'))
  const files = await Promise.all(logs.map(async (path) => (await readdir(path)).map((name) => join(path, name))))
  const texts = await Promise.all(files.flat().map((path) => readFile(path, 'utf8')))
  return texts
    .join('\n')
    .split('\n')
    .filter((line) => line.includes('partition.snapshot.fetched'))
    .map((line) => JSON.parse(line.slice(line.indexOf('{'))) as Fetched)
}

it('a replica move with --rate takes at least the time that its bytes need at this rate', async () => {
  const {body} = await runJson(['partitions', 'list', '--conf', cluster.conf])
  const [from = 0] = (body.data?.[0] as {replicas?: number[]} | undefined)?.replicas ?? []
  for (let flushes = 0; flushes < 2; flushes++) {
    await cluster.ask('POST', '/index/flush', at)
    await cluster.ask('POST', '/document/upsert?timeout=10000', {
      ...at,
      documents: [{_id: 'one', v: Array(64).fill(1)}],
    })
  }
  const move = ['partitions', 'move', '1', '--from', String(from), '--to', String(3 - from)]
  const plan = await pausedAtTheDeadline([...move, '--rate', '5KB'])
  const moved = await runJson([...move, '--wait', '--rate', '4MB', '-y', '--conf', cluster.conf])
  expect([moved.code, moved.body.error]).toEqual([0, undefined])
  const one = (await fetched()).find((each) => each.bytesPerSecond === bytesPerSecond)
  expect(one?.ms).toBeGreaterThan(((one?.bytes ?? 0) / bytesPerSecond - 1) * 1_000)

  // The first plan has no say in a later change of its partition.
  const back = {partition_ids: [1], from: 3 - from, to: from, bytes_per_second: 5_000, wait: false}
  await cluster.ask('POST', '/partitions/move_replica', back)
  await cancelPlan(plan)
  expect(await changeState()).toBe('running')
})

/**
 * Starts a move that would take a minute. It reports what it waits for. It is interrupted, then resumed until a
 * deadline, and finally cancelled. Returns the id of its plan.
 */
async function pausedAtTheDeadline(move: readonly string[]): Promise<string> {
  const begun = await runCli([...move, '-y', '--conf', cluster.conf], {
    onStart: (child) => {
      let output = ''
      const listen = (text: string) => {
        output += text
        if (!/^ {2}partition 1: catch_up, waiting for /m.test(output)) return
        child.stderr?.off('data', listen)
        // A second SIGINT would end the command at once.
        child.kill('SIGINT')
      }
      child.stderr?.on('data', listen)
    },
  })
  expect(begun.code).toBe(130)
  const plans = await runJson(['plan', 'list', '--conf', cluster.conf])
  const plan = (plans.body.data?.at(-1)?.plan as {id: string} | undefined)?.id ?? ''
  const late = await runCli(['plan', 'resume', plan, '-y', '--deadline', '1s', '--conf', cluster.conf])
  expect([late.code, late.stderr]).toEqual([8, expect.stringContaining('still running at the deadline')])
  expect(late.stderr).toContain(`vearchctl plan resume ${plan}`)
  await cancelPlan(plan)
  await until('the move is cancelled', async () => (await changeState()) === 'cancelled')
  return plan
}

async function cancelPlan(plan: string): Promise<void> {
  expect((await runCli(['plan', 'cancel', plan, '--conf', cluster.conf])).code).toBe(0)
}

async function changeState(): Promise<string | undefined> {
  const record = await runJson(['meta', 'get', 'replica_change/1', '--conf', cluster.conf])
  return (record.body.data?.[0]?.value as {state?: string} | undefined)?.state
}
