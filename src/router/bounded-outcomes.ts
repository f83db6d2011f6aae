/** Reads documents from several partitions, which together send no more than an answer may have. */

import type {Document, StoredDocument} from '../entity/document.js'
import type {PartitionId} from '../entity/ids.js'
import {toCodedError} from '../errors/coded-error.js'
import {type AnswerSize, answerTooLarge, isAnswerTooLarge} from '../rpc/answer-size.js'
import {type ItemOutcome, outcomesOf} from './outcome.js'

/**
 * As `outcomesOf`. Each partition may send an equal share of what is left of `size`. Those that have more are asked
 * again, one after the other, for all that is left by then. Throws `answerTooLarge`, so that the size of an answer never
 * counts as the failure of a partition.
 */
export async function boundedOutcomes<T>(
  partitions: readonly PartitionId[],
  size: AnswerSize,
  ask: (partition: PartitionId, bytesMax: number) => Promise<T>,
  documentsOf: (answer: T) => readonly Document[],
): Promise<readonly ItemOutcome<T>[]> {
  const only = partitions[0]
  if (only !== undefined && partitions.length === 1) {
    try {
      const answer = await ask(only, size.bytesLeft)
      size.add(documentsOf(answer))
      return [{partition: only, answer}]
    } catch (thrown) {
      if (isAnswerTooLarge(thrown)) throw answerTooLarge(size.bytesMax)
      return [{partition: only, error: toCodedError(thrown)}]
    }
  }
  const round = async (asked: readonly PartitionId[]) => {
    const share = Math.floor(size.bytesLeft / asked.length)
    const outcomes = await outcomesOf(asked, (partition) => ask(partition, share))
    for (const outcome of outcomes) if ('answer' in outcome) size.add(documentsOf(outcome.answer))
    if (outcomes.length > 0 && outcomes.every(isRefused)) throw answerTooLarge(size.bytesMax)
    return outcomes
  }
  const outcomes: ItemOutcome<T>[] = []
  for (const outcome of await round(partitions)) {
    if (isRefused(outcome)) outcomes.push(...(await round([outcome.partition])))
    else outcomes.push(outcome)
  }
  return outcomes
}

/** The `documentsOf` of most answers. */
export const documentsIn = ({documents}: {readonly documents: readonly StoredDocument[]}) => documents

function isRefused(outcome: ItemOutcome<unknown>): boolean {
  return 'error' in outcome && isAnswerTooLarge(outcome.error)
}
