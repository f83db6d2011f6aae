/**
 * Shrinks the plan of a failed run, and returns it as a regression plan. A smaller plan only counts if it fails in the
 * same way. The number of runs and the time are limited, so that the result comes soon.
 */

import type {RegressionPlan} from './regression-plans.js'
import {isFailure} from './report.js'
import type {RunResult} from './run.js'
import {type FailingRun, shrink} from './shrink.js'
import type {RunRequest} from './worker.js'
import type {WorkerPool} from './worker-pool.js'

const runsMax = 150
const timeMsMax = 120_000

export interface ShrunkFailure {
  readonly regressionPlan: RegressionPlan
  readonly runs: number
  /** Whether a limit ended the search, so that a smaller plan may exist. */
  readonly isCutShort: boolean
}

export async function shrinkFailure(
  pool: Pick<WorkerPool, 'run'>,
  {runConfig, plan}: RunRequest,
  result: RunResult,
  nowMs: () => number = () => performance.now(),
): Promise<ShrunkFailure> {
  const why = failureKind(result)
  const endsAtMs = nowMs() + timeMsMax
  const runRequestOf = ({plan, workload, lengthMs}: FailingRun): RunRequest => ({
    runConfig: {...runConfig, workload, lengthMs},
    plan,
  })
  const fails = async (candidate: FailingRun) => {
    if (nowMs() >= endsAtMs) return false
    const {result} = await pool.run(runRequestOf(candidate))
    return isFailure(result) && failureKind(result) === why
  }
  const start = {plan, workload: runConfig.workload, lengthMs: runConfig.lengthMs}
  const {runs, isCutShort, ...smallest} = await shrink(start, fails, {runsMax})
  const {seed, routine} = runConfig
  const regressionPlan = {name: `seed-${seed}`, why, seed, routine, ...smallest}
  return {regressionPlan, runs, isCutShort: isCutShort || nowMs() >= endsAtMs}
}

/** Describes a failure without what differs from run to run. */
function failureKind({findings: [first], error}: RunResult): string {
  if (first !== undefined) return `${first.promise} broken: ${first.rule}`
  return (error?.split('\n')[0] ?? '').replace(/\d+/g, 'N')
}
