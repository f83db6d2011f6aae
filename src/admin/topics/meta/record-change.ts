/**
 * Changes of single records by hand: the proposal, and the changes of keys that carry it out.
 *
 * Each change is made against what was read, because the writer compares every key's revision. In addition, `put` asks
 * for the operator's expectation (a revision, a value or absence), because the new value may be based on an old look at
 * the record.
 */

import {Buffer} from 'node:buffer'
import {sentence, type Text} from '../../../entity/sentence.js'
import {shellWord} from '../../../entity/shell-word.js'
import {misuse, notFound, refused} from '../../../errors/coded-error.js'
import type {Keys} from '../../../meta/keys.js'
import {keyValuesUnder, type MetaReading} from '../../../meta/reading.js'
import type {KeyValue} from '../../../meta/store.js'
import {counted} from '../../messages/message.js'
import type {Change, GuardedWriter} from '../../session/changes/guarded-writer.js'
import {type Objection, type Proposal, type ProposedStep, proposal} from '../../session/changes/proposal.js'
import type {Listing} from '../../session/listing.js'
import {objectOrNull, objectsAmong} from '../../session/loose-json.js'
import type {Capability} from '../../session/product/capabilities.js'
import {asWritten, valueFault} from '../../session/records/metadata-reader.js'
import {recordsUnder} from '../../session/records/records.js'
import {recordsAlone} from '../../snapshot/cluster-snapshot.js'
import type {PreparedAction} from '../nodes/prepared-action.js'
import {shownValue, wholeKey} from './show-meta.js'

/** What the operator expects to find at the key. */
export type ExpectedRecord =
  | {readonly is: 'revision'; readonly revision: number}
  | {readonly is: 'value'; readonly value: Uint8Array}
  | {readonly is: 'absent'}

/** A proposal with the changes of keys that carry it out. */
export interface PreparedChange extends PreparedAction<ChangedKey> {
  readonly changes: readonly Change[]
}

export interface ChangedKey {
  readonly key: string
  readonly change: 'put' | 'deleted'
  readonly revision: number
  /** Identifies the change in the journal, and for `meta undo`. */
  readonly txn: string
}

/** etcd's limit for one transaction. */
export const keysMax = 128

/** The whole key for a change. Errors: USAGE for a key of another cluster. */
export function ownKey(keys: Keys, asked: string): string {
  const key = wholeKey(keys, asked)
  if (key.startsWith(keys.all) && key.length > keys.all.length) return key
  throw misuse(`${key} is not a key of cluster ${keys.cluster}`, `its keys start with ${keys.all}`)
}

export interface RecordPut extends Pick<KeyValue, 'key' | 'value' | 'lease'> {
  /** Null overwrites any value. */
  readonly expectation: ExpectedRecord | null
}

/** Errors: GUARD_FAILED if the expectation is wrong; USAGE for a key of another cluster. */
export async function preparePut(meta: MetaReading, request: RecordPut): Promise<PreparedChange> {
  const key = ownKey(meta.keys, request.key)
  const before = await meta.get(key)
  const objections = schemaObjections(meta.keys, key, request.value)
  if (request.expectation === null) {
    const reason = 'the expected current value is missing (--if-rev, --if-absent or --if-value)'
    objections.unshift({guard: 'blind', reason})
  } else requireExpected(key, before, request.expectation)
  const lease = request.lease ?? before?.lease ?? undefined
  const change = {key, before, after: request.value, ...(lease === undefined ? {} : {lease})}
  return preparedChange('meta put', meta, [change], {objections})
}

/**
 * With a `count`, deletes all keys that begin with `asked`, of which there must be exactly this number. `needs` says what stops
 * working without the records. Errors: NOT_FOUND; GUARD_FAILED if the number of keys is not the expected one or exceeds a
 * transaction; USAGE.
 */
export async function prepareDelete(
  meta: MetaReading,
  asked: string,
  count: number | null,
): Promise<PreparedChange & {readonly needs: readonly Text[]}> {
  const key = ownKey(meta.keys, asked)
  const found = count === null ? [await meta.get(key)].filter((kv) => kv !== null) : await keyValuesUnder(meta, key)
  if (count !== null && found.length !== count) {
    const detail = `${counted(found.length, 'key starts', 'keys start')} with ${key}, not ${count}`
    throw refused(detail, `to list them: vearchctl meta tree ${shellWord(key)}`)
  }
  if (found.length === 0) throw notFound(sentence`key ${key} does not exist`, 'vearchctl meta tree')
  if (found.length > keysMax) {
    throw refused(
      `${found.length} keys are too many for one transaction (limit: ${keysMax})`,
      'delete them in parts, with longer prefixes',
    )
  }
  const changes = found.map((kv) => ({key: kv.key, before: kv, after: null}))
  return {...preparedChange('meta delete', meta, changes, {isDestructive: true}), needs: await needs(meta, found)}
}

