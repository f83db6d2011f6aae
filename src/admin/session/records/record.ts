/** A record of the metadata as it was read. */
import type {LeaseId} from '../../../meta/store.js'

export interface StoredRecord<T> {
  readonly value: T
  readonly key: string
  readonly createRevision: number
  readonly modRevision: number
  readonly lease: LeaseId | null
}

/**
 * A record whose value does not have the shape that its key requires. It is kept, so that it can be inspected and
 * repaired.
 */
export interface UnreadableRecord extends Omit<StoredRecord<Uint8Array>, 'lease'> {
  readonly reason: string
}
