/**
 * A core with a disk and a state machine, all in memory and cheap to copy. A crash keeps only `disk`.
 *
 * Ready batches wait in `writing` until they are persisted one by one, so a test decides what a crash loses.
 */

import {type NodeId, nodeId} from '../../../src/entity/ids.js'
import type {LogReader, RaftConfig} from '../../../src/raft/config.js'
import {type Entry, type HardState, type SnapshotMeta, withinBytes} from '../../../src/raft/entry.js'
import type {JoinPoint} from '../../../src/raft/join-point.js'
import type {Membership} from '../../../src/raft/membership.js'
import type {RaftMessage} from '../../../src/raft/message.js'
import {Raft} from '../../../src/raft/raft.js'
import type {Ready} from '../../../src/raft/ready.js'
import {emptyTermIndex, pushEntry} from '../../../src/raft/term-index.js'

/** A state of the state machine: the entries that were applied, which is all that the checks need. */
export interface Checkpoint extends SnapshotMeta {
  readonly history: readonly Applied[]
}

export interface Applied {
  readonly index: number
  readonly term: number
  readonly text: string
}

/** Always replaced as a whole, never changed. */
export interface Disk {
  readonly hardState: HardState
  readonly checkpoint: Checkpoint
  readonly beforeIndex: number
  readonly beforeTerm: number
  readonly entries: readonly Entry[]
}

export type Tear = 'all' | 'hard-state-only' | 'entries-only'

export const defaultConfig: Omit<RaftConfig, 'id' | 'electionJitter'> = {
  electionTicks: 10,
  heartbeatTicks: 2,
  heartbeatPhase: 0,
  appendBytesMax: 1024,
  inflightMessagesMax: 4,
  inflightBytesMax: 4096,
  uncommittedBytesMax: 4096,
  applyBytesMax: 1024,
  applyBatchesMax: 2,
  readsMax: 16,
}

export class TestNode {
  /** Takes effect at the next start. */
  joinPoint: JoinPoint | undefined
  raft: Raft
  readonly config: RaftConfig
  disk: Disk
  writing: Ready[] = []
  history: Applied[] = []
  /** The memberships since the checkpoint, each with the index from which it holds. */
  memberships: {index: number; membership: Membership}[] = []
  /** Entries up to this index are no longer in memory, only on disk. */
  coldThrough = 0
  /** Whether the state machine waits. Committed entries are then applied by `applyHeld`. */
  holdsApply = false
  held: Entry[] = []
  hasCheckpoint = true
  checkpointOf: (snapshot: SnapshotMeta) => Checkpoint

  constructor(config: RaftConfig, disk: Disk, checkpointOf: (snapshot: SnapshotMeta) => Checkpoint, raft?: Raft) {
    this.config = config
    this.disk = disk
    this.checkpointOf = checkpointOf
    this.history = [...disk.checkpoint.history]
    this.raft = raft?.fork(config, this.#reader()) ?? this.#start()
  }

  get id(): NodeId {
    return this.config.id
  }

  fork(): TestNode {
    const copy = new TestNode(this.config, this.disk, this.checkpointOf, this.raft)
    copy.writing = [...this.writing]
    copy.history = [...this.history]
    copy.memberships = [...this.memberships]
    copy.coldThrough = this.coldThrough
    copy.holdsApply = this.holdsApply
    copy.held = [...this.held]
    copy.hasCheckpoint = this.hasCheckpoint
    return copy
  }

  /** Takes one ready batch. Its writes wait in `writing`. */
  take(): Ready | null {
    const ready = this.raft.ready()
    if (ready === null) return null
    this.writing.push(ready)
    for (const message of ready.messages) this.#assertDurable(message)
    this.memberships.push(...ready.committed.filter((entry) => entry.kind === 'membership'))
    this.held.push(...ready.committed)
    const last = ready.committed.at(-1)
    if (last !== undefined && this.termOf(last.index) !== last.term) throw new Error(`${last.index} is not durable`)
    if (!this.holdsApply) this.applyHeld()
    return ready
  }

  applyHeld(): void {
    for (const entry of this.held) this.history.push(applied(entry))
    const last = this.held.at(-1)?.index
    this.held = []
    if (last !== undefined) this.raft.applied(last)
  }

  /** Makes the oldest ready batch durable, and returns the messages that waited for it. */
  persist(): readonly RaftMessage[] {
    const ready = this.writing.shift()
    if (ready === undefined) return []
    this.#write(ready, 'all')
    if (ready.snapshot !== null) {
      this.history = [...this.disk.checkpoint.history]
      this.memberships = []
      this.held = []
    }
    for (const message of ready.messagesAfter) this.#assertDurable(message)
    this.raft.persisted(ready.number)
    return ready.messagesAfter
  }

  /** Loses everything that is not durable. `tear` selects the part of the oldest ready batch that was written. */
  crash(tear: Tear | null = null): void {
    const ready = this.writing[0]
    if (tear !== null && ready !== undefined) this.#write(ready, tear)
    this.writing = []
    this.held = []
    this.memberships = []
    this.coldThrough = 0
    this.history = [...this.disk.checkpoint.history]
    this.raft = this.#start()
  }

  /** Takes a checkpoint at the applied index, and removes the log up to `index`. */
  compact(index = this.raft.state.log.applied): void {
    const at = this.raft.state.log.applied
    const term = this.termOf(at)
    const membership = this.memberships.findLast((since) => since.index <= at)?.membership
    const checkpoint = {
      index: at,
      term,
      membership: membership ?? this.disk.checkpoint.membership,
      history: [...this.history],
    }
    const beforeTerm = this.termOf(index)
    this.hasCheckpoint = true
    const entries = this.disk.entries.filter((entry) => entry.index > index)
    this.disk = {...this.disk, checkpoint, beforeIndex: index, beforeTerm, entries}
    this.raft.compacted(index)
  }

  termOf(index: number): number {
    if (index === this.disk.beforeIndex) return this.disk.beforeTerm
    return this.disk.entries.find((entry) => entry.index === index)?.term ?? 0
  }

  /** Removes all durable entries from memory. */
  chill(): void {
    this.coldThrough = this.raft.state.log.durable
  }

  /** Restarts with a log of these terms, of which nothing is known to be committed. */
  rewrite(terms: readonly number[], term = Math.max(...terms), vote?: number): void {
    const entries = terms.map((of, at): Entry => ({index: at + 1, term: of, kind: 'empty'}))
    const hardState = {term, vote: vote === undefined ? null : nodeId(vote), commit: 0}
    this.disk = {...this.disk, hardState, entries}
    this.crash()
  }

  /** Removes the log, and has no checkpoint to send. */
  forget(): void {
    this.compact()
    this.hasCheckpoint = false
  }

  hold(): void {
    this.holdsApply = true
  }

  load(): void {
    this.coldThrough = 0
    this.raft.entriesLoaded()
  }

  /** Whatever a message promises must be on disk before the message is sent. */
  #assertDurable(message: RaftMessage): void {
    const {hardState, beforeIndex, entries} = this.disk
    const last = beforeIndex + entries.length
    const voted = hardState.term > message.term || (hardState.term === message.term && hardState.vote !== null)
    const isDurable =
      message.type === 'append-accepted'
        ? message.index <= last && (message.index === 0 || hardState.term >= message.term)
        : message.type === 'vote' || (message.type === 'vote-reply' && message.isGranted)
          ? voted
          : true
    if (!isDurable) throw new Error(`node ${this.id} promises what is not durable: ${JSON.stringify(message)}`)
  }

