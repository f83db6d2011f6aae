import {assert} from '../../errors/assert.js'

interface Range {
  from: number
  to: number
}

/**
 * The free addresses of one arena. It takes the lowest range that fits, so that pages which are resident already are used
 * before new ones. The ranges are in ascending order, and no two of them touch.
 */
export class FreeRanges {
  readonly #ranges: Range[]

  constructor(
    private readonly from: number,
    private readonly bytes: number,
  ) {
    this.#ranges = [{from, to: from + bytes}]
  }

  get isAllFree(): boolean {
    return this.#ranges[0]?.from === this.from && this.#ranges[0].to === this.from + this.bytes
  }

  /** Returns the address, or null if no range is long enough. */
  take(bytes: number): number | null {
    const at = this.#ranges.findIndex(({from, to}) => to - from >= bytes)
    const range = this.#ranges[at]
    if (range === undefined) return null
    range.from += bytes
    if (range.from === range.to) this.#ranges.splice(at, 1)
    return range.from - bytes
  }

  giveBack(address: number, bytes: number): void {
    const freed = {from: address, to: address + bytes}
    const at = this.#ranges.findLastIndex(({from}) => from <= address) + 1
    const [before, after] = [this.#ranges[at - 1], this.#ranges[at]]
    assert((before?.to ?? 0) <= freed.from && freed.to <= (after?.from ?? Infinity), 'a region is released once')
    if (after?.from === freed.to) {
      freed.to = after.to
      this.#ranges.splice(at, 1)
    }
    if (before?.to === freed.from) before.to = freed.to
    else this.#ranges.splice(at, 0, freed)
  }
}
