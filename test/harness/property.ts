/**
 * Tests a claim with many random values, edge cases first. A counterexample is reduced to the smallest one that still
 * fails, and shown with the command that repeats it.
 *
 * PROPERTY_RUNS sets the number of values: few in `npm test`, a thousand in the deep layer, more in the soak layer.
 */
import * as fc from 'fast-check'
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
  const holds = async (values: Values) => (await claim(...values)) !== false
  test(name, () =>
    fc.assert(fc.property(fc.tuple<Values>(...arbitraries), holds), {
      numRuns: Math.ceil(runs / oneIn),
      ...replayed(replay),
      plugins: [() => ({onAllRunsComplete: report})],
    }),
  )
}

function replayed(line: string | undefined): {seed: number; path?: string} {
  const [, seed, path] = /^(-?\d+):(.*)$/.exec(line ?? '') ?? []
  return seed === undefined || path === undefined ? {seed: testSeed()} : {seed: Number(seed), path}
}

async function report<Values>(details: fc.RunDetails<[Values]>): Promise<void> {
  if (!details.failed) return reportFigures('properties', {properties: 1, runs: details.numRuns})
  const {testPath = '', currentTestName = ''} = expect.getState()
  const file = testPath.slice(testPath.lastIndexOf('/test/') + 1)
  const where = `${file} -t ${JSON.stringify(currentTestName)}`
  const line = `PROPERTY_REPLAY=${details.seed}:${details.counterexamplePath} npx vitest run ${where}`
  const message = `${line}\nCounterexample: ${await fc.asyncStringify(details.counterexample?.[0])}`
  throw new Error(message, {cause: details.errorInstance})
}
