/**
 * Tests a claim with many random values, edge cases first. A counterexample is reduced to the smallest one that still
 * fails, and shown with the command that repeats it.
 *
 * PROPERTY_RUNS sets the number of values: few in `npm test`, a thousand in the deep layer, more in the soak layer.
 */
import fc from 'fast-check'
import {expect, test} from 'vitest'
import {reportFigures} from './figures.js'
import {testSeed} from './random.js'

const runs = Number(process.env.PROPERTY_RUNS ?? 500)
/** `seed:path` from the output of a failure, such as `1203:44:0:1`. */
const replay = process.env.PROPERTY_REPLAY

type Arbitraries<Values> = {[At in keyof Values]: fc.Arbitrary<Values[At]>}

interface PropertyOptions {
  /**
   * Divides the number of runs, for a claim that takes that much longer than others. The reason is stated beside it.
   */
  readonly oneIn?: number
}

/** The claim fails if it throws or returns false. */
export function property<Values extends [unknown, ...unknown[]]>(
  name: string,
  arbitraries: Arbitraries<Values>,
  claim: (...values: Values) => unknown,
  {oneIn = 1}: PropertyOptions = {},
): void {
  test(name, async () => {
    const tried = fc.asyncProperty<Values>(...arbitraries, async (...values) => (await claim(...values)) !== false)
    const details = await fc.check(tried, {numRuns: Math.ceil(runs / oneIn), ...replayed(replay)})
    if (details.failed) throw new Error(await failure(details), {cause: details.errorInstance})
    reportFigures('properties', {properties: 1, runs: details.numRuns})
  })
}

function replayed(line: string | undefined): fc.Parameters<unknown> {
  const [, seed, path] = /^(-?\d+):(.*)$/.exec(line ?? '') ?? []
  return seed === undefined || path === undefined ? {seed: testSeed()} : {seed: Number(seed), path}
}

async function failure<Values>(details: fc.RunDetails<Values>): Promise<string> {
  const {testPath = '', currentTestName = ''} = expect.getState()
  const file = testPath.slice(testPath.lastIndexOf('/test/') + 1)
  const where = `${file} -t ${JSON.stringify(currentTestName.replaceAll(' > ', ' '))}`
  const line = `PROPERTY_REPLAY=${details.seed}:${details.counterexamplePath} npx vitest run ${where}`
  return `${line}\n${await fc.asyncDefaultReportMessage(details)}`
}
