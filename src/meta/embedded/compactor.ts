/**
 * Compacts the history periodically, as the etcd of a Vearch master does. It removes what is older than the retention,
 * and what exceeds the maximum number of revisions.
 */
import type {Clock, Timer} from '../../env/clock.js'

const samplesPerRetention = 10

export interface Retention {
  readonly retentionMs: number
  readonly revisionsMax: number
}

export class Compactor {
  #samples: {readonly atMs: number; readonly revision: number}[] = []
  #timer: Timer | null = null

  constructor(
    readonly clock: Clock,
    readonly retention: Retention,
    readonly revision: () => number,
    readonly compact: (revision: number) => void,
  ) {}

  start(): void {
    this.#sample()
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = null
  }

  #sample(): void {
    const {retentionMs, revisionsMax} = this.retention
    const atMs = this.clock.nowMs()
    const revision = this.revision()
    this.#samples.push({atMs, revision})
    const old = this.#samples.filter((sample) => sample.atMs <= atMs - retentionMs)
    this.#samples = this.#samples.slice(old.length)
    const target = Math.max(old[old.length - 1]?.revision ?? 0, revision - revisionsMax)
    if (target > 0) this.compact(target)
    this.#timer = this.clock.after(retentionMs / samplesPerRetention, () => this.#sample())
  }
}
