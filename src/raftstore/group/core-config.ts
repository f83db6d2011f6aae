import type {NodeId} from '../../entity/ids.js'
import type {Random} from '../../env/random.js'
import type {RaftConfig} from '../../raft/config.js'

/** The tick settings that all groups of a node share, so that they send their heartbeats together. */
export interface TickSchedule {
  readonly electionTicks: number
  readonly heartbeatTicks: number
  /** The number of ticks since the last heartbeats. */
  phase(): number
}

const limits = {
  appendBytesMax: 1024 * 1024,
  inflightMessagesMax: 64,
  inflightBytesMax: 16 * 1024 * 1024,
  uncommittedBytesMax: 64 * 1024 * 1024,
  applyBytesMax: 8 * 1024 * 1024,
  applyBatchesMax: 2,
  readsMax: 10_000,
}

/** The configuration of a replica's core: the node's tick schedule, and the limits that all groups share. */
export function coreConfig(id: NodeId, tickSchedule: TickSchedule, random: Random): RaftConfig {
  const {electionTicks, heartbeatTicks} = tickSchedule
  return {
    id,
    electionTicks,
    heartbeatTicks,
    heartbeatPhase: tickSchedule.phase(),
    electionJitter: () => random.below(electionTicks),
    ...limits,
  }
}
