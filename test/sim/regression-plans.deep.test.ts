/** Executes every regression plan. Each one repeats a failure that occurred here or in another project. */
import {join} from 'node:path'
import {afterAll, describe, expect, test} from 'vitest'
import {readRegressionPlans, regressionPlanFrom, regressionPlanText, runRequestOf} from './regression-plans.js'
import {planOf, runConfigOf} from './run-config.js'
import {WorkerPool} from './worker-pool.js'

const compiled = join(import.meta.dirname, '..', '..', 'dist', 'test', 'sim', 'worker.js')
const plans = await readRegressionPlans(join(import.meta.dirname, 'plans'))

describe('the regression plans', () => {
  const pool = new WorkerPool(compiled)
  afterAll(() => pool.stop())

  test.each(plans)('$name: $why', async (regressionPlan) => {
    const {result} = await pool.run(runRequestOf(regressionPlan))
    expect(result.findings.map(({promise, rule, detail}) => `${promise} ${rule}\n${detail}`)).toEqual([])
    expect(result.error).toBeNull()
    expect(result.faults).toBe(regressionPlan.plan.length)
  })

  // This is no stored plan, because its wipe must have no effect: it would destroy one of two voters.
  test('the target of a move of an only replica is not wiped', async () => {
    const runConfig = runConfigOf(744_777_214, 90_000)
    const {result} = await pool.run({runConfig, plan: planOf(runConfig)})
    expect([result.findings, result.error]).toEqual([[], null])
  })
})

test.each(plans)('$name can be stored and read', (regressionPlan) => {
  const workload = {...runConfigOf(1).workload, clients: 1}
  for (const one of [regressionPlan, {...regressionPlan, workload}])
    expect(regressionPlanFrom(one.name, regressionPlanText(one))).toEqual(one)
})

test.each(['{}', '[]', '{"why": "x", "seed": 1, "plan": []}'])(
  'a file is rejected if it is not a regression plan: %s',
  (text) => {
    expect(() => regressionPlanFrom('x.json', text)).toThrow('x.json')
  },
)
