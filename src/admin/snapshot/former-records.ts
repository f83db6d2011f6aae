import {shellCommand} from '../../entity/shell-word.js'
import type {MetaReading} from '../../meta/reading.js'
import {metadataOf} from '../session/records/metadata-reader.js'
import type {Session} from '../session/session.js'
import {newestMetadataBackup} from './backup-log.js'
import {wholeMetadata} from './remembered-metadata.js'
import type {FormerRecords} from './snapshot-facts.js'

export async function formerRecords(session: Session, current: MetaReading): Promise<FormerRecords> {
  const [copy, backup] = await Promise.all([wholeMetadata(session, current), newestMetadataBackup(session)])
  const ofBackup = backup === null ? null : shellCommand`vearchctl meta restore ${backup.file}`
  if (copy === null) return {partitions: [], seenAtMs: 0, restore: ofBackup}
  const kvs = []
  for await (const kv of copy.scan(copy.keys.partitionPrefix)) kvs.push(kv)
  const partitions = [...metadataOf(copy, kvs).partitions.keys()]
  const {rememberedAtMs: seenAtMs, path} = copy
  const seen = {partitions, seenAtMs, path}
  if (partitions.length === 0 || (backup !== null && backup.atMs >= seenAtMs)) return {...seen, restore: ofBackup}
  // The copy has no accounts.
  const accounts = ofBackup === null ? '' : `; ${ofBackup} --only users,roles`
  return {...seen, restore: shellCommand`vearchctl meta restore ${path}` + accounts}
}
