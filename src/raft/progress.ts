/**
 * What the leader knows about one other member, and how fast it may send to it.
 *
 * - probe: the leader does not know where the logs agree. It sends one append at a time, and the next one after a reply
 *   to it or to a heartbeat.
 * - replicate: the follower accepted an append. Further appends are sent without waiting for replies, within the
 *   in-flight window.
 * - snapshot: the entries that the follower needs are compacted. Nothing is sent until the shell reports the snapshot's
 *   arrival or the follower replies.
 */
import {addInflight, copyInflight, emptyInflight, freeThrough, type Inflight} from './inflight.js'

export interface Progress {
  mode: 'probe' | 'replicate' | 'snapshot'
  /** The follower's log is durable, and equal to the leader's log, up to here. */
  match: number
  /** Index of the first entry to send next. */
  next: number
  /** A probe is in flight, and the leader waits for its reply. */
  isPaused: boolean
  /** An append may have been lost, or a probe is due. An empty append checks this, and is sent even when the window is full. */
  mustCheck: boolean
  /** The entries to send next are being loaded into memory. */
  awaitsEntries: boolean
  /** Index of the snapshot that is being sent; 0 outside mode snapshot. */
  snapshotIndex: number
  inflight: Inflight
  /** The highest commit index that was sent to the follower. */
  commitSent: number
  /** Whether the follower replied since the last quorum check. */
  isActive: boolean
  /** Whether it had not replied at the last quorum check for a whole election timeout. */
  wasSilent: boolean
  /** The latest read round that the follower confirmed. */
  round: number
}

export function newProgress(next: number): Progress {
  return {
    mode: 'probe',
    match: 0,
    next,
    isPaused: false,
    mustCheck: false,
    awaitsEntries: false,
    snapshotIndex: 0,
    inflight: emptyInflight(),
    commitSent: 0,
    isActive: false,
    wasSilent: false,
    round: 0,
  }
}

export function copyProgress(progress: Progress): Progress {
  return {...progress, inflight: copyInflight(progress.inflight)}
}

export function probe(progress: Progress): void {
  progress.next = Math.max(progress.match, progress.snapshotIndex) + 1
  enter(progress, 'probe')
}

export function replicate(progress: Progress): void {
  progress.next = progress.match + 1
  enter(progress, 'replicate')
}

export function awaitSnapshot(progress: Progress, index: number): void {
  enter(progress, 'snapshot')
  progress.snapshotIndex = index
}

function enter(progress: Progress, mode: Progress['mode']): void {
  progress.mode = mode
  progress.isPaused = false
  progress.mustCheck = false
  progress.awaitsEntries = false
  progress.snapshotIndex = 0
  progress.inflight = emptyInflight()
}

/** Records that an append with entries up to `lastIndex` was sent. */
export function sent(progress: Progress, lastIndex: number, bytes: number): void {
  if (progress.mode === 'probe') {
    progress.isPaused = true
  } else if (bytes > 0) {
    addInflight(progress.inflight, lastIndex, bytes)
    progress.next = lastIndex + 1
  }
}

/** Records that the follower has every entry up to `index`; `keptFrom` is the first entry that is not compacted. */
export function accepted(progress: Progress, index: number, keptFrom: number): void {
  progress.match = Math.max(progress.match, index)
  progress.next = Math.max(progress.next, index + 1)
  if (progress.mode === 'replicate') freeThrough(progress.inflight, index)
  // Once the log can reach the follower again, the leader need not wait for the snapshot.
  else if (progress.mode === 'probe' || progress.match + 1 >= keptFrom) replicate(progress)
}

/**
 * Records that the follower lacks the entry before the ones sent; the logs agree at most up to `agreed`. A reply
 * has no effect if it belongs to an append that is not the last one, and therefore contains nothing new.
 */
export function rejected(progress: Progress, index: number, agreed: number): void {
  if (progress.mode === 'replicate') {
    if (index > progress.match) probe(progress)
    return
  }
  if (progress.mode === 'snapshot' || progress.next - 1 !== index) return
  progress.next = Math.max(Math.min(index, agreed + 1), progress.match + 1)
  progress.isPaused = false
}
