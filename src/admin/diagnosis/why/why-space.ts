import type {PartitionId} from '../../../entity/ids.js'
import {everyPartition, partitionChangeUnderWay} from '../../../entity/partition-change.js'
import {sentence} from '../../../entity/sentence.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {isBeingCreated, type Space} from '../../../entity/space.js'
import {CodedError, paramError} from '../../../errors/coded-error.js'
import {texts} from '../../messages/message.js'
import type {StoredRecord} from '../../session/records/metadata.js'
import {type ClusterSnapshot, dbNameOf, spaceName} from '../../snapshot/cluster-snapshot.js'
import {docsOf} from '../../snapshot/observed-partition.js'
import {type LostSpace, lostSpaces} from '../../snapshot/replica-facts.js'
import {partitionHealth, partitionStates} from '../../snapshot/states/partition-health.js'
import {type Cause, cause, keyEvidence, ofPartition, ofSpace, recordEvidence} from '../finding.js'
import {causesOf, findingsAbout, isFault} from './cause.js'
import {whyPartition} from './why-partition.js'

const say = texts({
  'why.space': 'space {space}: {ok} of {count} {count|partition|partitions} ok',
  'why.space.creating': 'it is being created; it is available when every partition has a leader',
  'why.space.changing':
    '{made|partition|partitions} {made} {made|is|are} being made for it[, to take the place of {replaces}]',
  'why.space.disabled': 'it was disabled by an administrator',
  'why.space.missing': 'there is no valid record of space {space}',
  'why.space.stranded':
    'the record {key} of a space is missing: no request reaches {partitions|partition|partitions} {partitions} with {docs} {docs|document|documents}',
  'why.space.damaged':
    'the record {key} of a space is damaged: routers that start now do not find {partitions|partition|partitions} {partitions} with {docs} {docs|document|documents}',
})

/** Only the worst unhealthy partitions are explained. */
const partitionsMax = 10

export function whySpace(snapshot: ClusterSnapshot, space: StoredRecord<Space>): Cause {
  const {partitions, version, enabled, partition_num} = space.value
  const name = spaceName(snapshot, space.value)
  const change = partitionChangeUnderWay(space.value)
  const hasFault = (id: PartitionId) => findingsAbout(ofPartition(id), snapshot).some(isFault)
  const unhealthy = everyPartition(space.value)
    .flatMap(({id}) => snapshot.partitions.get(id) ?? [])
    .map((observed) => ({id: observed.id, state: partitionHealth(observed, snapshot).state}))
    .filter(({id, state}) => state !== 'ok' || hasFault(id))
    .sort((a, b) => partitionStates.indexOf(a.state) - partitionStates.indexOf(b.state))
  const because: Cause[] = []
  if (isBeingCreated(space.value)) because.push(cause(say('why.space.creating'), {next: 'vearchctl locks list'}))
  if (change !== null) {
    const made = change.partitions.map(({id}) => id)
    because.push(cause(say('why.space.changing', {made, replaces: change.replaces ?? []})))
  }
  if (version > 1 && enabled === false) because.push(cause(say('why.space.disabled')))
  because.push(...causesOf(findingsAbout(ofSpace(name), snapshot)))
  because.push(...unhealthy.slice(0, partitionsMax).map(({id}) => whyPartition(snapshot, id)))
  const ok = partitions.filter(({id}) => !unhealthy.some((one) => one.id === id)).length
  return cause(say('why.space', {space: name, ok, count: partitions.length}), {
    evidence: [recordEvidence(space, {version, enabled, partition_num, replica_num: space.value.replica_num})],
    because,
    next: unhealthy.length > partitionsMax ? shellCommand`vearchctl partitions list --space ${name} --unhealthy` : null,
  })
}

/**
 * Explains a space whose record is damaged, or missing although its partitions have theirs. Null if there is no such space.
 * Without its last known name, it may be any space of its database.
 */
export function whyLostSpace(snapshot: ClusterSnapshot, wanted: string): Cause | null {
  const {metadata, partitions, spaceNames} = snapshot
  const [, db = null] = wanted.split('/').reverse()
  const isWanted = ({key}: LostSpace) => {
    const known = spaceNames?.get(key)
    if (known !== undefined) return [known, known.split('/')[1]].includes(wanted)
    const parsed = metadata.keys.parse(key)
    const dbName = parsed.kind === 'space' ? dbNameOf(metadata, parsed.dbId) : null
    return db === null || [null, db].includes(dbName)
  }
  const found = lostSpaces(snapshot).filter(isWanted)
  if (found.length === 0) return null
  const because = found.map(({key, isDamaged, partitions: ids}) => {
    const counts = ids.flatMap((id) => partitions.get(id) ?? []).map((observed) => docsOf(observed) ?? 0)
    const docs = counts.reduce((sum, count) => sum + count, 0)
    const message = say(isDamaged ? 'why.space.damaged' : 'why.space.stranded', {key, partitions: ids, docs})
    const record = isDamaged ? (metadata.broken.get(key)?.reason ?? '') : null
    const says = keyEvidence(snapshot, key, {record})
    return cause(message, {evidence: [says], next: shellCommand`vearchctl meta recover ${key}`})
  })
  return cause(say('why.space.missing', {space: wanted}), {because})
}

export function hasSpace(snapshot: ClusterSnapshot, wanted: string): boolean {
  return spacesNamed(snapshot, wanted).length > 0
}

function spacesNamed(snapshot: ClusterSnapshot, wanted: string): readonly StoredRecord<Space>[] {
  return [...snapshot.metadata.spaces.values()].filter(
    ({value}) => spaceName(snapshot, value) === wanted || value.name === wanted,
  )
}

/** Finds a space by `db/space`, or by `space` if that is unique. Errors: SPACE_NOT_EXIST, PARAM_ERROR. */
export function spaceToExplain(snapshot: ClusterSnapshot, wanted: string): StoredRecord<Space> {
  const found = spacesNamed(snapshot, wanted)
  const exact = found.find(({value}) => spaceName(snapshot, value) === wanted)
  const [first] = found
  if (first === undefined) throw new CodedError('SPACE_NOT_EXIST', wanted, {hint: 'vearchctl space list'})
  if (exact === undefined && found.length > 1) {
    const names = found.map(({value}) => spaceName(snapshot, value)).join(', ')
    throw paramError(sentence`${wanted} is ambiguous: ${names}`, {hint: sentence`write it as DB/SPACE`})
  }
  return exact ?? first
}
