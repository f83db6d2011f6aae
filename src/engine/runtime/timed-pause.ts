import {type Clock, nextTurn} from '../../env/clock.js'
import {threadShare} from '../../env/tasks/thread-share.js'
import type {Caller} from '../read-turns.js'
import {throwIfGone} from './canceled.js'
import type {TaskPause} from './runtime.js'

const stepMs = 1
/** Work that needs more steps is large, whatever its caller thought. */
const stepsOfSmallMax = 16

/** Returns the pause for work on the thread that answers requests. After each step, large work gives way to small requests. */
export function timedPause(clock: Clock, caller: Caller | null | undefined): TaskPause {
  let steps = 0
  let stepEndMs = clock.nowMs() + stepMs
  const beginStep = () => {
    throwIfGone(caller)
    stepEndMs = clock.nowMs() + stepMs
  }
  return () => {
    throwIfGone(caller)
    if (clock.nowMs() < stepEndMs) return undefined
    const share = caller?.share ?? (++steps > stepsOfSmallMax ? threadShare(clock) : null)
    return (share?.step() ?? nextTurn(clock)).then(beginStep)
  }
}
