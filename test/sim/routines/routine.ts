/**
 * A routine is a feature that a run uses beside its clients, with a promise of its own: `backups.ts`, `scrub.ts`, `keys.ts`,
 * `restart.ts`.
 * A run has at most one (`routines.ts`). The faults, the clients and the checkers are those of any other run.
 */
import type {Clock} from '../../../src/env/clock.js'
import type {History} from '../../check/history.js'
import type {Cluster} from '../cluster.js'
import type {Injector} from '../injector.js'
import type {Prng} from '../prng.js'
import type {RunConfig} from '../run-config.js'
import type {Trace} from '../trace.js'
import type {Api} from './api.js'

export interface Routine {
  /** Runs before the faults begin. */
  prepare(): Promise<void>
  /** Is repeated while the faults occur, so any request may fail. */
  step(): Promise<void>
  /** Runs when the cluster has recovered and the clients have stopped. */
  check(): Promise<void>
}

export interface RoutineParts {
  readonly runConfig: RunConfig
  readonly cluster: Cluster
  readonly injector: Injector
  readonly api: Api
  /** It is exact: the clocks of the nodes are within `clockSkewMs` of it. */
  readonly clock: Clock
  readonly random: Prng
  readonly trace: Trace
  history(): History
  /** Ends the run with a finding. */
  broken(rule: string, detail: string): void
}

const pollMs = 250

/** Returns whether the condition came true in time. */
export async function within(clock: Clock, ms: number, condition: () => boolean | Promise<boolean>): Promise<boolean> {
  const endsAtMs = clock.nowMs() + ms
  while (!(await condition())) {
    if (clock.nowMs() >= endsAtMs) return false
    await clock.sleep(pollMs)
  }
  return true
}
