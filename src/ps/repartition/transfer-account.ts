/**
 * The change tracking of a partition that is the source or a target of a repartitioning. It is part of the replicated state, so any
 * leader can resume the copying.
 *
 * - A source records the id of every document that changes, with an increasing sequence number. A document that changes again gets
 *   a new number. A command in the log drops the changes that have been copied.
 * - A target remembers, for each source, the log index up to which it has documents. It refuses a delayed copy that was read before
 *   that index.
 * - A replica that joins later starts with a record of the space that is newer than its log. Like the other replicas, it accepts or
 *   refuses commands according to the records in the log. Before the first of them it accepts everything.
 */
import type {PartitionId} from '../../entity/ids.js'
import {type PartitionRole, partitionChangeUnderWay, partitionRole} from '../../entity/partition-change.js'
import type {Space} from '../../entity/space.js'

/** With a larger backlog, the copying is aborted, because the account is kept in memory. */
const changedMax = 2_000_000

/** From this backlog on, writes are throttled, so that copying keeps up. */
const waitingFreely = 10_000
const slowdownMsMax = 5_000

/** The throttling delay of an upsert in a source partition with this backlog. */
export function slowdownMs(waiting: number): number {
  return Math.min(Math.max(0, waiting - waitingFreely) / 100, slowdownMsMax)
}

/** How far the documents of a partition have been copied. */
export interface CopyPosition {
  /** All documents with a lower docid were copied once. */
  readonly docid: number
  /** The number of the last change that was copied. */
  readonly change: number
}

/** For each source, the log index up to which its documents were received. */
type Taken = readonly (readonly [source: PartitionId, index: number])[]

/** Kept by a replica until it has applied a record of the space that is as new as the one it was created with. */
export interface Behind {
  /** The version of the last record that it has applied; 0 if there was none. */
  readonly version: number
  /** Absent in a new replica, which has the role that its first record gives it. */
  readonly role?: PartitionRole
  readonly taken: Taken
}

/** The account as it is stored in images. */
export interface TransferImage {
  /** The id of the partition change. */
  readonly id: number
  readonly copied: CopyPosition
  readonly lastChange: number
  readonly changed: readonly (readonly [documentId: string, change: number])[]
  readonly isOverfull: boolean
  readonly taken: Taken
}

export class TransferAccount {
  #role: PartitionRole = 'serving'
  #id = 0
  #copied: CopyPosition = {docid: 0, change: 0}
  #lastChange = 0
  /** Ordered by the number of the change. */
  readonly #changed = new Map<string, number>()
  #isOverfull = false
  readonly #taken: Map<PartitionId, number>
  /** As `Behind.version`; null once the log has caught up with the record that the replica was created with. */
  #behind: number | null

  constructor(
    private readonly partition: PartitionId | null,
    space: Space,
    image: TransferImage | undefined,
    behind: Behind | null = null,
  ) {
    this.#behind = behind?.version ?? null
    this.#taken = new Map(behind?.taken)
    if (image !== undefined) {
      this.#id = image.id
      this.#copied = image.copied
      this.#lastChange = image.lastChange
      this.#isOverfull = image.isOverfull
      for (const [id, change] of image.changed) this.#changed.set(id, change)
      for (const [source, index] of image.taken) this.#taken.set(source, index)
    }
    if (behind?.role === undefined) this.follow(space)
    else this.#role = behind.role
  }

  get role(): PartitionRole {
    return this.#role
  }

  /** The id of the partition change; 0 if none is tracked. */
  get id(): number {
    return this.#id
  }

  get copied(): CopyPosition {
    return this.#copied
  }

  /** Whether the backlog has overflowed and changes were dropped, so that the copying cannot be completed. */
  get isOverfull(): boolean {
    return this.#isOverfull
  }

  /** The number of changed documents that are not known to be copied. */
  get waiting(): number {
    return this.#changed.size
  }

  /**
   * Adopts the role that the space assigns to the partition. A new partition change resets the tracking. With `isFirst`, copies
   * received before the first record in the log count towards the same change.
   */
  follow(space: Space, isFirst = false): void {
    const role = this.partition === null ? 'serving' : partitionRole(space, this.partition)
    const id = role === 'serving' || role === 'replaced' ? 0 : (partitionChangeUnderWay(space)?.id ?? 0)
    this.#role = role
    if (id === this.#id) return
    this.#id = id
    this.#copied = {docid: 0, change: 0}
    this.#lastChange = 0
    this.#changed.clear()
    this.#isOverfull = false
    if (!isFirst || role !== 'incoming') this.#taken.clear()
  }

  /** Follows a record from the log even though `present` is newer, until the log has caught up with `present`. */
  catchUp(space: Space, present: Space): void {
    if (this.#behind === null || space.version < this.#behind) return
    const isFirst = this.#behind === 0
    this.#behind = space.version < present.version ? space.version : null
    this.follow(space, isFirst)
  }

  /** Notes that these documents may have changed. */
  note(documentIds: Iterable<string>): void {
    if (this.#role !== 'copied' || this.#isOverfull) return
    for (const id of documentIds) {
      this.#changed.delete(id)
      this.#changed.set(id, ++this.#lastChange)
    }
    if (this.#changed.size <= changedMax) return
    this.#changed.clear()
    this.#isOverfull = true
  }

  /** At most `count` changed documents after the one with the given number, in the order of their changes. */
  changesAfter(change: number, count: number): (readonly [documentId: string, change: number])[] {
    const found: (readonly [string, number])[] = []
    for (const entry of this.#changed) {
      if (entry[1] <= change) continue
      found.push(entry)
      if (found.length === count) break
    }
    return found
  }

  /** Drops the changes up to this position, which were copied. A position from an earlier leader may arrive late. */
  forget(id: number, {docid, change}: CopyPosition): void {
    if (id !== this.#id) return
    this.#copied = {docid: Math.max(docid, this.#copied.docid), change: Math.max(change, this.#copied.change)}
    for (const [document, number] of this.#changed) {
      if (number > change) break
      this.#changed.delete(document)
    }
  }

  /** Whether to accept a copy that the source read between these log indexes; if so, records `until`. */
  take(source: PartitionId, since: number, until: number): boolean {
    if (this.#role !== 'incoming' && this.#behind !== 0) return false
    if (since < (this.#taken.get(source) ?? 0)) return false
    // Only the target of a repartitioning receives copies.
    this.#role = 'incoming'
    this.#taken.set(source, until)
    return true
  }

  /** The part of a stored image that has the account; empty if there is none. */
  get stored(): {readonly transfer?: TransferImage; readonly behind?: Behind} {
    const behind =
      this.#behind === null ? {} : {behind: {version: this.#behind, role: this.#role, taken: [...this.#taken]}}
    if (this.#id === 0) return behind
    const transfer = {
      id: this.#id,
      copied: this.#copied,
      lastChange: this.#lastChange,
      changed: [...this.#changed],
      isOverfull: this.#isOverfull,
      taken: [...this.#taken],
    }
    return {transfer, ...behind}
  }
}
