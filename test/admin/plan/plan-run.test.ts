/**
 * Runs plans that are applied, interrupted, resumed, refused and undone, with a cluster in memory and a disk that can
 * lose power.
 */
import {describe, expect, test} from 'vitest'
import {messageText} from '../../../src/admin/messages/message.js'
import {openSteps} from '../../../src/admin/plan/apply-plan.js'
import {planDrain, planRecover} from '../../../src/admin/plan/node-plans.js'
import {type Plan, planOf} from '../../../src/admin/plan/plan.js'
import {PlanJournal} from '../../../src/admin/plan/plan-journal.js'
import {type RunParts, type RunResult, runPlan, type StepProgress, stalePlan} from '../../../src/admin/plan/plan-run.js'
import {planRepair} from '../../../src/admin/plan/repair.js'
import {type ClusterSnapshot, clusterSnapshot} from '../../../src/admin/snapshot/cluster-snapshot.js'
import {planText} from '../../../src/cli/views/step-view.js'
import {nodeId, partitionId, spaceId} from '../../../src/entity/ids.js'
import {CodedError} from '../../../src/errors/coded-error.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {type Fault, SimDisk} from '../../harness/sim-disk.js'
import {fixture, keys, nowMs} from '../cluster-fixture.js'
import {ModelStepExecutor} from './model-step-executor.js'

const clock = {wallMs: () => nowMs, sleep: async () => {}}
const directory = '/state/plans'

interface Run {
  readonly disk: SimDisk
  readonly executor: ModelStepExecutor
  readonly cancel: AbortController
  readonly seen: StepProgress[]
  apply(plan: Plan, options?: Pick<RunParts, 'stepsMax' | 'stopsOnError' | 'late' | 'whenEnded'>): Promise<RunResult>
}

function prepare(snapshot = fixture(), disk = new SimDisk(new SeededRandom(1))): Run {
  const executor = new ModelStepExecutor(snapshot)
  const cancel = new AbortController()
  const seen: StepProgress[] = []
  const journal = new PlanJournal(disk, directory)
  const apply: Run['apply'] = (plan, options = {}) =>
    runPlan(plan, {
      ...options,
      journal,
      executor,
      look: async () => executor.snapshot,
      clock,
      signal: cancel.signal,
      onStep: (step) => seen.push(step),
    })
  return {disk, executor, cancel, seen, apply}
}

const drain = () => planDrain(fixture(), nodeId(1))

test('a plan is applied step by step, and its result is verified', async () => {
  const run = prepare()
  const result = await run.apply(drain())
  expect(result).toMatchObject({state: 'applied', done: 2, of: 2, error: null, unmet: []})
  expect(run.seen.map(({at, state}) => `${at} ${state}`)).toEqual(['0 begun', '0 done', '1 begun', '1 done'])
  const history = await new PlanJournal(run.disk, directory).read(drain().id)
  expect([history.state, history.done]).toEqual(['applied', 2])
})

