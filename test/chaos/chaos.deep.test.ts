/** A chaos run of a fixed number of rounds, so that a slow machine gets the same faults as a fast one. */
import {testSeed} from '../harness/random.js'
import {describe, it} from '../harness/with-etcd.js'
import {keepsItsPromises} from './program.js'

const seed = testSeed()
const rounds = 8

describe(`a cluster of real processes under random faults (SEED=${seed})`, () => {
  it('keeps its promises', () => keepsItsPromises(seed, rounds, 'rounds'), 1_500_000)
})
