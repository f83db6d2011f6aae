/** The order of a search's hits, and the bounds on their scores. */
import type {MetricType} from '../entity/field.js'
import type {Hit, VectorSearch} from './engine.js'
import {compareScores} from './metric.js'

export class Ranking {
  readonly #min: number
  readonly #max: number

  constructor(
    private readonly metric: MetricType,
    {minScore = -Infinity, maxScore = Infinity}: Pick<VectorSearch, 'minScore' | 'maxScore'>,
  ) {
    this.#min = minScore
    this.#max = maxScore
  }

  /** Compares two hits for sorting best first, with ties in docid order. */
  compare(a: Hit, b: Hit): number {
    return compareScores(this.metric, a.score, b.score) || a.document.docid - b.document.docid
  }

  isBetter(score: number, than: number): boolean {
    return compareScores(this.metric, score, than) < 0
  }

  admits(score: number): boolean {
    return score >= this.#min && score <= this.#max
  }

  /** Whether this score and every worse one are out of bounds. */
  isTooBad(score: number): boolean {
    return this.metric === 'InnerProduct' ? score < this.#min : score > this.#max
  }
}