test('a plan whose process was killed is interrupted, not running', async () => {
  const disk = new SimDisk(new SeededRandom(1))
  const journal = new PlanJournal(disk, directory)
  const plan = drain()
  await journal.keep(plan)
  await journal.record(plan.id, {at: plan.madeAt, event: 'begun', step: 0})
  expect((await journal.read(plan.id)).state).toBe('running')
  // Another process with the id of this one.
  disk.damage(`${directory}/${plan.id}.jsonl`, (bytes) =>
    Buffer.from(bytes.toString().replace(/"by":"(\d+) [^"]*"/, '"by":"$1 earlier"')),
  )
  const history = await journal.read(plan.id)
  expect(history.state).toBe('interrupted')
  expect(planText(history, {})).toContain(`next: vearchctl plan resume ${plan.id}`)
})

test('a plan that has already been applied does nothing', async () => {
  const run = prepare()
  await run.apply(drain())
  const again = await run.apply(drain())
  expect(again.state).toBe('applied')
  expect(run.executor.taken).toEqual(['moveReplica 1', 'moveReplica 2'])
})

test('a stale plan whose first step was begun does not claim that nothing was done', async () => {
  const journal = new PlanJournal(new SimDisk(new SeededRandom(1)), directory)
  const plan = drain()
  await journal.keep(plan)
  const hint = async () => stalePlan(await journal.read(plan.id), ['a record']).hint
  expect(await hint()).toMatch(/^nothing was done/)
  await journal.record(plan.id, {at: new Date(nowMs).toISOString(), event: 'begun', step: 0})
  expect(await hint()).toMatch(/^step 1 of 2 was begun and may be done/)
})

test('a plan is refused before its first step if the cluster has changed since it was made', async () => {
  const plan = drain()
  const snapshot = fixture()
  const partitions = new Map(snapshot.metadata.partitions)
  const record = partitions.get(partitionId(2))
  if (record === undefined) throw new Error('there is a partition 2')
  partitions.set(partitionId(2), {...record, modRevision: 91})
  const run = prepare({...snapshot, metadata: {...snapshot.metadata, partitions}})
  await expect(run.apply(plan)).rejects.toMatchObject({
    errorName: 'GUARD_FAILED',
    detail: expect.stringContaining(
      `${keys.partition(partitionId(2))} was at revision ${record.modRevision}, now at 91`,
    ),
  })
  expect(run.executor.taken).toEqual([])
})

test('a paused plan is refused if a record of a remaining step has changed, and the error has the number of finished steps', async () => {
  const run = prepare()
  run.executor.after = () => run.cancel.abort()
  await run.apply(drain())
  const {snapshot} = run.executor
  const partitions = new Map(snapshot.metadata.partitions)
  for (const [id, record] of partitions) partitions.set(id, {...record, modRevision: 95})
  const later = {...snapshot, metadata: {...snapshot.metadata, partitions}}
  await expect(prepare(later, run.disk).apply(drain())).rejects.toMatchObject({
    // Partition 1 is not stale, because the plan itself has changed it.
    detail: expect.stringMatching(`made: ${keys.partition(partitionId(2))} was at revision \\d+, now at 95$`),
    hint: expect.stringContaining('1 of 2 steps'),
  })
})

test('a plan for another cluster is refused', async () => {
  await expect(prepare().apply({...drain(), cluster: 'other'})).rejects.toThrow(/for cluster other/)
})

test('a failed step ends the run, and the next run continues with this step', async () => {
  const run = prepare()
  run.executor.before = (step) => {
    if ('partition' in step && step.partition === 2)
      throw new CodedError('SERVICE_UNAVAILABLE', 'no master', {outcome: 'unknown'})
  }
  const failed = await run.apply(drain())
  expect(failed).toMatchObject({
    state: 'failed',
    done: 1,
    of: 2,
    error: {errorName: 'SERVICE_UNAVAILABLE', outcome: 'unknown'},
  })
  run.executor.before = () => {}
  expect(await run.apply(drain())).toMatchObject({state: 'applied', done: 2})
  expect(run.executor.taken).toEqual(['moveReplica 1', 'moveReplica 2'])
})

test('a step whose answer was lost is recognised as done by the next run', async () => {
  const run = prepare()
  run.executor.after = () => {
    throw new CodedError('TIMEOUT', 'no answer', {outcome: 'unknown'})
  }
  expect(await run.apply(drain())).toMatchObject({state: 'failed', done: 0})
  run.executor.after = () => {}
  expect(await run.apply(drain())).toMatchObject({state: 'applied'})
  expect(run.seen.map(({at, state}) => `${at} ${state}`)).toEqual(['0 begun', '0 found done', '1 begun', '1 done'])
})

test('a cancelled run ends between two steps and has a hint how to resume', async () => {
  const run = prepare()
  run.executor.after = () => run.cancel.abort(new CodedError('TIMEOUT', 'the time is up', {outcome: 'unknown'}))
  const result = await run.apply(drain())
  expect(result).toMatchObject({
    state: 'cancelled',
    done: 1,
    of: 2,
    error: {
      errorName: 'TIMEOUT',
      detail: 'timed out after 1 of 2 steps',
      outcome: 'unknown',
      hint: `to continue: vearchctl plan resume ${drain().id}`,
    },
  })
  const resumed = prepare(run.executor.snapshot, run.disk)
  expect(await resumed.apply(drain())).toMatchObject({state: 'applied', done: 2})
  expect(resumed.executor.taken).toEqual(['moveReplica 2'])
})

test('a run that is cancelled during a step says that the masters complete it, and how to stop them', async () => {
  const run = prepare()
  run.executor.after = () => {
    run.cancel.abort(new CodedError('CANCELED', 'interrupted'))
    throw new CodedError('CANCELED', 'interrupted', {outcome: 'unknown'})
  }
  const {error} = await run.apply(drain())
  expect([error?.detail, error?.hint].map(String)).toEqual([
    'cancelled after 0 of 2 steps; the masters complete the step that they have begun',
    `to stop that step as well: vearchctl plan cancel ${drain().id}; to continue: vearchctl plan resume ${drain().id}`,
  ])
})

test('a run that is cancelled during a step that cannot be stopped does not offer to stop it', async () => {
  const run = prepare()
  run.executor.after = () => {
    run.cancel.abort(new CodedError('CANCELED', 'interrupted'))
    throw new CodedError('CANCELED', 'interrupted', {outcome: 'unknown'})
  }
  const plan = drain()
  const steps = [
    {do: 'transferLeader', partition: partitionId(1), from: nodeId(1), to: nodeId(2)},
    ...plan.steps,
  ] as const
  const {error} = await run.apply({...plan, steps})
  expect(`${error?.hint}`).toBe(`to continue: vearchctl plan resume ${plan.id}`)
})

test('a run stops after the maximum number of steps, and the next run continues', async () => {
  const run = prepare()
  expect(await run.apply(drain(), {stepsMax: 1})).toMatchObject({
    state: 'paused',
    done: 1,
    of: 2,
    error: null,
    unmet: [],
  })
  const history = await new PlanJournal(run.disk, directory).read(drain().id)
  expect([history.state, history.events.at(-1)]).toEqual([
    'paused',
    expect.objectContaining({event: 'paused', step: 1, reason: null}),
  ])
  expect(planText(history, {}).split('\n')).toEqual([
    expect.stringContaining('node drain 1'),
    expect.stringMatching(/, paused, 1 of 2 steps done$/),
    'x  1 move the replica of partition 1 from node 1 to node 4',
    '-  2 move the replica of partition 2 from node 1 to node 4',
    '! before step 2: --step',
    `next: vearchctl plan resume ${drain().id}`,
    '',
  ])
  expect(await run.apply(drain(), {stepsMax: 1})).toMatchObject({state: 'applied', done: 2})
  expect(run.executor.taken).toEqual(['moveReplica 1', 'moveReplica 2'])
})

describe('a run whose deadline has passed', () => {
  test('begins no other step, and the next run continues', async () => {
    const run = prepare()
    const late = new AbortController()
    run.executor.after = () => late.abort()
    const result = await run.apply(drain(), {late: late.signal})
    expect(result).toMatchObject({state: 'paused', done: 1, of: 2, error: null})
    const history = await new PlanJournal(run.disk, directory).read(drain().id)
    expect(planText(history, {})).toContain('! before step 2: --deadline')
    expect(await run.apply(drain())).toMatchObject({state: 'applied', done: 2})
    expect(run.executor.taken).toEqual(['moveReplica 1', 'moveReplica 2'])
  })

  test('leaves the current step to the master, and the next run recognises it as done', async () => {
    const run = prepare()
    const late = new AbortController()
    const {execute} = run.executor
    run.executor.execute = async (step) => {
      late.abort()
      await execute(step)
      // The caller has stopped waiting for the answer.
      throw late.signal.reason
    }
    expect(await run.apply(drain(), {late: late.signal})).toMatchObject({state: 'paused', done: 0, error: null})
    run.executor.execute = execute
    expect(await run.apply(drain())).toMatchObject({state: 'applied', done: 2})
    expect(run.seen.map(({at, state}) => `${at} ${state}`)).toEqual(['0 begun', '0 found done', '1 begun', '1 done'])
  })

  test('reports a requested step as possibly done, even if the metadata cannot be read', async () => {
    const run = prepare()
    const late = new AbortController()
    run.executor.execute = async () => {
      late.abort()
      throw late.signal.reason
    }
    const plan = drain()
    await run.apply(plan, {late: late.signal})
    const unreachable = {readAnew: () => Promise.reject(new CodedError('META_UNREACHABLE'))}
    const open = await openSteps(unreachable as never, await new PlanJournal(run.disk, directory).read(plan.id), {})
    expect(open.map(({id}) => id)).toEqual(['plan.begun', 'plan.open'])
  })

  test('waits in the next run for a step that the master is still executing, and does not request it again', async () => {
    const run = prepare()
    const late = new AbortController()
    const {execute} = run.executor
    run.executor.execute = async () => {
      late.abort()
      throw late.signal.reason
    }
    await run.apply(drain(), {late: late.signal})
    run.executor.execute = execute
    const whenEnded = async () => 'done' as const
    expect(await run.apply(drain(), {whenEnded})).toMatchObject({state: 'applied', done: 2})
    expect(run.executor.taken).toEqual(['moveReplica 2'])
    expect(run.seen.map(({at, state}) => `${at} ${state}`)).toEqual([
      ...['0 begun', '0 awaited', '0 found done'],
      ...['1 begun', '1 done'],
    ])
  })

  test('has another state than a cancelled run', async () => {
    const run = prepare()
    const late = new AbortController()
    run.executor.after = () => {
      late.abort()
      run.cancel.abort()
    }
    expect((await run.apply(drain(), {late: late.signal})).state).toBe('cancelled')
  })
})

describe('findings that get worse between two steps', () => {
  /** After the first step, the servers are missing in the next `looks` snapshots. */
  const breaking = (looks: number) => {
    const run = prepare(fixture((cluster) => cluster.addSpace(2, 'other', [3])))
    const healthy = () => run.executor.snapshot
    let left = 0
    run.executor.after = () => {
      left = looks
    }
    const look = async () => (left-- > 0 ? withoutServers(healthy()) : healthy())
    const journal = new PlanJournal(run.disk, directory)
    const {executor} = run
    const parts = {journal, executor, look, clock, signal: run.cancel.signal}
    const plan = planDrain(healthy(), nodeId(1))
    return {plan, taken: executor.taken, apply: (stopsOnError: boolean) => runPlan(plan, {...parts, stopsOnError})}
  }

  test('pause the run and are named in the error if the run stops on errors', async () => {
    const {plan, apply, taken} = breaking(1_000)
    const result = await apply(true)
    expect(result).toMatchObject({state: 'paused', done: 1, error: {errorName: 'GUARD_FAILED'}})
    expect(result.error?.detail).toMatch(/^a new critical problem appeared: VC101 partition \d/)
    expect(taken).toHaveLength(1)
    expect(plan.steps.length).toBeGreaterThan(1)
  })

  test('do not pause the run if they disappear within a few snapshots', async () => {
    const {plan, apply} = breaking(3)
    expect(await apply(true)).toMatchObject({state: 'applied', done: plan.steps.length})
  })

  test('do not pause the run if it does not stop on errors', async () => {
    const {plan, apply} = breaking(1_000)
    expect(await apply(false)).toMatchObject({state: 'applied', done: plan.steps.length})
  })
})

test('a plan without the expected result reports what is missing', async () => {
  const run = prepare()
  const plan = drain()
  const result = await run.apply({
    ...plan,
    verify: [{expect: 'replicas', partition: partitionId(1), replicas: [1, 2].map(nodeId)}],
  })
  expect(result.unmet.map((message) => messageText(message))).toEqual([
    'partition 1 has replicas on nodes 2, 3, 4 instead of 1, 2',
  ])
})

test('a drain reports replicas that were placed on the node after it was planned', async () => {
  const plan = planDrain(
    fixture((cluster) => cluster.editSpace({partitions: []})),
    nodeId(1),
    {cordonedAtMs: 0},
  )
  const {unmet} = await prepare().apply({...plan, preconditions: []})
  expect(unmet.map((message) => messageText(message))).toEqual([
    'node 1 still has replicas, of partitions 1, 2: run vearchctl node drain 1',
  ])
})

test('the inverse steps of a plan undo it', async () => {
  const run = prepare()
  await run.apply(drain())
  const steps = drain().inverse.filter((step) => step !== null)
  const undo = planOf({...drain(), preconditions: [], steps: steps.toReversed(), verify: []}, nowMs)
  expect(undo.steps).toEqual([
    {do: 'moveReplica', partition: 2, from: 4, to: 1},
    {do: 'moveReplica', partition: 1, from: 4, to: 1},
  ])
  expect(await run.apply(undo)).toMatchObject({state: 'applied'})
  expect(
    run.executor.snapshot.metadata.spaces
      .get(spaceId(1))
      ?.value.partitions.map(({replicas = []}) => [...replicas].sort()),
  ).toEqual([
    [1, 2, 3],
    [1, 2, 3],
  ])
})

test('a step that cannot be undone has no inverse', () => {
  const failed = fixture((cluster) => cluster.fail(3))
  const {steps, inverse} = planRecover(failed, nodeId(3))
  expect(inverse[steps.findIndex((step) => step.do === 'forgetNode')]).toBeNull()
})

test('a record is written only at the revision that was read for the plan', async () => {
  const snapshot = fixture((cluster) => cluster.editPartition(1, {leader_name: 3}))
  const plan = planRepair(snapshot, 'VC102', null)
  const run = prepare(snapshot)
  const revisions: (number | null)[] = []
  const write = run.executor.execute
  run.executor.execute = async (step, revision?: number | null) => {
    revisions.push(revision ?? null)
    await write(step)
  }
  expect(await run.apply(plan)).toMatchObject({state: 'applied', unmet: []})
  expect(revisions).toEqual([snapshot.metadata.partitions.get(partitionId(1))?.modRevision])
})

const crashes: readonly Fault['kind'][] = ['crash before', 'crash after', 'crash torn']

test.each(crashes)(
  'after a power failure at any disk call (%s), a resumed plan executes every step exactly once',
  async (kind) => {
    const seed = testSeed()
    const calls = await callsOf(drain())
    for (let at = 1; at <= calls; at++) {
      const about = `SEED=${seed} ${kind} at ${at}`
      const disk = new SimDisk(new SeededRandom(seed + at), {at, kind})
      const first = prepare(fixture(), disk)
      await Promise.race([first.apply(drain()), disk.crashed])
      const second = prepare(first.executor.snapshot, disk.afterCrash())
      expect(await second.apply(drain()), about).toMatchObject({state: 'applied', unmet: []})
      expect([...first.executor.taken, ...second.executor.taken], about).toEqual(['moveReplica 1', 'moveReplica 2'])
    }
  },
)

async function callsOf(plan: Plan): Promise<number> {
  const run = prepare()
  await run.apply(plan)
  return run.disk.calls
}

test('a stale record that a crash has left behind the last line is ignored after that line is overwritten', async () => {
  const {disk} = prepare()
  const journal = new PlanJournal(disk, directory)
  const plan = drain()
  await journal.keep(plan)
  const begun = {at: new Date(nowMs).toISOString(), event: 'begun', step: 0} as const
  const garbage = 'x'.repeat(JSON.stringify(begun).length)
  const stale = JSON.stringify({...begun, event: 'done', step: 0})
  const path = `${directory}/${plan.id}.jsonl`
  const file = await disk.open(path)
  await file.write(new TextEncoder().encode(`${garbage}\n${stale}\n`), await file.size())
  await file.close()
  await journal.record(plan.id, begun)
  expect((await journal.read(plan.id)).events).toMatchObject([begun])
})

test('the list of plans ignores other files in the directory', async () => {
  const run = prepare()
  const journal = new PlanJournal(run.disk, directory)
  await journal.keep(drain())
  await journal.keep({...drain(), id: 'p0123', madeAt: '2020-01-01T00:00:00.000Z'})
  const file = await run.disk.open(`${directory}/notes.txt`, {create: true})
  await file.close()
  expect((await journal.list()).map(({plan, state}) => [plan.id, state])).toEqual([
    ['p0123', 'new'],
    [drain().id, 'new'],
  ])
  await expect(journal.read('p9')).rejects.toMatchObject({errorName: 'NOT_FOUND'})
  expect(await journal.find('../../etc/passwd')).toBeNull()
})

function withoutServers(snapshot: ClusterSnapshot): ClusterSnapshot {
  return clusterSnapshot({...snapshot, metadata: {...snapshot.metadata, servers: new Map()}, nodes: new Map()})
}
