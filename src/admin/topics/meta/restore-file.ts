import {CodedError} from '../../../errors/coded-error.js'
import {sourceOf} from '../../../meta/reading.js'
import {contentBytes} from '../../session/content-bytes.js'
import type {Listing} from '../../session/listing.js'
import type {MetaKind} from '../../session/records/record-kinds.js'
import type {Session} from '../../session/session.js'
import {type Consequence, consequencesOf} from './consequences.js'
import type {PreparedChange} from './record-change.js'
import {afterwards, prepareRestore} from './restoration.js'

export interface RestoreFileOptions {
  readonly only: readonly MetaKind[] | null
  /** Uses the only cluster in the file, whatever its name. */
  readonly isRenamed: boolean
}

/** Errors: NOT_FOUND if the file does not contain the cluster; those of reading the file. */
export async function restoreFrom(
  session: Session,
  path: string,
  {only, isRenamed}: RestoreFileOptions,
): Promise<PreparedChange> {
  const {clustersIn, onlyCluster, readContent} = await import('../../../meta/offline/content-file.js')
  const content = readContent(await contentBytes(session.env.disk, path, session.target), {path, revision: null})
  const live = await session.reading()
  const {cluster} = live.keys
  const from = isRenamed ? onlyCluster(content, path) : cluster
  if (!clustersIn(content).includes(from)) {
    throw new CodedError(
      'NOT_FOUND',
      `${path} does not contain cluster ${cluster}, only ${clustersIn(content).join(', ')}`,
      {
        hint: 'to restore it under the name of this cluster: --rename-cluster',
      },
    )
  }
  let aliveServers = 0
  for await (const _ of live.scan(live.keys.serverPrefix, {keysOnly: true})) aliveServers += 1
  return prepareRestore(live, {content, from}, {only, aliveServers})
}

/**
 * The exit status is `critical` if the restoration would cause the loss of a last copy, and `degraded` if it would
 * cause any other action that is not already due.
 */
export async function simulateRestore(session: Session, prepared: PreparedChange): Promise<Listing<Consequence>> {
  const live = await session.reading()
  const rows = await consequencesOf(session, await afterwards(live, prepared))
  const fresh = rows.filter(({isNew}) => isNew)
  const exit = fresh.some(({isLastCopy}) => isLastCopy) ? 'critical' : fresh.length > 0 ? 'degraded' : 'ok'
  return {rows, source: sourceOf(live), warnings: [], exit}
}
