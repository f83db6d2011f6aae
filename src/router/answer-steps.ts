/** Long answers are rendered and written as JSON in steps, between which others are answered. A step has at least one document. */
import {stringifyJson} from '../entity/json.js'
import {type Clock, nextTurn} from '../env/clock.js'
import {threadShare} from '../env/tasks/thread-share.js'
import {isLargeRead} from '../rpc/call-cost.js'

/** About as many values are rendered and written in a few milliseconds. */
const valuesOfStep = 10_000
const charactersOfValue = 16
/** An answer of fewer bytes takes about one step. A search knows its size, and so saves counting its values. */
export const bytesOfStep = 128 * 1024

export function fitsOneStep(list: readonly unknown[]): boolean {
  return valuesIn(list) < valuesOfStep
}

/**
 * Returns values whose JSON is that of the rendered items. The items of a long list are rendered only while they are written, because
 * a rendered document takes several times the memory of a stored one.
 */
export function renderedList<T>(list: readonly T[], render: (item: T) => object): object[] {
  // `item` is there to be counted by `valuesIn`.
  return fitsOneStep(list) ? list.map(render) : list.map((item) => ({item, toJSON: () => render(item)}))
}

/** The JSON of a list of documents, or of a list of such lists, without its outer brackets. */
export async function* jsonInSteps(list: readonly unknown[], clock: Clock): AsyncGenerator<string> {
  const documents = list.reduce((sum: number, item) => sum + (Array.isArray(item) ? item.length : 1), 0)
  // A read of few documents counts as a small request. Pausing for small requests would make it wait for itself.
  const isLarge = isLargeRead({limit: documents})
  let comma = ''
  for (const run of runsOf(list)) {
    const [first] = run
    if (comma !== '') await (isLarge ? threadShare(clock).step() : nextTurn(clock))
    if (Array.isArray(first) && !fitsOneStep(first)) {
      yield `${comma}[`
      yield* jsonInSteps(first, clock)
      yield ']'
    } else yield comma + stringifyJson(run).slice(1, -1)
    comma = ','
  }
}

/** Cuts a list into runs that fit a step. An item that does not fit one is a run by itself. */
function* runsOf<T>(list: readonly T[]): Generator<readonly T[]> {
  for (let from = 0, to = 0; from < list.length; from = to) {
    let values = valuesIn(list[from])
    for (to = from + 1; to < list.length; to++) {
      values += valuesIn(list[to])
      if (values >= valuesOfStep) break
    }
    yield list.slice(from, to)
  }
}

/** Stops counting when a step is full. */
function valuesIn(value: unknown): number {
  if (typeof value === 'string') return 1 + value.length / charactersOfValue
  if (typeof value !== 'object' || value === null) return 1
  if (value instanceof Float32Array) return value.length
  let values = 1
  if (Array.isArray(value))
    for (let at = 0; at < value.length && values < valuesOfStep; at++) values += valuesIn(value[at])
  else for (const key in value) values += valuesIn((value as Record<string, unknown>)[key])
  return values
}
