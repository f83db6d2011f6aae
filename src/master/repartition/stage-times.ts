import type {SpaceId} from '../../entity/ids.js'

/** Since when each space is at a stage, which is a version of its record or the id of a change. */
export type StageTimes = Map<SpaceId, {readonly stage: number; readonly atMs: number}>

/** How long the space has been at this stage. The first call for a stage begins its time. */
export function msAtStage(times: StageTimes, space: SpaceId, stage: number, nowMs: number): number {
  const known = times.get(space)
  if (known?.stage === stage) return nowMs - known.atMs
  times.set(space, {stage, atMs: nowMs})
  return 0
}
