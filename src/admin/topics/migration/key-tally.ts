/**
 * Tells, in fixed memory, which keys two sides may not have in common. A key's hash chooses a bucket and is added to its sum by one side and
 * subtracted by the other. A key that only one side has, or that one has more often, leaves a sum of 0 with a probability of 2^-64.
 */
import {hash} from 'node:crypto'

const buckets = 2 ** 19

export class KeyTally {
  readonly #sums = new BigInt64Array(buckets)

  add(key: string, times: 1n | -1n): void {
    const [bucket, value] = hashOf(key)
    this.#sums[bucket] = (this.#sums[bucket] ?? 0n) + times * value
  }

  mayDiffer(key: string): boolean {
    return this.#sums[hashOf(key)[0]] !== 0n
  }

  get isBalanced(): boolean {
    return !new Int32Array(this.#sums.buffer).some(Boolean)
  }
}

function hashOf(key: string): [bucket: number, value: bigint] {
  const digest = hash('sha256', key)
  return [Number.parseInt(digest.slice(0, 7), 16) % buckets, BigInt(`0x${digest.slice(-16)}`)]
}
