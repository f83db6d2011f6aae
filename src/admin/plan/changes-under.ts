/**
 * The changes of the metadata since a plan was made or last approved. They concern the records in the plan's
 * preconditions, and the servers that it names, which may have appeared, disappeared, failed or been cordoned.
 *
 * A server's own record changes with every replica that it gets, so only its existence is compared. In the record of a
 * partition, what its leader reports by itself does not count, unless the plan writes that record. Who leads counts only
 * for a transfer of the leadership.
 */
import type {NodeId} from '../../entity/ids.js'
import {isObject, jsonOrNull, stringifyJson} from '../../entity/json.js'
import {tolerating} from '../../errors/coded-error.js'
import type {MetaReading} from '../../meta/reading.js'
import type {KeyValue} from '../../meta/store.js'
import type {Message} from '../messages/message.js'
import {changedRecordMessage} from '../session/changes/changed-record.js'
import type {JournalledChange} from '../session/changes/journal.js'
import {each} from '../snapshot/asking.js'
import type {Plan, Precondition, Step} from './plan.js'

const reportedFields: readonly string[] = ['resourceExhausted', 'update_time', 'term', 'status']

export interface ChangesUnder {
  /** Changes that forbid applying the plan. */
  readonly broken: readonly Message[]
  /** Changes that do not forbid it, but that the operator should know of. */
  readonly notes: readonly Message[]
  /** The revisions of records in preconditions that have changed without an effect on the plan. */
  readonly harmless: ReadonlyMap<string, number>
}

export interface UnderOptions {
  /** The first step that has not begun. */
  readonly fromStep: number
  /** The metadata when the plan was made. Records that it cannot provide any more are not compared. */
  readonly then: MetaReading
  readonly now: MetaReading
  readonly journal: readonly JournalledChange[]
}

export async function changesUnder(plan: Plan, options: UnderOptions): Promise<ChangesUnder> {
  const {fromStep, now} = options
  // The first read determines the revision of all later ones.
  await now.get(now.keys.sequence('node'))
  const remaining = plan.steps.slice(fromStep)
  const transferred = new Set(
    remaining.flatMap((step) => (step.do === 'transferLeader' ? now.keys.partition(step.partition) : [])),
  )
  const conditions = plan.preconditions.filter(({step}) => step >= fromStep)
  const harmless = new Map<string, number>()
  const broken = await each(conditions, async (condition) => {
    const isWritten = plan.steps[condition.step]?.do === 'writeRecord'
    const ignored = new Set(transferred.has(condition.key) ? reportedFields : [...reportedFields, 'leader_name'])
    const found = await breach(condition, isWritten ? null : ignored, options)
    if (typeof found !== 'number') return found
    harmless.set(condition.key, found)
    return null
  })
  const conditional = new Set(plan.preconditions.map(({key}) => key))
  const nodes = [...new Set(remaining.flatMap(nodesOf))]
  const {keys} = now
  const related = nodes.flatMap((node) => [keys.server(node), keys.failServer(node), keys.cordon(node)])
  const unconditional = related.filter((key) => !conditional.has(key))
  const notes = await each(unconditional, (key) => note(key, options))
  return {broken: broken.filter((one) => one !== null), notes: notes.filter((one) => one !== null), harmless}
}

/**
 * Returns null if the precondition holds, and the new revision if only `ignored` fields have changed. If they are null,
 * every change counts.
 */
async function breach(
  {key, modRevision}: Precondition,
  ignored: ReadonlySet<string> | null,
  {then, now, journal}: UnderOptions,
): Promise<Message | number | null> {
  const is = await now.get(key)
  if ((is?.modRevision ?? 0) === modRevision) return null
  const was = modRevision === 0 ? null : await readOld(key, then)
  if (ignored !== null && was && is && textWithout(was, ignored) === textWithout(is, ignored)) return is.modRevision
  const read = modRevision === 0 ? null : {modRevision, value: was?.value ?? null}
  return changedRecordMessage(key, read, is, journal)
}

function textWithout({value}: KeyValue, ignored: ReadonlySet<string>): string {
  const record = jsonOrNull(value)
  if (!isObject(record)) return stringifyJson(record)
  const kept = Object.fromEntries(Object.entries(record).filter(([field]) => !ignored.has(field)))
  // A leader reports the replicas in its own order.
  return stringifyJson(Array.isArray(kept.replicas) ? {...kept, replicas: kept.replicas.toSorted()} : kept)
}

/** Of a cordon the value is compared, of the other records of a server only their existence. */
async function note(key: string, {then, now, journal}: UnderOptions): Promise<Message | null> {
  const [before, after] = await Promise.all([readOld(key, then), now.get(key)])
  if (before === undefined) return null
  const isCordon = key.startsWith(now.keys.cordonPrefix)
  const isSame = isCordon ? before?.modRevision === after?.modRevision : (before === null) === (after === null)
  return isSame ? null : changedRecordMessage(key, before, after, journal)
}

/** Returns undefined if the old revision cannot be read any more. */
function readOld(key: string, then: MetaReading): Promise<KeyValue | null | undefined> {
  return then.get(key).catch(tolerating('META_COMPACTED', undefined)).catch(tolerating('META_REFUSED', undefined))
}

function nodesOf(step: Step): NodeId[] {
  switch (step.do) {
    case 'moveReplica':
      return [step.from, step.to]
    case 'transferLeader':
      return step.from === null ? [step.to] : [step.from, step.to]
    case 'addReplica':
    case 'removeReplica':
    case 'forgetNode':
      return [step.node]
    case 'writeRecord':
      return []
  }
}
