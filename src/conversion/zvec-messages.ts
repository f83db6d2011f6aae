/** What a server and the process that reads zvec's files send each other. Each request has one answer. */
import type {StoredDocument} from '../entity/document.js'
import type {Space} from '../entity/space.js'

export type ZvecRequest =
  /** Begins a reading, and asks for its first documents. */
  | {readonly kind: 'first'; readonly directory: string; readonly space: Pick<Space, 'space_properties'>}
  | {readonly kind: 'next'}

export type ZvecAnswer =
  /** There are no documents after the last ones. */
  | {readonly kind: 'documents'; readonly documents: readonly StoredDocument[]}
  /** `unloadable`: zvec does not run on this machine. */
  | {readonly kind: 'unreadable' | 'unloadable'; readonly reason: string}
