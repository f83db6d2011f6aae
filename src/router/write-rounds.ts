/** A delete or an update by filter that goes to the end: each partition is called until it is done, or the time of the request is nearly up. */
import type {PartitionId} from '../entity/ids.js'
import type {RequestContext} from '../entity/request.js'
import {isReplaced} from './layout-changes.js'
import {outcomesOf, type PartialFailure, partialAnswers} from './outcome.js'
import {refusing} from './refusal.js'

export interface WholeWrite extends PartialFailure {
  /** The documents that were changed. */
  readonly total: number
  /** Present if the time was not enough. */
  readonly more?: true
}

type Round = () => Promise<{readonly count: number; readonly more: boolean}>

/** The share of the request's time that is left for the last round. */
const lastShare = 0.2

export class WriteRounds {
  #total = 0
  readonly #lastMs: number

  constructor(private readonly context: RequestContext) {
    this.#lastMs = context.remainingMs() * lastShare
  }

  /** It may be called again after partitions were replaced, and then counts on. */
  async run(partitions: readonly PartitionId[], roundOf: (partition: PartitionId) => Round): Promise<WholeWrite> {
    const outcomes = await outcomesOf(partitions, async (partition) => {
      for (const round = roundOf(partition); ; ) {
        const {count, more} = await round()
        this.#total += count
        if (!more || this.context.remainingMs() < this.#lastMs) return more
      }
    })
    for (const outcome of outcomes) if ('error' in outcome && isReplaced(outcome.error)) throw outcome.error
    // What was changed is reported, even if every partition has failed since.
    const done = partitions.slice(0, this.#total > 0 ? 1 : 0).map((partition) => ({partition, answer: false}))
    const {answers, failure} = refusing('unprocessable', () =>
      partialAnswers([...outcomes, ...done], 'writes', this.context.notes),
    )
    return {total: this.#total, ...(answers.includes(true) ? {more: true} : {}), ...failure}
  }
}
