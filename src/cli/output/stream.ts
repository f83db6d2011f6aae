/**
 * Shows rows as they arrive: as JSON lines for programs, as lines with the same columns for people. It stops when the reader
 * closes the stream (`| head`).
 */
import {sentence} from '../../entity/sentence.js'
import type {Clock} from '../../env/clock.js'
import {CodedError} from '../../errors/coded-error.js'
import {write} from './output.js'
import {chosenRows, type PresentOptions, resultText, warnOfUnused} from './present.js'
import {shownRows, type View} from './view.js'

export interface StreamOptions {
  readonly presentation: PresentOptions
  readonly clock: Pick<Clock, 'after'>
  readonly interrupt: AbortSignal
  /** What the rows come from, for the error message. */
  readonly source: string
  /** Null: until the user interrupts. */
  readonly forMs: number | null
}

export async function streamRows<Row>(
  rows: (signal: AbortSignal) => AsyncIterable<Row>,
  view: View<Row>,
  {presentation, clock, source, interrupt, forMs}: StreamOptions,
): Promise<void> {
  if (presentation.limit === 0) return
  warnOfUnused(['sort'], presentation)
  const closed = new AbortController()
  const timeout = new AbortController()
  const onClosed = () => closed.abort()
  const timer = forMs === null ? null : clock.after(forMs, () => timeout.abort())
  process.stdout.once('error', onClosed)
  const signal = AbortSignal.any([interrupt, closed.signal, timeout.signal])
  const {format, limit} = presentation
  const isForJson = format === 'json' || format === 'yaml' || (format === 'table' && process.stdout.isTTY !== true)
  let count = 0
  try {
    for await (const row of rows(signal)) {
      const one = shownRows([row], view)
      if (chosenRows(one, {...presentation, sort: null, limit: null}).rows.length === 0) continue
      const headers = presentation.headers && count === 0
      const options = {...presentation, headers, ...(isForJson ? ({format: 'jsonl'} as const) : {})}
      await write(await resultText(one, options))
      count += 1
      if (count === limit) break
    }
  } catch (thrown) {
    // a stream that has started ends normally at the timeout; an error means that there was no first response
    if (timeout.signal.aborted && !interrupt.aborted)
      throw new CodedError('TIMEOUT', sentence`no response from ${source} within ${forMs} ms`, {cause: thrown})
    throw thrown
  } finally {
    timer?.cancel()
    process.stdout.removeListener('error', onClosed)
  }
}
