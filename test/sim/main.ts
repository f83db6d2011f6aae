/**
 * `npm run sim -- --minutes 10 | --seeds 1..200 [--minutes 10] | --seed 17 | --plan FILE [--seed 17] | --floor`
 *
 * Executes runs on all cores and prints their totals. If a run fails, the program prints the command that repeats it,
 * and the exit code is 1. The plans of the first few failures are also shrunk, and stored as files for `--plan`. Every
 * twentieth seed runs twice, in two processes, and both runs must be identical.
 */
import {mkdir, readFile, writeFile} from 'node:fs/promises'
import {availableParallelism, tmpdir} from 'node:os'
import {join} from 'node:path'
import {parseArgs} from 'node:util'
import {reportFigures} from '../harness/figures.js'
import {type Plan, planFrom} from './plan.js'
import {regressionPlanFrom, regressionPlanText, runRequestOf} from './regression-plans.js'
import {failureText, figures, isFailure, layerFigures, noTotals} from './report.js'
import {withRoutine} from './routines/routines.js'
import type {RunResult} from './run.js'
import {planOf, type RunConfig, runConfigOf} from './run-config.js'
import {shrinkFailure} from './shrink-failure.js'
import {speedBenchmarkConfig} from './speed-benchmark.js'
import {WorkerPool} from './worker-pool.js'

const repeatEvery = 20

const {values} = parseArgs({
  options: {
    minutes: {type: 'string'},
    seeds: {type: 'string'},
    seed: {type: 'string'},
    /** A feature that the runs use beside their clients (`routines/`). */
    routine: {type: 'string'},
    plan: {type: 'string'},
    /** The duration of the fault phase, in virtual seconds. */
    seconds: {type: 'string', default: '90'},
    workers: {type: 'string', default: String(availableParallelism())},
    floor: {type: 'boolean', default: false},
    /** How many of the failures are shrunk. */
    shrink: {type: 'string', default: '3'},
    /** Prints how often each event was logged. An event that is missing belongs to code that no run has reached. */
    marks: {type: 'boolean', default: false},
  },
})

interface Task {
  readonly runConfig: RunConfig
  readonly plan: Plan
  readonly replay: string
  readonly isRepeated: boolean
}

/** The time between two progress reports on stderr. */
const progressMs = 60_000

const shrunkDirectory = join(tmpdir(), 'vearchctl-sim')
let shrinksLeft = Number(values.shrink)

const totals = noTotals()
const eventCounts = new Map<string, number>()
const progress = setInterval(() => process.stderr.write(`${figures(totals)} so far\n`), progressMs)
const pool = new WorkerPool()
const tasks = tasksOf()
await Promise.all(Array.from({length: Number(values.workers)}, work))
pool.stop()
clearInterval(progress)
if (values.marks) for (const [event, count] of [...eventCounts].sort()) process.stdout.write(`${event} ${count}\n`)
process.stdout.write(`${figures(totals)}\n`)
if (process.env.FIGURES !== undefined) reportFigures('sim', layerFigures(totals))
process.exitCode = totals.failures === 0 ? 0 : 1

async function work(): Promise<void> {
  for await (const task of tasks) await runTask(task)
}

async function runTask(task: Task): Promise<void> {
  const {runConfig, plan, replay, isRepeated} = task
  try {
    const {result, cpuMs} = await pool.run({runConfig, plan})
    totals.seeds += 1
    totals.virtualMs += result.virtualMs
    totals.cpuMs += cpuMs
    totals.faults += result.faults
    totals.ops += result.ops
    for (const [event, count] of Object.entries(result.eventCounts))
      eventCounts.set(event, (eventCounts.get(event) ?? 0) + count)
    if (isFailure(result)) {
      fail(failureText(result, plan, replay))
      if (shrinksLeft-- > 0) await storeShrunk(task, result)
    }
    if (!isRepeated) return
    const again = await pool.run({runConfig, plan})
    if (again.result.hash === result.hash) return
    const hashes = `${result.hash} and ${again.result.hash}`
    fail(`seed ${runConfig.seed} gave two different runs, with the hashes ${hashes}\nreplay: ${replay}\n`)
  } catch (thrown) {
    fail(`${(thrown as Error).message}\nreplay: ${replay}\n`)
  }
}

async function storeShrunk(task: Task, result: RunResult): Promise<void> {
  const {regressionPlan, runs, isCutShort} = await shrinkFailure(pool, task, result)
  const path = join(shrunkDirectory, `${regressionPlan.name}.json`)
  const text = regressionPlanText(regressionPlan)
  await mkdir(shrunkDirectory, {recursive: true})
  await writeFile(path, text)
  const bound = isCutShort ? ', the limit' : ''
  const faults = `from ${task.plan.length} to ${regressionPlan.plan.length} faults`
  const head = `seed ${regressionPlan.seed}: shrunk ${faults} in ${runs} runs${bound}:`
  process.stdout.write(`${head}\n${text}replay: npm run sim -- --plan ${path}\n`)
}

function fail(text: string): void {
  totals.failures += 1
  process.stdout.write(text)
}

async function* tasksOf(): AsyncGenerator<Task> {
  if (values.floor) {
    yield {runConfig: speedBenchmarkConfig(lengthMs()), plan: [], replay: 'npm run sim -- --floor', isRepeated: false}
    return
  }
  if (values.plan !== undefined) {
    yield await taskFromFile(values.plan)
    return
  }
  const [first = 1, last = Number.POSITIVE_INFINITY] = range()
  const endsAtMs = performance.now() + Number(values.minutes ?? Number.POSITIVE_INFINITY) * 60_000
  for (let seed = first; seed <= last && performance.now() < endsAtMs; seed += 1) yield taskOf(seed)
}

/** Reads a regression plan, or a plain list of faults, which needs a seed. */
async function taskFromFile(path: string): Promise<Task> {
  const text = await readFile(path, 'utf8')
  const replay = `npm run sim -- --plan ${path}`
  if (!text.trimStart().startsWith('['))
    return {...runRequestOf(regressionPlanFrom(path, text)), replay, isRepeated: false}
  const seed = Number(values.seed ?? 1)
  return {
    runConfig: withRoutine(runConfigOf(seed, lengthMs()), values.routine),
    plan: planFrom(text),
    replay: `${replay} --seed ${seed}${routineOption()}`,
    isRepeated: false,
  }
}

function taskOf(seed: number): Task {
  const runConfig = withRoutine(runConfigOf(seed, lengthMs()), values.routine)
  const seconds = values.seconds === '90' ? '' : ` --seconds ${values.seconds}`
  const replay = `npm run sim -- --seed ${seed}${seconds}${routineOption()}`
  return {runConfig, plan: planOf(runConfig), replay, isRepeated: seed % repeatEvery === 0}
}

function range(): readonly number[] {
  if (values.seed !== undefined) return [Number(values.seed), Number(values.seed)]
  if (values.seeds !== undefined) return values.seeds.split('..').map(Number)
  if (values.minutes === undefined)
    throw new Error('one of these options is required: --minutes, --seeds A..B, --seed, --plan')
  // Each soak test starts at a random seed, so that it tests new ones.
  return [Math.floor(Math.random() * 2 ** 31)]
}

function routineOption(): string {
  return values.routine === undefined ? '' : ` --routine ${values.routine}`
}

function lengthMs(): number {
  return Number(values.seconds) * 1_000
}
