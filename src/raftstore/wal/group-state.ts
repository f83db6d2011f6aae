/**
 * The log's state of one group in memory: the positions of its entries, its hard state, and where its log begins and
 * ends.
 *
 * The same changes are applied when a batch has become durable and when it is read again after a restart. During a
 * restart the run of entries may have gaps for a while, because segments that were no longer needed are gone
 * (`settle`).
 */
import type {StoredHardState} from '../log.js'
import {type EntryPosition, EntryPositions} from './entry-positions.js'

/** The state of a group at the time when a segment was created. */
export interface GroupSummary {
  readonly group: number
  readonly firstIndex: number
  /** Term of the entry before `firstIndex`. */
  readonly prefixTerm: number
  readonly lastIndex: number
  readonly hardState: StoredHardState
}

/** Sequence numbers of segments begin at 1. */
export const noSegment = 0
/** Placeholder for an entry that no segment holds. */
const missing: EntryPosition = {segment: noSegment, offset: 0, bytes: 0, term: 0}

/** Called for every entry that its segment need no longer keep. */
export type Release = (segment: number) => void

export class GroupState {
  readonly entries = new EntryPositions(1)
  hardState: StoredHardState = {term: 0, vote: 0, commit: 0}
  #firstIndex = 1
  #prefixTerm = 0

  constructor(
    readonly id: number,
    private readonly release: Release,
  ) {}

  get firstIndex(): number {
    return this.#firstIndex
  }

  get lastIndex(): number {
    return this.entries.last
  }

  get lastTerm(): number {
    return this.entries.at(this.lastIndex)?.term ?? this.#prefixTerm
  }

  /** Returns the term of an entry that is kept, or of the one before the first; null for any other. */
  termAt(index: number): number | null {
    if (index === this.#firstIndex - 1) return this.#prefixTerm
    return index < this.#firstIndex ? null : (this.entries.at(index)?.term ?? null)
  }

  /** Returns two summaries. The first describes the log as if it were compacted to its end, and so gives its last term. */
  summaries(): [end: GroupSummary, whole: GroupSummary] {
    const {id, firstIndex, lastIndex, hardState} = this
    const whole = {group: id, firstIndex, prefixTerm: this.#prefixTerm, lastIndex, hardState}
    return [{...whole, firstIndex: lastIndex + 1, prefixTerm: this.lastTerm}, whole]
  }

  append(index: number, position: EntryPosition): void {
    this.truncateSuffix(index)
    if (index > this.lastIndex + 1) this.#restart(index)
    this.entries.push(position)
  }

  truncateSuffix(from: number): void {
    while (this.lastIndex >= Math.max(from, this.entries.first)) this.release(this.entries.pop().segment)
    if (this.lastIndex >= from) this.entries.restart(from)
  }

  /**
   * `term` is the term of the entry at `index`, which cannot always be read from this state: after a restart an entry
   * that was replaced since may stand at `index`, because a segment outlives newer ones if another group needs it.
   */
  truncatePrefix(index: number, term: number): void {
    if (index < this.#firstIndex) return
    this.#prefixTerm = term
    this.#firstIndex = index + 1
    if (index > this.lastIndex) this.#restart(index + 1)
    else while (this.entries.first <= index) this.release(this.entries.shift().segment)
  }

  drop(): void {
    this.truncateSuffix(this.entries.first)
  }

  /**
   * Takes over the state from the opening record of a segment, because the records that led to that state may be gone.
   * If entries that it counts are missing here, they were in a segment that was removed: a later record cuts them off,
   * by a prefix or by a suffix. The same holds for a last entry of another term: the one that replaced it is missing.
   */
  adopt({firstIndex, prefixTerm, lastIndex, hardState}: GroupSummary): void {
    const last = this.entries.at(lastIndex)
    const isReplaced = firstIndex > lastIndex && last !== null && last.term !== prefixTerm
    this.truncateSuffix(isReplaced ? lastIndex : lastIndex + 1)
    if (this.entries.last < this.entries.first) this.entries.restart(lastIndex + 1)
    while (this.lastIndex < lastIndex) this.entries.push(missing)
    this.#firstIndex = firstIndex
    this.#prefixTerm = prefixTerm
    this.hardState = hardState
  }

  /**
   * Runs at the end of a restart: removes entries that were cut off. Returns the index of an entry that should be here
   * and is missing, or null.
   */
  settle(): number | null {
    while (this.entries.first < Math.min(this.#firstIndex, this.lastIndex + 1)) {
      this.release(this.entries.shift().segment)
    }
    return this.entries.first > this.#firstIndex ? this.#firstIndex : this.entries.firstIn(noSegment)
  }

  #restart(first: number): void {
    while (this.entries.last >= this.entries.first) this.release(this.entries.pop().segment)
    this.entries.restart(first)
  }
}
