/** The runtime without threads, for tests and the simulator. It never reads the time, so equal calls run in an equal order. */

import type {Caller} from '../../src/engine/read-turns.js'
import {Arenas, largeRegionBytesMin} from '../../src/engine/runtime/arenas.js'
import {throwIfGone} from '../../src/engine/runtime/canceled.js'
import type {EngineRuntime, TaskPause, TaskThread} from '../../src/engine/runtime/runtime.js'
import {nextTurn} from '../../src/env/clock.js'
import type {Env} from '../../src/env/env.js'

/** One pause in so many lets the event loop turn. */
const pausesPerTurn = 4

export function inlineRuntime({disk, clock}: Pick<Env, 'disk' | 'clock'>): EngineRuntime {
  // V8 starts a full garbage collection for a large new memory, and a crash sweep makes thousands of runtimes.
  const arenas = new Arenas(1, undefined, largeRegionBytesMin)
  const pauseFor = (caller: Caller | null | undefined): TaskPause => {
    let pauses = 0
    return () => {
      throwIfGone(caller)
      return ++pauses % pausesPerTurn === 0 ? nextTurn(clock) : undefined
    }
  }
  const threadFor = (caller: Caller | null | undefined): TaskThread => {
    throwIfGone(caller)
    return {disk, attach: (region) => arenas.attach(region), pause: pauseFor(caller)}
  }
  return {
    here: threadFor(null),
    builders: 1,
    allocate: (bytes) => arenas.allocate(bytes),
    release: (region) => arenas.release(region),
    pauseFor,
    search: (task, input, {caller}) => task.run(input, threadFor(caller)),
    build: async (task, input, {caller}) => {
      await nextTurn(clock)
      return task.run(input, threadFor(caller))
    },
  }
}
