import type {NodeId} from '../../entity/ids.js'
import type {RaftReport} from '../../raft/status.js'

/** Detects that a log index of a replica has stalled although entries are pending, for example because a disk is full. */
export class LogProgress {
  #behind: {readonly index: number; readonly sinceMs: number} | null = null

  /** A large write takes seconds to persist and apply, so a shorter pause is no stall. */
  constructor(private readonly stalledMs = 5_000) {}

  /** `lag` is the number of entries after `index`. To be called at least once a second. */
  isStalled({index, lag}: {readonly index: number; readonly lag: number}, nowMs: number): boolean {
    if (lag === 0) this.#behind = null
    else if (this.#behind?.index !== index) this.#behind = {index, sinceMs: nowMs}
    return this.#behind !== null && nowMs - this.#behind.sinceMs >= this.stalledMs
  }
}

const followerStalledMs = 10_000

/** Detects, on a leader, the voters whose match index has stalled below the commit index. */
export class FollowerProgress {
  readonly #progress = new Map<NodeId, LogProgress>()

  /** To be called at least once a second. */
  stalled({commit, members, membership: {voters}}: RaftReport, nowMs: number): NodeId[] {
    const behind = members.filter(({node, match}) => match < commit && voters.includes(node))
    for (const node of this.#progress.keys()) if (!behind.some((one) => one.node === node)) this.#progress.delete(node)
    return behind.flatMap(({node, match}) => {
      const progress = this.#progress.getOrInsertComputed(node, () => new LogProgress(followerStalledMs))
      return progress.isStalled({index: match, lag: commit - match}, nowMs) ? [node] : []
    })
  }
}
