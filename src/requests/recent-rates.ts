/**
 * Counts the requests of the last minute and their durations, in a fixed amount of memory.
 *
 * The minute is a ring of short slots. Each has a histogram whose bounds grow by a constant factor, so a percentile is
 * accurate to about 5 %, whether it is 0.1 ms or ten seconds.
 */
import type {RequestRates} from '../entity/request-record.js'
import type {Clock} from '../env/clock.js'

const slotMs = 5_000
/** A minute, of which the last slot is not complete yet. */
const slots = 12
const bucketsPerDoubling = 8
/** 2^-6 ms is 16 µs, and 2^20 ms are 17 minutes. Durations beyond are counted at the end. */
const [lowest, highest] = [-6, 20]
const buckets = (highest - lowest) * bucketsPerDoubling

export class RecentRates {
  readonly #counts = new Uint32Array(slots * buckets)
  readonly #errors = new Uint32Array(slots)
  /** The number of the slot of time that each part of the ring has. */
  readonly #times = new Float64Array(slots).fill(-1)

  constructor(
    private readonly clock: Pick<Clock, 'nowMs'>,
    readonly startedAtMs = clock.nowMs(),
  ) {}

  /** Whether there was no request in the last minute. */
  isIdle(nowMs: number): boolean {
    const oldest = Math.floor(nowMs / slotMs) - slots
    return this.#times.every((time) => time < 0 || time <= oldest)
  }

  add(ms: number, isError: boolean, nowMs: number): void {
    const time = Math.floor(nowMs / slotMs)
    const slot = time % slots
    if (this.#times[slot] !== time) {
      this.#times[slot] = time
      this.#errors[slot] = 0
      this.#counts.fill(0, slot * buckets, (slot + 1) * buckets)
    }
    const at = slot * buckets + bucketOf(ms)
    this.#counts[at] = (this.#counts[at] ?? 0) + 1
    if (isError) this.#errors[slot] = (this.#errors[slot] ?? 0) + 1
  }

  read(): RequestRates {
    const nowMs = this.clock.nowMs()
    const time = Math.floor(nowMs / slotMs)
    const counts = new Float64Array(buckets)
    let [requests, errors] = [0, 0]
    for (let slot = 0; slot < slots; slot++) {
      if ((this.#times[slot] ?? -1) <= time - slots) continue
      errors += this.#errors[slot] ?? 0
      for (let bucket = 0; bucket < buckets; bucket++) {
        const count = this.#counts[slot * buckets + bucket] ?? 0
        counts[bucket] = (counts[bucket] ?? 0) + count
        requests += count
      }
    }
    const coveredMs = Math.min(nowMs - this.startedAtMs, nowMs - (time - slots + 1) * slotMs)
    const seconds = Math.max(1, Math.round(coveredMs / 1_000))
    return {
      seconds,
      requests,
      errors,
      per_second: rounded(requests / seconds),
      p50_ms: percentile(counts, requests, 0.5),
      p99_ms: percentile(counts, requests, 0.99),
    }
  }
}

function bucketOf(ms: number): number {
  if (ms <= 0) return 0
  const bucket = Math.floor((Math.log2(ms) - lowest) * bucketsPerDoubling)
  return Math.min(buckets - 1, Math.max(0, bucket))
}

/** The middle of the bucket that has the request of this rank. */
function percentile(counts: Float64Array, requests: number, share: number): number | null {
  let left = Math.ceil(requests * share)
  if (left === 0) return null
  const bucket = counts.findIndex((count) => {
    left -= count
    return left <= 0
  })
  return rounded(2 ** (lowest + (bucket + 0.5) / bucketsPerDoubling))
}

/** Three significant digits: more would be invented. */
function rounded(value: number): number {
  return Number(value.toPrecision(3))
}
