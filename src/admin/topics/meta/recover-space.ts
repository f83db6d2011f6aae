/**
 * Makes the record of a space anew from those that its replicas have stored. It also writes the deletion record of an
 * unfinished undelete. The masters complete that: they open the replicas and send them the new record.
 */
import type {DeletionRecord} from '../../../entity/deletion.js'
import {encodeJson, stringifyJson} from '../../../entity/json.js'
import {nameFault} from '../../../entity/names.js'
import {everyPartition, inDb} from '../../../entity/partition-change.js'
import type {Removal} from '../../../entity/removal.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {CodedError, notFound, paramError, refused} from '../../../errors/coded-error.js'
import {replicasOf} from '../../../master/spaces/space-removal.js'
import {decodeRecord} from '../../../meta/repository.js'
import {proposal} from '../../session/changes/proposal.js'
import type {Session} from '../../session/session.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import {type StoredSpace, storedSpaces} from '../../snapshot/stored-spaces.js'
import {type SpaceName, spaceNamed} from '../entities/space-row.js'
import type {PreparedAction} from '../nodes/prepared-action.js'
import {applyChange, type ChangedKey, ownKey, schemaObjections} from './record-change.js'

const neverDeleted = {aliases: [], time_stamp: 0, kept_until: 0}
/** A cancelled replica change: the masters remove a new member that is still a learner, keep a voter, and record raft's members. */
const interrupted = {id: 1, reason: 'change_member', state: 'cancelling', step: 'begin', waits_for: ''} as const
const pollMs = 200
const servingWithinMs = 30_000

/** `as` is DB/SPACE. Errors: NOT_FOUND if no server has the space; those of `recordsOf`; USAGE. */
export async function spaceFromServers(
  session: Session,
  word: string,
  as: string,
): Promise<PreparedAction<ChangedKey>> {
  const snapshot = await collectSnapshot(session)
  const {keys, spaces, revision} = snapshot.metadata
  const asked = ownKey(keys, word)
  const found = storedSpaces(snapshot).find(
    ({space: {db_id, id}}) => keys.space(db_id, id) === asked && !spaces.has(id),
  )
  if (found === undefined) {
    const detail = sentence`no server that responds has a space ${asked} that the metadata lacks`
    throw notFound(detail, 'vearchctl doctor VC109')
  }
  const {space, records} = recordsOf(snapshot, found, spaceNamed(as))
  const meta = await session.readingAt(revision)
  const changes = await Promise.all(records.map(async ([key, after]) => ({key, before: await meta.get(key), after})))
  const key = keys.space(space.db_id, space.id)
  const objections = schemaObjections(keys, key, encodeJson(space))
  if (found.lacking.length > 0) {
    const reason = sentence`not all replicas of partitions ${found.lacking.join(', ')} were found; a server that is down may have a newer record`
    objections.push({guard: 'down', reason})
  }
  if (found.dissenting.length > 0) {
    const reason = sentence`nodes ${found.dissenting.join(', ')} place the replicas differently; stop the servers that were down during a partitions restore`
    objections.push({guard: 'down', reason})
  }
  const step = `recover ${as} from its servers, with partitions ${space.partitions.map(({id}) => id).join(', ')}`
  return {
    plan: proposal('meta recover', [{step, subject: key}], {objections}),
    async apply(writer) {
      const written = await applyChange(writer, 'meta recover', changes)
      const warnings = await whenServing(session, keys.deletion(space.id, space.version))
      return {...written, rows: written.rows.filter((row) => row.key === key), warnings}
    },
  }
}

/** The keys and values to write. Errors: DB_NOT_EXIST; GUARD_FAILED if the name or a partition id is taken; PARAM_ERROR. */
function recordsOf(snapshot: ClusterSnapshot, found: StoredSpace, {db: db_name, space: name}: SpaceName) {
  const {metadata, partitions, takenAtMs} = snapshot
  const {keys, dbs, spaces} = metadata
  const fault = nameFault('db', db_name) ?? nameFault('space', name)
  if (fault !== null) throw paramError(fault)
  const named = [...dbs.values()].find(({value}) => value.name === db_name)?.value
  // A db that is lost gets its former id again, by which its other spaces find it.
  const db = named ?? {id: found.space.db_id, name: db_name}
  if (named === undefined && dbs.has(db.id))
    throw new CodedError('DB_NOT_EXIST', db_name, {hint: shellCommand`vearchctl db create ${db_name}`})
  if ([...spaces.values()].some(({value}) => value.db_id === db.id && value.name === name))
    throw refused(sentence`space ${`${db_name}/${name}`} already exists`, sentence`choose another name with --as`)
  // Every new member must be opened, because it may be the only one with the newest writes. A replica change can add only one
  // node, so any others are listed as replicas until that change records raft's members.
  const listed = found.space.partitions.map((one) => ({
    ...one,
    replicas: [...(one.replicas ?? []), ...(found.joining.get(one.id) ?? []).slice(1)],
  }))
  const stored = inDb({...found.space, partitions: listed}, db.id)
  // Until its first change, servers keep the record from before the space was enabled.
  const space = {...stored, name, enabled: true, version: stored.version + 1}
  const {id: space_id, uuid: space_uuid = '', db_id} = space
  const began = Math.floor(takenAtMs / 1_000)
  const change = {...interrupted, space_id, db_id, since: began, began}
  const changes = [...found.joining].flatMap(([partition_id, [add]]) => (add ? {...change, partition_id, add} : []))
  const pending = replicasOf(everyPartition(space), changes)
  const taken = pending.find(({partition: id}) => partitions.get(id)?.listing || partitions.get(id)?.isRemoved)
  if (taken !== undefined) throw refused(sentence`partition ${taken.partition} is deleted or belongs to another space`)
  const returning = space.partitions.map(({id}) => id)
  const deletion: DeletionRecord = {...neverDeleted, db_name, space, changes, pending, returning}
  const removal: Removal = {space_id, space_uuid, db_id, name, time_stamp: 0, pending: found.former}
  // As in a creation, the db is written even if it exists, which guards the name, and against a deletion of the db.
  const records: [key: string, value: string][] = [
    [keys.db(db_id), stringifyJson(db)],
    [keys.dbName(db_id), db_name],
    [keys.dbId(db_name), String(db_id)],
    [keys.space(db_id, space_id), stringifyJson(space)],
    [keys.deletion(space_id, space.version), stringifyJson(deletion)],
  ]
  if (found.former.length > 0) records.push([keys.removal(space_id), stringifyJson(removal)])
  return {space, records}
}

/** Returns a warning if the masters take long. */
async function whenServing(session: Session, key: string): Promise<Text[]> {
  for (let waitedMs = 0; ; waitedMs += pollMs) {
    const kv = await (await session.readingAt(null)).get(key)
    const {returning = []} = kv === null ? {} : decodeRecord<DeletionRecord>(kv.value)
    if (returning.length === 0) return []
    if (waitedMs >= servingWithinMs)
      return [sentence`partitions ${returning.join(', ')} do not serve yet; see vearchctl doctor`]
    await session.env.clock.sleep(pollMs, session.signal)
  }
}
