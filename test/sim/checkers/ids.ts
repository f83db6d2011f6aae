import type {Observation} from '../observation.js'
import type {Checker, Finding} from './checker.js'

/** P6: an id is given to one caller only, whatever crashes, and the sequences in the metadata never go back by themselves. */
export class IdsChecker implements Checker {
  readonly #allocated = new Map<string, number>()
  readonly #last = new Map<string, number>()
  #rewoundAt = 0

  observe(observation: Observation): Finding[] {
    if (observation.kind === 'meta-rewound') this.#rewoundAt = observation.revision
    if (observation.kind === 'id') return this.#allocatedOnce(observation.sequence, observation.id, observation.atMs)
    if (observation.kind !== 'meta' || !/\/id\/[^/]+$/.test(observation.key) || observation.key.includes('/db/id/'))
      return []
    const before = this.#last.get(observation.key) ?? 0
    const now = observation.value === null ? 0 : Number(observation.value)
    this.#last.set(observation.key, now)
    return now > before || observation.revision === this.#rewoundAt
      ? []
      : [finding('a sequence went back', `${observation.key}: ${before}, then ${observation.value}`)]
  }

  #allocatedOnce(sequence: string, id: number, atMs: number): Finding[] {
    const key = `${sequence} ${id}`
    const before = this.#allocated.get(key)
    this.#allocated.set(key, atMs)
    return before === undefined
      ? []
      : [finding('an id was allocated twice', `${sequence} ${id}: at ${before} ms and at ${atMs} ms`)]
  }
}

function finding(rule: string, detail: string): Finding {
  return {promise: 'P6', rule, detail}
}