  #start(): Raft {
    const {hardState, checkpoint, beforeIndex, beforeTerm, entries} = this.disk
    const termIndex = emptyTermIndex(beforeIndex, beforeTerm)
    for (const entry of entries) pushEntry(termIndex, entry)
    const {index, membership} = checkpoint
    return Raft.start(this.config, this.#reader(), {
      hardState,
      termIndex,
      applied: index,
      membership,
      joinPoint: this.joinPoint,
    })
  }

  #reader(): LogReader {
    return {
      entries: (from, to, bytesMax) => {
        if (from <= this.coldThrough) return null
        const first = this.disk.beforeIndex + 1
        const found = this.disk.entries.slice(from - first, to - first)
        if (found[0]?.index !== from) throw new Error(`entry ${from} is not on the disk of node ${this.id}`)
        return withinBytes(found, bytesMax)
      },
      snapshot: () => (this.hasCheckpoint && this.disk.checkpoint.index > 0 ? this.disk.checkpoint : null),
    }
  }

  #write({snapshot, hardState, entries}: Ready, tear: Tear): void {
    if (snapshot !== null && tear === 'all') {
      const checkpoint = this.checkpointOf(snapshot)
      const {index: beforeIndex, term: beforeTerm} = snapshot
      this.disk = {...this.disk, checkpoint, beforeIndex, beforeTerm, entries: []}
    }
    if (hardState !== null && tear !== 'entries-only') this.disk = {...this.disk, hardState}
    const first = entries[0]?.index
    if (first === undefined || tear === 'hard-state-only') return
    // A torn write has no entries after a snapshot that was not installed.
    if (snapshot !== null && tear === 'entries-only') return
    const kept = this.disk.entries.filter(({index}) => index < first)
    if (this.disk.beforeIndex + kept.length + 1 !== first) throw new Error(`a hole in the log of node ${this.id}`)
    this.disk = {...this.disk, entries: [...kept, ...entries]}
  }
}

export function blankDisk(membership: Membership): Disk {
  return {
    hardState: {term: 0, vote: null, commit: 0},
    checkpoint: {index: 0, term: 0, membership, history: []},
    beforeIndex: 0,
    beforeTerm: 0,
    entries: [],
  }
}

export function applied(entry: Entry): Applied {
  return {index: entry.index, term: entry.term, text: entryText(entry)}
}

const decoder = new TextDecoder()

export function entryText(entry: Entry): string {
  if (entry.kind === 'empty') return '-'
  if (entry.kind === 'command') return decoder.decode(entry.payload)
  return `(${membershipText(entry.membership)})`
}

export function membershipText({voters, votersOutgoing, learners, learnersNext, autoLeave}: Membership): string {
  const parts = [voters.join(' ')]
  if (votersOutgoing.length > 0) parts.push(`outgoing ${votersOutgoing.join(' ')}`)
  if (learners.length > 0) parts.push(`learners ${learners.join(' ')}`)
  if (learnersNext.length > 0) parts.push(`next ${learnersNext.join(' ')}`)
  if (autoLeave) parts.push('auto')
  return parts.join(', ')
}
