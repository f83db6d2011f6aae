import {describe, expect, it} from 'vitest'
import {copyShared} from '../../../src/engine/files/copy-shared.js'

describe('copyShared', () => {
  const bytes = Uint8Array.from({length: 10_000}, (_, at) => (at % 251) + 1)

  it.each([0, 1, 511, 512, 8_191, 8_192, 9_000])('copies %i bytes as `set` does, at every alignment', (length) => {
    for (let shift = 0; shift < 8; shift++) {
      const source = bytes.subarray(shift, shift + length)
      const [memory, expected] = [new Uint8Array(new SharedArrayBuffer(10_000)), new Uint8Array(10_000)]
      copyShared(source, memory.subarray(16), 4)
      expected.set(source, 20)
      expect(Buffer.compare(memory, expected)).toBe(0)
    }
  })

  it('refuses to write behind a target that is a part of its memory', () => {
    const memory = new Uint8Array(new SharedArrayBuffer(20_000))
    expect(() => copyShared(bytes, memory.subarray(0, 10_000), 1)).toThrow(RangeError)
    expect(memory.every((byte) => byte === 0)).toBe(true)
  })
})
