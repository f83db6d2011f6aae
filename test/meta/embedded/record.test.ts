import * as fc from 'fast-check'
import {describe, expect} from 'vitest'
import {contains, keysWithPrefix} from '../../../src/meta/embedded/key-range.js'
import {
  changeKey,
  decodeChange,
  decodeKeyRecord,
  encodeChange,
  encodeKeyRecord,
  type KeyRecord,
} from '../../../src/meta/embedded/record.js'
import {property} from '../../harness/property.js'

const revision = fc.nat(2 ** 31 - 1).map((value) => value * 2 ** 16 + (value % 7))
const bytes = fc.uint8Array({maxLength: 20}).map((each) => Buffer.from(each))
const record = (key: Buffer): fc.Arbitrary<KeyRecord> =>
  fc.record({
    key: fc.constant(key),
    value: bytes,
    createRevision: revision,
    modRevision: revision,
    version: revision,
    lease: fc.bigInt({min: -(2n ** 63n), max: 2n ** 63n - 1n}),
  })

describe('the encoded form on disk', () => {
  property('of a record is decoded to the same record', [bytes.chain(record)], (kept) => {
    expect(decodeKeyRecord(kept.key, encodeKeyRecord(kept))).toEqual(kept)
  })

  const change = bytes.chain((key) =>
    fc.record({revision, key: fc.constant(key), current: fc.option(record(key)), previous: fc.option(record(key))}),
  )

  property('of a change is decoded to the same change, with the value before it', [change], (made) => {
    expect(decodeChange(made.revision, encodeChange(made))).toEqual(made)
  })

  property(
    'of changes sorts in the order in which they were made',
    [revision, revision, fc.nat(300), fc.nat(300)],
    (a, b, first, second) => {
      const order = Math.sign(changeKey(a, first).compare(changeKey(b, second)))
      expect(order).toBe(Math.sign(a - b) || Math.sign(first - second))
    },
  )
})

describe('the range of a prefix', () => {
  const text = fc.string({unit: fc.constantFrom('a', 'b', '/', '\u007f', 'ÿ', '数', '\u{1f600}'), maxLength: 2})

  property('has exactly the keys that begin with it', [text, text, fc.boolean()], (prefix, other, isWithin) => {
    const key = isWithin ? prefix + other : other
    fc.pre(key !== '')
    expect(contains(keysWithPrefix(prefix), Buffer.from(key))).toBe(key.startsWith(prefix))
  })
})
