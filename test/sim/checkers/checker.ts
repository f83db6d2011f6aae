/**
 * The checkers of the simulator. Each file in this folder checks one promise of docs/reliability.md, section "How each
 * promise is tested". A checker sees only the observations of the simulator and the history of the clients.
 *
 * - `observe` receives every observation in order, and reports a violation at once, so that a run stops near the cause.
 *   `finish` checks what only a complete run can show.
 * - A finding is always a bug. If a checker cannot decide, it reports nothing.
 * - A checker keeps only what it needs, and does not know the findings of others.
 *
 * P16 and later ones are checked in `../routines`. P13 (SIGTERM) and P14 (earlier formats) need real processes and real files, so other tests check them.
 */
import type {Observation, RunRecord} from '../observation.js'

export type PromiseName = `P${1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9 | 10 | 11 | 12 | 15 | 16 | 17 | 18 | 19}`

export interface Finding {
  readonly promise: PromiseName
  readonly rule: string
  /** What happened and where, for people. It may have several lines. */
  readonly detail: string
}

export interface Checker {
  observe?(observation: Observation): Finding[]
  finish?(record: RunRecord): Finding[]
}
