import * as fc from 'fast-check'
import {expect} from 'vitest'
import {Mailbox, type Slot} from '../../../src/engine/runtime/mailbox.js'
import type {SearchTerms} from '../../../src/engine/vectors/query-search.js'
import {searchPacking} from '../../../src/engine/vectors/search-packing.js'
import {planSearch} from '../../../src/engine/vectors/search-plan.js'
import {property} from '../../harness/property.js'

const slot = new Mailbox().slots[1] as Slot
const rows = fc.integer({min: 1, max: 2 ** 31 - 1})
const plain = {noNullPrototype: true}
const part = fc.record(
  {
    vectors: fc.oneof(
      rows.map((rows) => ({rows, isAbsent: true as const})),
      rows.map((rows) => ({rows, memory: new Uint8Array(4)})),
    ),
    index: fc.constant(null),
    accepted: fc.option(fc.record({bitmap: fc.uint32Array(), count: fc.nat()}, plain)),
  },
  plain,
)
const [count, bound] = [fc.nat(100_000), fc.double({noNaN: true})]
const terms: fc.Arbitrary<SearchTerms> = fc.record(
  {
    length: count,
    metric: fc.constantFrom('L2', 'InnerProduct', 'Hamming'),
    isNormalised: fc.boolean(),
    parts: fc.array(part),
    topK: count,
    near: bound,
    far: bound,
    effort: fc.option(fc.record({ef: count, nprobe: count, lists: count, rerank: count}, {requiredKeys: [], ...plain})),
  },
  plain,
)

property(
  'a worker reads the search that was put into its mailbox',
  [terms, fc.array(fc.float32Array())],
  (terms, queries) => {
    const kept: object[] = []
    const input = {terms, plans: planSearch(terms), queries}
    searchPacking.putInput(input, slot.rewind(), (value) => kept.push(value) - 1)
    expect(searchPacking.nextInput(slot.rewind(), (key) => kept[key] as never)).toEqual(input)
  },
)

property(
  'and its output is read as it was',
  [fc.array(fc.array(bound)), fc.boolean(), count],
  (hits, isScanned, candidates) => {
    searchPacking.putOutput({hits, isScanned, candidates}, slot.rewind())
    expect(searchPacking.nextOutput(slot.rewind())).toEqual({hits, isScanned, candidates})
  },
)
