/** What this machine knows of records that the metadata has lost, from its copy of the metadata and its log of backups. */

import type {NodeId} from '../../entity/ids.js'
import type {Server} from '../../entity/server.js'
import {shellCommand} from '../../entity/shell-word.js'
import type {MetaReading} from '../../meta/reading.js'
import type {Metadata} from '../session/records/metadata.js'
import {recordsUnder} from '../session/records/records.js'
import type {Session} from '../session/session.js'
import {newestMetadataBackup} from './backup-log.js'
import {spaceName} from './cluster-snapshot.js'
import {wholeMetadata} from './remembered-metadata.js'
import type {FormerRecords} from './snapshot-facts.js'

export async function formerRecords(session: Session, current: MetaReading): Promise<FormerRecords> {
  const [copy, backup] = await Promise.all([wholeMetadata(session, current), newestMetadataBackup(session)])
  const ofBackup = backup === null ? null : shellCommand`vearchctl meta restore ${backup.file}`
  if (copy === null) return {partitions: [], seenAtMs: 0, restore: ofBackup}
  const records = await recordsUnder(copy, [copy.keys.partitionPrefix])
  const partitions = [...records.partitions.keys()]
  const {rememberedAtMs: seenAtMs, path} = copy
  const seen = {partitions, seenAtMs, path}
  if (partitions.length === 0 || (backup !== null && backup.atMs >= seenAtMs)) return {...seen, restore: ofBackup}
  // The copy has no accounts.
  const accounts = ofBackup === null ? '' : `; ${ofBackup} --only users,roles`
  return {...seen, restore: shellCommand`vearchctl meta restore ${path}` + accounts}
}

/** The last known names of all spaces, as `db/space` by the keys of their records. Empty if this machine knows none. */
export async function formerSpaceNames(session: Session, current: MetaReading): Promise<ReadonlyMap<string, string>> {
  const copy = await wholeMetadata(session, current)
  if (copy === null) return new Map()
  const metadata = await recordsUnder(copy, [copy.keys.dbPrefix, copy.keys.spacePrefix])
  return new Map([...metadata.spaces.values()].map(({key, value}) => [key, spaceName({metadata}, value)]))
}

/** See `Metadata.formerServers`; undefined if no such server is found. */
export async function formerServers(
  session: Session,
  current: MetaReading,
  {servers, failServers, partitions, revision}: Metadata,
): Promise<Metadata['formerServers']> {
  const listed = new Set([...partitions.values()].flatMap(({value}) => value.replicas ?? []))
  const missing = [...listed].filter((node) => !servers.has(node) && !failServers.has(node))
  const found = new Map<NodeId, Server>()
  const lookIn = async (past: MetaReading | null) => {
    const records = past === null ? null : await recordsUnder(past, [past.keys.serverPrefix]).catch(() => null)
    for (const [node, {value}] of records?.servers ?? [])
      if (missing.includes(node) && !found.has(node)) found.set(node, value)
    return records !== null
  }
  // Steps back through the history of etcd, twice as far each time, until that was compacted.
  for (let back = 1; back < revision && found.size < missing.length; back *= 2)
    if (!(await lookIn(await session.readingAt(revision - back)))) break
  if (found.size < missing.length) await lookIn(await wholeMetadata(session, current))
  return found.size === 0 ? undefined : found
}
