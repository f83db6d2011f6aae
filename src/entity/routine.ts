/** The records of routine work (`docs/routine.md`). Vearch has none of them. Times are wall-clock milliseconds. */
import type {PartitionId} from './ids.js'

/** A restart of all processes, from its beginning until it is complete or cancelled. Stored at `P/vearchctl/restart`. */
export interface RollingRestart {
  /** The version with which every process must return; null if it is no upgrade. */
  readonly version: string | null
  readonly steps: readonly RestartStep[]
  /** The step whose turn it is; -1 before the first. */
  readonly at: number
  /** The instance that is to restart itself; null if a command of the operator restarts it. */
  readonly asked: string | null
  /** The guards that the operator has overruled; null with such a command, because masters then cannot continue. */
  readonly forced: readonly string[] | null
  readonly sinceMs: number
  readonly changedMs: number
}

export interface RestartStep {
  /** What the process runs, such as `master m1, node 3`. */
  readonly name: string
  /** As in `StartedWith`, before the restart; null for a process of an earlier version. */
  readonly instance: string | null
}

/** A plan while a command applies it. Stored at `P/vearchctl/plans/<id>`, under a lease of that command. */
export interface RunningPlan {
  readonly action: string
  /** The machine on which the command runs. */
  readonly place: string
  readonly done: number
  readonly of: number
  /** The partition whose replicas the current step changes. */
  readonly partition: PartitionId | null
  readonly sinceMs: number
  readonly cancelled?: true
}

/** When an operator last transferred a leader. Stored at `P/vearchctl/transfer`. */
export interface LastTransfer {
  readonly atMs: number
}

/**
 * What a master has done or cannot do, for `doctor` and the metrics. Stored at `P/vearchctl/notices/<name>`: `cut-short` for the last
 * grace period that a full disk has ended, and `balance` while the load stays uneven.
 */
export interface Notice {
  readonly desc: string
  readonly atMs: number
  /** It counts no longer, and need not be deleted. */
  readonly untilMs: number
}

export function isCurrent(notice: unknown, nowMs: number): notice is Notice {
  return nowMs < Object(notice).untilMs
}
