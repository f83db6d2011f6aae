/**
 * Shrinks a failing run, so that what is left is related to the failure. It removes faults by delta debugging (Zeller's
 * ddmin), then shortens the remaining faults, and then reduces the load of the clients. It does not know what a failure
 * is: `fails` executes a run and decides.
 *
 * Each step keeps the failure. The result fails, and it would pass without any single one of its faults, unless the
 * limit of runs was reached first.
 */
import type {Plan} from './plan.js'
import type {WorkloadShape} from './run-config.js'

export interface FailingRun {
  readonly plan: Plan
  readonly workload: WorkloadShape
  /** The duration of the fault phase. */
  readonly lengthMs: number
}

export interface Shrunk extends FailingRun {
  readonly runs: number
  /** Whether the limit of runs ended the search. */
  readonly isCutShort: boolean
}

/** Faults are not made shorter than this, because they would have no effect. */
const shortestMs = 10

export async function shrink(
  start: FailingRun,
  fails: (candidate: FailingRun) => Promise<boolean>,
  {runsMax = 200}: {readonly runsMax?: number} = {},
): Promise<Shrunk> {
  let smallest = start
  let runs = 0
  /** Takes the first candidate that fails as the new smallest run. Returns false if there is none. */
  const advance = async (candidates: Iterable<FailingRun>): Promise<boolean> => {
    for (const candidate of candidates) {
      if (runs === runsMax) return false
      runs += 1
      if (!(await fails(candidate))) continue
      smallest = candidate
      return true
    }
    return false
  }
  const reduce = async (propose: (from: FailingRun) => Iterable<FailingRun>): Promise<void> => {
    while (runs < runsMax && (await advance(propose(smallest)))) {}
  }

  await reduce(withShorterRun)
  for (let chunks = 2; smallest.plan.length > 0 && runs < runsMax;) {
    const parts = Math.min(chunks, smallest.plan.length)
    if (await advance(withoutChunks(smallest, parts))) chunks = Math.max(2, parts - 1)
    else if (parts === smallest.plan.length) break
    else chunks = parts * 2
  }
  await reduce(withShorterFaults)
  await reduce(withLighterLoad)
  return {...smallest, runs, isCutShort: runs === runsMax}
}

/** What happened after the failure did not cause it. */
function* withShorterRun({lengthMs, ...failing}: FailingRun): Generator<FailingRun> {
  const half = Math.floor(lengthMs / 2)
  if (half < 1_000) return
  yield {...failing, lengthMs: half, plan: failing.plan.filter(({atMs}) => atMs < half)}
}

/** Divides the plan into this many parts, and leaves out each of them once. */
function* withoutChunks(failing: FailingRun, parts: number): Generator<FailingRun> {
  const {plan} = failing
  for (let part = 0; part < parts; part += 1) {
    const [from, to] = [part, part + 1].map((at) => Math.floor((at * plan.length) / parts))
    yield {...failing, plan: [...plan.slice(0, from), ...plan.slice(to)]}
  }
}

function* withShorterFaults(failing: FailingRun): Generator<FailingRun> {
  for (const [place, fault] of failing.plan.entries()) {
    if (fault.forMs === null || fault.forMs < shortestMs * 2) continue
    const shorter = {...fault, forMs: Math.floor(fault.forMs / 2)}
    yield {...failing, plan: failing.plan.with(place, shorter)}
  }
}

function* withLighterLoad(failing: FailingRun): Generator<FailingRun> {
  const {workload} = failing
  const halved = (['clients', 'opsPerSecond', 'keysPerSpace', 'batchMax'] as const).flatMap((name) => {
    return workload[name] > 1 ? [{...workload, [name]: Math.ceil(workload[name] / 2)}] : []
  })
  const quieter = (['search', 'query', 'delete', 'admin'] as const).flatMap((verb) => {
    return workload.mix[verb] > 0 ? [{...workload, mix: {...workload.mix, [verb]: 0}}] : []
  })
  for (const lighter of [...quieter, ...halved]) yield {...failing, workload: lighter}
}
