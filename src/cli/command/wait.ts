/**
 * Waits for a condition: the rows are read repeatedly until the condition is true for each of them.
 *
 * If the metadata cannot be read for a while, the wait continues, because that may be the very outage that the user is waiting
 * out.
 */

import {waitLonger} from '../../admin/session/deadline.js'
import {sentence, type Text} from '../../entity/sentence.js'
import type {Clock} from '../../env/clock.js'
import {orAborted} from '../../env/tasks/or-aborted.js'
import {withTimeout} from '../../env/tasks/with-timeout.js'
import {CodedError, isError} from '../../errors/coded-error.js'
import {filterRows} from '../output/row-fields.js'
import type {Result} from '../output/view.js'

export interface Waiting {
  /** An expression over the fields of a row; null: wait until there is no row. */
  readonly until: string | null
  /** Selects the rows to check; null: all. */
  readonly filter: string | null
  /** Name of the only row to check. */
  readonly name: string | null
  readonly timeoutMs: number
  readonly clock: Pick<Clock, 'sleep' | 'after' | 'nowMs'>
  readonly signal: AbortSignal
}

const everyMs = 500
const namedMax = 5

/** Returns the rows that fulfil the condition. Errors: TIMEOUT with the exit code `timedOut`; USAGE for an invalid expression. */
export async function waitFor<Row>(read: () => Promise<Result<Row>>, waiting: Waiting): Promise<Result<Row>> {
  const {clock, timeoutMs} = waiting
  let status: Text = sentence`the cluster did not respond`
  const poll = async (signal: AbortSignal): Promise<Result<Row>> => {
    for (;;) {
      signal.throwIfAborted()
      try {
        const result = await read()
        const missing = missingIn(result, waiting)
        if (missing === null) return {...result, rows: selected(result, waiting), warnings: [], exit: 'ok'}
        status = missing
      } catch (thrown) {
        if (!isError(thrown, 'META_UNREACHABLE', 'TIMEOUT')) throw thrown
        status = thrown.said.detail
      }
      await clock.sleep(everyMs, signal)
    }
  }
  return withTimeout({clock}, timeoutMs, (late) =>
    orAborted(poll(AbortSignal.any([waiting.signal, late])), late).catch((thrown: unknown) => {
      if (!late.aborted) throw thrown
      const hint = waitLonger(timeoutMs)
      throw new CodedError('TIMEOUT', sentence`timed out after ${timeoutMs} ms: ${status}`, {exit: 'timedOut', hint})
    }),
  )
}

function selected<Row>({rows, view}: Result<Row>, {filter, name}: Waiting): readonly Row[] {
  const filtered = filter === null ? rows : filterRows(rows, view, filter)
  return name === null ? filtered : filtered.filter((row) => view.name(row) === name)
}

/** What does not fulfil the condition yet; null: nothing. */
function missingIn<Row>(result: Result<Row>, waiting: Waiting): Text | null {
  const rows = selected(result, waiting)
  const {until} = waiting
  const {view} = result
  const names = (some: readonly Row[]) => {
    const first = some.slice(0, namedMax).map((row) => view.name(row))
    return `${first.join(', ')}${some.length > namedMax ? ', …' : ''}`
  }
  if (until === null) return rows.length === 0 ? null : sentence`still there: ${names(rows)}`
  if (rows.length === 0) return sentence`no matching object exists`
  const fulfilled = new Set(filterRows(rows, view, until))
  const others = rows.filter((row) => !fulfilled.has(row))
  return others.length === 0 ? null : sentence`not yet: ${names(others)} (${others.length} of ${rows.length})`
}
