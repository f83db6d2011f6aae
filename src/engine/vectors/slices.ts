/** Spreads a build over the runtime's builders, in tasks short enough that other builds get their turns. */
import type {Caller} from '../read-turns.js'
import type {EngineRuntime, Task} from '../runtime/runtime.js'

export interface BuildTurn {
  readonly caller: Caller
  readonly isUrgent: boolean
}

/** The items from the first up to the one before `to`. */
export interface Slice {
  readonly from: number
  readonly to: number
}

const sliceMicros = 40_000

/** Runs the task for all items of `work`. It settles only when no task runs any more, so the caller may then free their memory. */
export async function buildInSlices<Input>(
  runtime: EngineRuntime,
  task: Task<Slice & {readonly input: Input}, void>,
  input: Input,
  work: Slice & {readonly itemMicros: number; readonly builders?: number},
  turn: BuildTurn,
): Promise<void> {
  const itemsMax = Math.ceil(sliceMicros / work.itemMicros)
  let next = work.from
  const builder = async () => {
    try {
      while (next < work.to) {
        const slice = {from: next, to: Math.min(work.to, next + itemsMax), input}
        next = slice.to
        await runtime.build(task, slice, {expectedMicros: (slice.to - slice.from) * work.itemMicros, ...turn})
      }
    } finally {
      next = work.to
    }
  }
  await allEnded(Array.from({length: work.builders ?? runtime.builders}, builder))
}

/** As `Promise.all`, but it waits for the others before it throws the error of one. */
export async function allEnded<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(promises)
  return Promise.all(promises)
}
