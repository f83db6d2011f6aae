/**
 * Regression plans: plans that once failed, or that repeat known failures of other systems. If the code changes, a seed
 * alone may no longer cause the same failure, but a stored plan still does.
 */
import {readdir, readFile} from 'node:fs/promises'
import {join} from 'node:path'
import {isObject} from '../../src/entity/json.js'
import {type Plan, planFrom, planText} from './plan.js'
import {withRoutine} from './routines/routines.js'
import {runConfigOf, type WorkloadShape} from './run-config.js'
import type {RunRequest} from './worker.js'

export interface RegressionPlan {
  readonly name: string
  /** What went wrong, and where. */
  readonly why: string
  /** Determines the cluster and the clients. */
  readonly seed: number
  readonly lengthMs: number
  readonly plan: Plan
  readonly routine?: string | undefined
  /** Replaces the workload of the seed, if a lighter one is sufficient. */
  readonly workload?: WorkloadShape
}

/** The run that belongs to the plan. */
export function runRequestOf({seed, lengthMs, plan, routine, workload}: RegressionPlan): RunRequest {
  const runConfig = withRoutine(runConfigOf(seed, lengthMs), routine)
  return {runConfig: workload === undefined ? runConfig : {...runConfig, workload}, plan}
}

/** Formats a plan as the content of its file. */
export function regressionPlanText({why, seed, lengthMs, plan, routine, workload}: RegressionPlan): string {
  const head = {
    why,
    seed,
    seconds: lengthMs / 1_000,
    ...(routine && {routine}),
    ...(workload === undefined ? {} : {workload}),
  }
  const lines = Object.entries(head).map(([name, value]) => `  ${JSON.stringify(name)}: ${JSON.stringify(value)},\n`)
  return `{\n${lines.join('')}  "plan": ${planText(plan).trimEnd().replaceAll('\n', '\n  ')}\n}\n`
}

/** Sorted by name. Throws if a file is not a regression plan. */
export async function readRegressionPlans(directory: string): Promise<readonly RegressionPlan[]> {
  const names = (await readdir(directory)).filter((name) => name.endsWith('.json')).sort()
  return Promise.all(names.map(async (name) => regressionPlanFrom(name, await readFile(join(directory, name), 'utf8'))))
}

export function regressionPlanFrom(name: string, text: string): RegressionPlan {
  const read: unknown = JSON.parse(text)
  const {why, seed, seconds, plan, routine, workload} = isObject(read) ? read : {}
  if (typeof why !== 'string' || typeof seed !== 'number' || typeof seconds !== 'number') {
    throw new Error(`${name} must have the fields why, seed and seconds`)
  }
  return {
    name,
    why,
    seed,
    lengthMs: seconds * 1_000,
    plan: planFrom(JSON.stringify(plan)),
    ...(typeof routine === 'string' && {routine}),
    ...(workload === undefined ? {} : {workload: workload as WorkloadShape}),
  }
}
