/**
 * Makes the record of a space anew from those that its replicas have stored. It is written like an undelete, with a
 * deletion record that is returning, so the masters open the replicas and tell them the record.
 */
import {Buffer} from 'node:buffer'
import type {DeletionRecord} from '../../../entity/deletion.js'
import {stringifyJson} from '../../../entity/json.js'
import {nameFault} from '../../../entity/names.js'
import {everyPartition, inDb} from '../../../entity/partition-change.js'
import type {Removal} from '../../../entity/removal.js'
import {sentence} from '../../../entity/sentence.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {CodedError, paramError, refused} from '../../../errors/coded-error.js'
import type {Session} from '../../session/session.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import {storedSpaces} from '../../snapshot/stored-spaces.js'
import {spaceNamed} from '../entities/space-row.js'
import {ownKey, type PreparedChange, preparedChange, schemaObjections} from './record-change.js'

const neverDeleted = {aliases: [], changes: [], time_stamp: 0, kept_until: 0}

/** `as` is DB/SPACE. Errors: NOT_FOUND if no server has the space, or the db does not exist; GUARD_FAILED; USAGE. */
export async function spaceFromServers(session: Session, word: string, as: string): Promise<PreparedChange> {
  const snapshot = await collectSnapshot(session)
  const {keys, dbs, spaces, revision} = snapshot.metadata
  const [asked, {db: db_name, space: name}] = [ownKey(keys, word), spaceNamed(as)]
  const found = storedSpaces(snapshot).find(({space}) => keys.space(space.db_id, space.id) === asked)
  if (found === undefined) {
    const detail = sentence`no server that responds has a space ${asked} that the metadata lacks`
    throw new CodedError('NOT_FOUND', detail, {hint: 'vearchctl doctor VC109'})
  }
  const db = [...dbs.values()].find(({value}) => value.name === db_name)
  if (db === undefined)
    throw new CodedError('DB_NOT_EXIST', db_name, {hint: shellCommand`vearchctl db create ${db_name}`})
  const fault = nameFault('space', name)
  if (fault !== null) throw paramError(fault)
  if ([...spaces.values()].some(({value}) => value.db_id === db.value.id && value.name === name))
    throw refused(sentence`space ${as} already exists`, sentence`choose another name with --as`)
  // Until its first change, servers keep the record from before the space was enabled.
  const space = {...inDb(found.space, db.value.id), name, enabled: true, version: found.space.version + 1}
  const pending = everyPartition(space).map(({id, replicas = []}) => ({partition: id, nodes: replicas}))
  for (const {partition} of pending) {
    const {listing = null, isRemoved = false} = snapshot.partitions.get(partition) ?? {}
    if (listing !== null || isRemoved)
      throw refused(
        sentence`partition ${partition} is deleted or belongs to another space`,
        'vearchctl space list --deleted',
      )
  }
  const returning = space.partitions.map(({id}) => id)
  const deletion: DeletionRecord = {...neverDeleted, db_name, space, pending, returning}
  const [key, after] = [keys.space(space.db_id, space.id), stringifyJson(space)]
  const meta = await session.readingAt(revision)
  const changes = [
    // As in a creation, the db's record guards the name, and against a deletion of the db.
    {key: db.key, before: await meta.get(db.key), after: stringifyJson(db.value)},
    {key, before: await meta.get(key), after},
    {key: keys.deletion(space.id, space.version), before: null, after: stringifyJson(deletion)},
  ]
  if (found.former.length > 0) {
    const {id: space_id, uuid: space_uuid = '', db_id} = space
    const removal: Removal = {space_id, space_uuid, db_id, name, time_stamp: 0, pending: found.former}
    changes.push({key: keys.removal(space_id), before: null, after: stringifyJson(removal)})
  }
  const objections = schemaObjections(keys, key, Buffer.from(after))
  if (found.lacking.length > 0) {
    const reason = sentence`no server that responds has partitions ${found.lacking.join(', ')}; one that is down may have a newer record`
    objections.push({guard: 'down', reason})
  }
  return preparedChange('meta recover', meta, changes, {objections})
}
