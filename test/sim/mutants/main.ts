/**
 * `npm run mutants [-- --only 'expression' --every 3 --seeds 200 --seconds 30]`
 *
 * Checks that the simulator finds planted bugs. For each bug, it executes runs on a copy of the code with this bug
 * until a checker reports a violation. It starts with the regression plan that targets the bug, if there is one, and
 * continues with seeds. A run that also fails without the bug does not count.
 *
 * Prints for each bug which run found it, and after how many runs. The exit code is 1 if the simulator misses a bug
 * that it must find.
 */
import {rm} from 'node:fs/promises'
import {availableParallelism} from 'node:os'
import {join} from 'node:path'
import {parseArgs} from 'node:util'
import {reportFigures} from '../../harness/figures.js'
import {testSeed} from '../../harness/random.js'
import {readRegressionPlans, runRequestOf} from '../regression-plans.js'
import {isFailure} from '../report.js'
import {withRoutine} from '../routines/routines.js'
import type {RunResult} from '../run.js'
import {planOf, runConfigOf} from '../run-config.js'
import type {RunRequest} from '../worker.js'
import {WorkerPool} from '../worker-pool.js'
import {plant} from './apply.js'
import type {Mutant} from './mutant.js'
import {planted} from './planted.js'

const {values} = parseArgs({
  options: {
    only: {type: 'string', default: ''},
    /** Only every n-th bug, and the seed says which is the first. */
    every: {type: 'string', default: '1'},
    seeds: {type: 'string', default: '200'},
    seconds: {type: 'string', default: '30'},
    workers: {type: 'string', default: String(availableParallelism())},
  },
})
const seedsMax = Number(values.seeds)
const lengthMs = Number(values.seconds) * 1_000
const compiled = join(import.meta.dirname, '..', '..', '..')
const copies = join(compiled, 'mutants')

interface MutantResult {
  readonly mutant: Mutant
  /** The number of runs until the bug was found, or null if it was not found. */
  readonly runs: number | null
}

interface NamedRun {
  readonly name: string
  readonly request: RunRequest
}

const regressionPlans = new Map(
  (await readRegressionPlans(join(compiled, '..', 'test', 'sim', 'plans'))).map((plan) => [plan.name, plan]),
)
const unmodified = new WorkerPool()
/** For each run, whether it passes without a planted bug. */
const passes = new Map<string, Promise<boolean>>()
const every = Number(values.every)
const first = testSeed() % every
const chosen = planted.filter(({name}, at) => new RegExp(values.only).test(name) && at % every === first)
const outOfReach = chosen.filter(({foundBy}) => foundBy !== undefined)
const queue = chosen.filter(({foundBy}) => foundBy === undefined)
const results: MutantResult[] = []
const total = queue.length
for (const {name, foundBy} of outOfReach) print(`${name}: the simulator cannot find it, ${foundBy} does`)
await Promise.all(Array.from({length: Number(values.workers)}, work))
unmodified.stop()
const counts = results.flatMap(({runs}) => runs ?? []).sort((a, b) => a - b)
const median = counts[Math.floor((counts.length - 1) / 2)] ?? 0
print(`mutants: ${counts.length} of ${total} found, median ${median} runs, most ${counts.at(-1) ?? 0}`)
if (process.env.FIGURES !== undefined) reportFigures('mutants', {found: counts.length, planted: total})
process.exitCode = counts.length === total ? 0 : 1

async function work(): Promise<void> {
  for (let mutant = queue.shift(); mutant !== undefined; mutant = queue.shift()) {
    const copy = join(copies, mutant.name.replace(/\W+/g, '-'))
    await plant(compiled, copy, mutant)
    const pool = new WorkerPool(join(copy, 'test', 'sim', 'worker.js'))
    results.push({mutant, runs: await search(mutant, pool)})
    pool.stop()
    await rm(copy, {recursive: true, force: true})
  }
}

async function search(mutant: Mutant, pool: WorkerPool): Promise<number | null> {
  const {name, promiseBroken} = mutant
  let runs = 0
  for (const {name: run, request} of runsFor(mutant)) {
    runs += 1
    const {result} = await pool.run(request)
    if (!isFailure(result)) continue
    passes.set(run, passes.get(run) ?? unmodified.run(request).then((reply) => !isFailure(reply.result)))
    if (!(await passes.get(run))) continue
    print(`${name}: breaks ${promiseBroken}, found by ${run}, run ${runs}: ${reason(result)}`)
    return runs
  }
  print(`${name}: breaks ${promiseBroken}, NOT FOUND in ${runs} runs`)
  return null
}

function* runsFor({name, plan: planName, routine}: Mutant): Generator<NamedRun> {
  if (planName !== undefined) {
    const targeted = regressionPlans.get(planName)
    if (targeted === undefined) throw new Error(`${name}: the regression plan ${planName} does not exist`)
    yield {name: planName, request: runRequestOf(targeted)}
  }
  for (let seed = 1; seed <= seedsMax; seed += 1) {
    const runConfig = withRoutine(runConfigOf(seed, lengthMs), routine)
    yield {name: `seed ${seed}${routine ? ` with ${routine}` : ''}`, request: {runConfig, plan: planOf(runConfig)}}
  }
}

function reason({findings: [first], error}: RunResult): string {
  return first === undefined ? (error?.split('\n')[0] ?? '') : `${first.promise} ${first.rule}`
}

function print(line: string): void {
  process.stdout.write(`${line}\n`)
}
