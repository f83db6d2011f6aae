/** Runs the chaos test for CHAOS_MINUTES, or two hours by default. */

import {keepsItsPromises} from '../chaos/program.js'
import {testSeed} from '../harness/random.js'
import {describe, it} from '../harness/with-etcd.js'

const seed = testSeed()
const minutes = Number(process.env.CHAOS_MINUTES ?? 120)

describe(`a cluster of real processes under random faults for a long time (SEED=${seed})`, () => {
  it('keeps its promises', () => keepsItsPromises(seed, minutes, 'minutes'), (2 * minutes + 15) * 60_000)
})
