/**
 * The metadata at a point in time that the operator names: `live`, a revision (`@88`), a time (`@2h-ago`), another
 * context, or a file. A file is an etcd snapshot or a backup, at its last revision or at another one (`prod.db@88`).
 */

import {basename} from 'node:path'
import {sentence} from '../../../entity/sentence.js'
import {notFound} from '../../../errors/coded-error.js'
import {Keys} from '../../../meta/keys.js'
import {ContentReading, type MetaReading} from '../../../meta/reading.js'
import {Connections} from '../../session/connections.js'
import type {Contexts} from '../../session/contexts/contexts.js'
import {chooseTarget} from '../../session/contexts/target.js'
import {Session} from '../../session/session.js'
import {contentBytes} from '../../session/text-file.js'

export interface PointInTime {
  readonly reading: MetaReading
  /**
   * Whether the metadata comes from the session's own cluster, at any revision. Only then are its revisions those of
   * the cluster.
   */
  readonly isOfCluster: boolean
  /** Closes the connections that were opened for this reading only. */
  close(): Promise<void>
}

/** Errors: NOT_FOUND if the name is neither a context nor a file; those of reading the file. */
export async function pointInTimeNamed(session: Session, contexts: Contexts, name: string): Promise<PointInTime> {
  const close = async () => {}
  const own = await ownReading(session, name)
  if (own !== null) return {reading: own, isOfCluster: session.target.snapshot === null, close}
  const known = await contexts.targets()
  if (!known.has(name)) return {reading: await fileReading(session, name), isOfCluster: false, close}
  const target = chooseTarget({named: name, flags: {}, environment: {}, inUse: null, contexts: known})
  const other = new Session(new Connections(target, session.connections.env), session.options)
  return {reading: await other.reading(), isOfCluster: false, close: () => other.close()}
}

/** Null unless the name is `live`, a revision or a time. */
async function ownReading(session: Session, name: string): Promise<MetaReading | null> {
  if (name === 'live') return session.readingAt(null)
  const [, when] = /^@(.+)$/.exec(name) ?? []
  if (when === undefined) return null
  return /^\d+$/.test(when) ? session.readingAt(Number(when)) : session.readingAsOf(when)
}

async function fileReading(session: Session, name: string): Promise<MetaReading> {
  const [, path = name, revision] = /^(.+)@(\d+)$/.exec(name) ?? []
  const {disk} = session.env
  if (!(await disk.exists(path))) {
    throw notFound(sentence`${name} is not live, @REVISION, @TIME, a context or a file`, 'vearchctl context list')
  }
  const {readContent, onlyCluster} = await import('../../../meta/offline/content-file.js')
  const content = readContent(await contentBytes(disk, path, session.target), {
    path,
    revision: revision === undefined ? null : Number(revision),
  })
  const cluster = session.target.cluster ?? onlyCluster(content, path)
  return new ContentReading(new Keys(cluster), `file ${basename(path)}`, content)
}
