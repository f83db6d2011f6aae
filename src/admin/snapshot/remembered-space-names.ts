import type {MetaReading} from '../../meta/reading.js'
import {metadataOf} from '../session/records/metadata-reader.js'
import type {Session} from '../session/session.js'
import {wholeMetadata} from './remembered-metadata.js'

/** The last known names of all spaces, as `db/space` by the keys of their records. Empty if this machine knows none. */
export async function rememberedSpaceNames(
  session: Session,
  current: MetaReading,
): Promise<ReadonlyMap<string, string>> {
  const copy = await wholeMetadata(session, current)
  if (copy === null) return new Map()
  const kvs = []
  for (const prefix of [copy.keys.dbPrefix, copy.keys.spacePrefix])
    for await (const kv of copy.scan(prefix)) kvs.push(kv)
  const {spaces, dbs} = metadataOf(copy, kvs)
  return new Map([...spaces.values()].map(({key, value}) => [key, `${dbs.get(value.db_id)?.value.name}/${value.name}`]))
}
