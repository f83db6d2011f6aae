/**
 * The change tracking of a partition that is the source or a target of a repartitioning. It is a part of
 * the replicated state, so every leader can go on with the copying.
 *
 * - A partition that is copied notes the ids of all documents that change, each with a number that only grows. A
 *   document that changes again gets a new number. What has been copied is forgotten by a command of the log.
 * - A partition that comes in remembers for each source up to which entry of the source's log it has documents. A copy
 *   that was read earlier than the last one, and arrives late, is refused.
 * - A replica that joins later begins with a newer record of the space than its log. What it takes and refuses depends on
 *   the records in the log all the same, as it did for the others. Before the first of them it takes everything.
 */
import type {PartitionId} from '../../entity/ids.js'
import {type PartitionRole, partitionChangeUnderWay, partitionRole} from '../../entity/partition-change.js'
import type {Space} from '../../entity/space.js'

/** With a larger backlog, the copying is aborted, because the account is kept in memory. */
const changedMax = 2_000_000

/** From this backlog on, writes are throttled, so that copying keeps up. */
const waitingFreely = 10_000
const slowdownMsMax = 5_000

/** How long an upsert waits in a partition that is copied. */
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

/** Up to which entry of the log of each source its documents were taken. */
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
  /** Names the change of partitions. */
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

  /** Names the change of partitions; 0 if there is no account. */
  get id(): number {
    return this.#id
  }

  get copied(): CopyPosition {
    return this.#copied
  }

  /** Whether changes were lost from the account, so that the copying cannot be completed. */
  get isOverfull(): boolean {
    return this.#isOverfull
  }

  /** The number of changed documents that are not known to be copied. */
  get waiting(): number {
    return this.#changed.size
  }

  /**
   * Takes the role that the space gives the partition. A new change of partitions begins a new account. With `isFirst`, what
   * was taken before the first record in the log belongs to the same change.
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

  /** Follows a record in the log, even if `present` is newer, until the log has caught up with that. */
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

  /** Everything up to this position was copied. A position of an earlier leader may come late. */
  forget(id: number, {docid, change}: CopyPosition): void {
    if (id !== this.#id) return
    this.#copied = {docid: Math.max(docid, this.#copied.docid), change: Math.max(change, this.#copied.change)}
    for (const [document, number] of this.#changed) {
      if (number > change) break
      this.#changed.delete(document)
    }
  }

  /** Whether documents of the source that were read at these entries of its log may be taken; notes them if so. */
  take(source: PartitionId, since: number, until: number): boolean {
    if (this.#role !== 'incoming' && this.#behind !== 0) return false
    if (since < (this.#taken.get(source) ?? 0)) return false
    // Only a partition that takes the place of others has documents to take.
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
