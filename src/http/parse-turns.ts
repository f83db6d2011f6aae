/**
 * Parses large bodies one after the other, each in a turn of the event loop of its own. So a small request waits for one
 * of them at most, however many there are.
 */
import type {StopSignal} from '../entity/stop-signal.js'
import {type Clock, nextTurn} from '../env/clock.js'
import {Turns} from '../env/turns.js'

/** Parsing a body of this size takes less than a millisecond. */
const smallBytesMax = 16 * 1024

const turns = new Turns()

/** `signal` ends the wait when nobody needs the body any more. */
export function inParseTurn<T>(
  bytes: number,
  {clock, signal}: {readonly clock: Pick<Clock, 'soon'>; readonly signal?: StopSignal},
  parse: () => T,
): T | Promise<T> {
  if (bytes <= smallBytesMax) return parse()
  return turns.run(async () => {
    signal?.throwIfAborted()
    await nextTurn(clock)
    return parse()
  })
}
