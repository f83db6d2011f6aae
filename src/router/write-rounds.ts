/** A delete or an update by filter that goes to the end: each partition is called until it is done, or the time of the request is nearly up. */
import type {PartitionId} from '../entity/ids.js'
import type {RequestContext} from '../entity/request.js'
import {isSameSpace, type Space} from '../entity/space.js'
import {changedDuringWrite, isReplaced} from './layout-changes.js'
import {type ItemOutcome, outcomesOf, type PartialFailure, partialAnswers} from './outcome.js'
import {Refusal, refusing} from './refusal.js'
import type {RouterParts} from './router-parts.js'
import type {SpaceNames, Unfinished} from './space-lookup.js'

export interface WholeWrite extends PartialFailure, Partial<Unfinished> {
  /** The documents that were changed. */
  readonly total: number
}

type Round = () => Promise<{readonly count: number; readonly more: boolean}>

/** The share of the request's time that is left for the last round. */
const lastShare = 0.2

export class WriteRounds {
  /** What the attempts of a delete by ids have deleted. */
  readonly deleted = new Set<string>()
  #total = 0
  #hasUnknown = false
  readonly #lastMs: number

  constructor(private readonly context: RequestContext) {
    this.#lastMs = context.remainingMs() * lastShare
  }

  /** Retries while partitions are replaced. After a possible write, it fails if the name now stands for another space. */
  follow<T>({spaces, layouts}: RouterParts, names: SpaceNames, attempt: (space: Space) => Promise<T>): Promise<T> {
    const mayHaveWritten = () => this.#total > 0 || this.deleted.size > 0 || this.#hasUnknown
    let last: Space
    const inSpace = async () => {
      const space = await refusing('failed', () => spaces.find(names, this.context))
      if (mayHaveWritten() && !isSameSpace(space, last)) throw new Refusal('failed', changedDuringWrite(names))
      last = space
      return attempt(space)
    }
    return layouts.follow(this.context, inSpace, mayHaveWritten)
  }

  /** Ends an attempt that has met a replaced partition, and remembers whether the outcome in another one is unknown. */
  throwIfReplaced(outcomes: readonly ItemOutcome<unknown>[]): void {
    this.#hasUnknown ||= outcomes.some((outcome) => 'error' in outcome && outcome.error.outcome === 'unknown')
    for (const outcome of outcomes) if ('error' in outcome && isReplaced(outcome.error)) throw outcome.error
  }

  /** It may be called again after partitions were replaced, and then counts on. `rest` is added if the time was not enough. */
  async run(partitions: readonly PartitionId[], rest: Unfinished, roundOf: (partition: PartitionId) => Round) {
    const outcomes = await outcomesOf(partitions, async (partition) => {
      for (const round = roundOf(partition); ;) {
        const {count, more} = await round()
        this.#total += count
        if (!more || this.context.remainingMs() < this.#lastMs) return more
      }
    })
    this.throwIfReplaced(outcomes)
    // What was changed is reported, even if every partition has failed since.
    const done = partitions.slice(0, this.#total > 0 ? 1 : 0).map((partition) => ({partition, answer: false}))
    const {answers, failure} = refusing('unprocessable', () =>
      partialAnswers([...outcomes, ...done], 'writes', this.context.notes),
    )
    return {total: this.#total, ...(answers.includes(true) ? rest : {}), ...failure}
  }
}