/** Most records can be deleted without a look at the others. */
const neededKinds: ReadonlySet<string> = new Set(['space', 'partition', 'db', 'sequence', 'server', 'user'])
/** No more than this are named. */
const needsShownMax = 5

async function needs(meta: MetaReading, found: readonly KeyValue[]): Promise<readonly Text[]> {
  const {keys} = meta
  const candidates = found.filter(({key}) => neededKinds.has(keys.parse(key).kind))
  if (candidates.length === 0) return []
  const {needOf} = await import('./record-need.js')
  const snapshot = recordsAlone(await recordsUnder(meta, [keys.all]))
  const reasons = candidates.flatMap(({key}) => needOf(key, snapshot) ?? [])
  const more = reasons.length - needsShownMax
  return more > 0 ? [...reasons.slice(0, needsShownMax), sentence`${more} more of them are in use`] : reasons
}

export async function applyChange(
  writer: GuardedWriter,
  action: string,
  changes: readonly Change[],
): Promise<Listing<ChangedKey>> {
  const {txn, value: revision} = await writer.apply(action, changes)
  const rows = changes.map(
    ({key, after}): ChangedKey => ({key, change: after === null ? 'deleted' : 'put', revision, txn}),
  )
  return {rows, source: null, warnings: []}
}

/** The proposal has one step for each key. */
export function preparedChange(
  action: string,
  meta: Pick<MetaReading, 'keys'>,
  changes: readonly Change[],
  rest: Partial<Proposal> = {},
): PreparedChange {
  const steps = changes.map((change) => stepOf(meta, change))
  const plan = proposal(action, steps, {needs: needsOf(meta.keys, changes), ...rest})
  return {plan, changes, apply: (writer) => applyChange(writer, action, changes)}
}

/** What the cluster must be able to do, so that these changes by hand cost no data. */
function needsOf(keys: Keys, changes: readonly Change[]): Capability[] {
  const unlists = ({key, before, after}: Change) => {
    if (before === null || !['space', 'partition'].includes(keys.parse(key).kind)) return false
    const kept = new Set(after === null ? [] : replicasIn(Buffer.from(after)))
    return replicasIn(before.value).some((replica) => !kept.has(replica))
  }
  return changes.some(unlists) ? ['keepUnlistedReplica'] : []
}

/** The replicas that the record of a space or of a partition lists, as `partition/node`. */
function replicasIn(value: Uint8Array): string[] {
  const record = objectOrNull(value) ?? {}
  return [record, ...objectsAmong(record.partitions)].flatMap(({id, replicas}) =>
    Array.isArray(replicas) ? replicas.map((node) => `${id}/${node}`) : [],
  )
}

export function schemaObjections(keys: Keys, key: string, value: Uint8Array): Objection[] {
  const fault = valueFault(keys, asWritten(key, value))
  return fault === null ? [] : [{guard: 'schema', reason: sentence`the value is invalid for ${key}: ${fault}`}]
}

export function stepOf({keys}: Pick<MetaReading, 'keys'>, {key, before, after}: Change): ProposedStep {
  const bytes = typeof after === 'string' ? Buffer.from(after) : after
  return {
    step: `${bytes === null ? 'delete' : before === null ? 'create' : 'change'} ${key}`,
    subject: key,
    before: before === null ? null : shownValue(keys, key, before.value),
    after: bytes === null ? null : shownValue(keys, key, bytes),
  }
}

function requireExpected(key: string, before: KeyValue | null, expectation: ExpectedRecord): void {
  const found = before === null ? 'does not exist' : `is at revision ${before.modRevision}`
  const fail = (wanted: string) =>
    refused(`${key} ${found}, ${wanted}`, sentence`check the current value: vearchctl meta get ${shellWord(key)}`)
  if (expectation.is === 'absent' && before !== null) throw fail('but should not exist')
  if (expectation.is === 'revision' && before?.modRevision !== expectation.revision)
    throw fail(`not at ${expectation.revision}`)
  if (expectation.is === 'value' && (before === null || !Buffer.from(before.value).equals(expectation.value)))
    throw fail('but does not have the expected value')
}
