/** Continues a rolling restart on one master at a time. The moves depend on the diagnosis, so they are passed in. */
import type {RollingRestart} from '../../entity/routine.js'
import type {Dependencies} from '../dependencies.js'
import type {LeaderElectedTask} from './leader-elected-task.js'
import {RepeatedRounds} from './repeated-rounds.js'

/** Makes the move that is due, if any. */
export type ContinueRestart = (signal: AbortSignal) => Promise<void>

const pauseMs = {running: 2_000, failed: 10_000, idle: 600_000}

export function restartRounds(dependencies: Dependencies, task: LeaderElectedTask, move: ContinueRestart) {
  const {view, log} = dependencies
  return new RepeatedRounds({
    dependencies,
    notice: (changes) => changes.some(({parsed}) => parsed.kind === 'restart'),
    round: async (call) => {
      const isRunning = Boolean((view.records.get(view.keys.restart) as RollingRestart | undefined)?.forced)
      if (isRunning && (await task.isHeldHere(call))) await move(call.signal)
      return isRunning
    },
    onFailure: (error) => log.warn('master.restart.failed', {error}),
    pause: (isRunning) => ({
      ms: pauseMs[isRunning === null ? 'failed' : isRunning ? 'running' : 'idle'],
      canEndEarly: true,
    }),
  })
}
