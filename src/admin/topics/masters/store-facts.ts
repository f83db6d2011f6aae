import {CodedError} from '../../../errors/coded-error.js'
import type {MetaStatus} from '../../../meta/store.js'
import {type ClusterSnapshot, reportsAmong} from '../../snapshot/cluster-snapshot.js'

/** The metadata store's own status. */
export interface StoreFacts extends Pick<MetaStatus, 'endpoint' | 'backend' | 'version' | 'dbBytes' | 'revision'> {
  /** What a store without history would hold. */
  readonly contentBytes: number
  /** Alarms and connection failures of the store's members, as far as a master reports them. */
  readonly errors: readonly string[]
}

/** Errors: META_UNREACHABLE. */
export function storeFacts({store, masters, metadata}: ClusterSnapshot): StoreFacts {
  if (!store.answered) throw new CodedError('META_UNREACHABLE', `${metadata.place}: ${store.noAnswer.detail}`)
  const {endpoint, backend, version, dbBytes, revision} = store.value
  const members = reportsAmong(masters).flatMap(({memberErrors}) => memberErrors)
  const errors = members.flatMap(({id, errors: of}) => of.map((error) => `${id}: ${error}`))
  return {endpoint, backend, version, dbBytes, contentBytes: metadata.bytes, revision, errors: [...new Set(errors)]}
}
