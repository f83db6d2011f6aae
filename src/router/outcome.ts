/** The outcome of a call to one of several partitions. */
import type {PartitionId} from '../entity/ids.js'
import type {RequestNotes} from '../entity/request.js'
import {type CodedError, toCodedError} from '../errors/coded-error.js'
import {isReplaced} from './layout-changes.js'

export type ItemOutcome<T> =
  {readonly partition: PartitionId; readonly answer: T} | {readonly partition: PartitionId; readonly error: CodedError}

/** An additional key in an answer to which some partitions did not contribute. It is absent if all of them answered. */
export interface PartialFailure {
  readonly failed_partitions?: readonly {
    readonly partition_id: PartitionId
    readonly code: number
    readonly msg: string
    /** Present if a write may have happened in the partition. */
    readonly outcome?: 'unknown'
  }[]
}

/** Names each partition once that failed in any of several searches. */
export function allFailures(failures: readonly PartialFailure[]): PartialFailure {
  if (failures.every(({failed_partitions: failed}) => failed === undefined)) return {}
  const byPartition = new Map(
    failures.flatMap(({failed_partitions: failed = []}) => failed.map((one) => [one.partition_id, one])),
  )
  return {failed_partitions: [...byPartition.values()]}
}

/** One outcome for each partition, in their order. The error of a partition does not reject the promise. */
export function outcomesOf<T>(
  partitions: readonly PartitionId[],
  ask: (partition: PartitionId) => Promise<T>,
): Promise<readonly ItemOutcome<T>[]> {
  return Promise.all(partitions.map((partition) => outcomeOf(partition, ask(partition))))
}

export function outcomeOf<T>(partition: PartitionId, asked: Promise<T>): Promise<ItemOutcome<T>> {
  return asked.then(
    (answer) => ({partition, answer}),
    (thrown: unknown) => ({partition, error: toCodedError(thrown)}),
  )
}

/**
 * Returns the answers, and a report of the partitions that failed. If there is no answer, it throws the first error or,
 * for writes, the first error after which the write may have happened. A read is also not partly answered if other
 * partitions have replaced one that failed: they have its documents. Nor while one still builds a text index, because
 * clients wait for that by repeating the read until it succeeds.
 */
export function partialAnswers<T>(
  outcomes: readonly ItemOutcome<T>[],
  of: 'reads' | 'writes',
  notes: RequestNotes | null = null,
): {
  readonly answers: readonly T[]
  readonly failure: PartialFailure
} {
  const answers: T[] = []
  const failed: Extract<ItemOutcome<T>, {error: CodedError}>[] = []
  for (const outcome of outcomes) {
    if ('error' in outcome) failed.push(outcome)
    else answers.push(outcome.answer)
  }
  const [first] = failed
  if (first === undefined) return {answers, failure: {}}
  const mayHaveHappened = ({error}: {error: CodedError}) => of === 'writes' && error.outcome === 'unknown'
  const fatal = of === 'reads' ? failed.find(({error}) => isReplaced(error) || error.facts.isBuilding) : undefined
  if (fatal !== undefined) throw fatal.error
  if (answers.length === 0) throw (failed.find(mayHaveHappened) ?? first).error
  notes?.partFailed(first.error.message)
  const reports = failed.map((outcome) => ({
    partition_id: outcome.partition,
    code: outcome.error.code,
    msg: outcome.error.message,
    ...(mayHaveHappened(outcome) ? {outcome: 'unknown' as const} : {}),
  }))
  return {answers, failure: {failed_partitions: reports}}
}
