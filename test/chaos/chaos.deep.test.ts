/** A chaos run as one of the tests, for as long as the deep layer has time for it. */
import {testSeed} from '../harness/random.js'
import {describe, it} from '../harness/with-etcd.js'
import {keepsItsPromises} from './program.js'

const seed = testSeed()
const minutes = Number(process.env.CHAOS_MINUTES ?? 2)
/** The time for the start, the last round and the final checks, in addition to the rounds. */
const additionalMs = 300_000

describe(`a cluster of real processes under random faults (SEED=${seed})`, () => {
  it('keeps its promises', () => keepsItsPromises(seed, minutes), minutes * 60_000 + additionalMs)
})
