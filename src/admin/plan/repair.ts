/**
 * `repair CODE [SUBJECT]`: plans the repair of what a check found, with one recipe for each code. A recipe uses only
 * the facts in the cluster snapshot. If the operator must choose, the error says what to examine.
 *
 * A rewritten record keeps all its fields, including unknown ones.
 */

import {dbId, type NodeId, nodeId, type PartitionId, partitionId} from '../../entity/ids.js'
import {stringifyJson} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import {shellCommand} from '../../entity/shell-word.js'
import {CodedError, notFound, refused} from '../../errors/coded-error.js'
import {checkOf, findingsOf} from '../diagnosis/diagnose.js'
import {type Finding, findingText, subjectText} from '../diagnosis/finding.js'
import {counted} from '../messages/message.js'
import type {StoredRecord} from '../session/records/metadata.js'
import {type ClusterSnapshot, isAlive, spaceName} from '../snapshot/cluster-snapshot.js'
import {outvotedReplicas} from '../snapshot/divergence.js'
import {idsInUse} from '../snapshot/ids-in-use.js'
import {docsOf, hasLostMajority, intendedReplicas, type ObservedPartition} from '../snapshot/observed-partition.js'
import {damagedReplicas, hasReport, lastOpenReplica, rescueCommand, soundReplicas} from '../snapshot/replica-facts.js'
import {outdatedRecords} from '../snapshot/stored-spaces.js'
import {withPlacement} from './placements.js'
import {blockedBy, type Plan} from './plan.js'
import {type DraftOptions, noServer, PlanDraft} from './plan-draft.js'
import {recordText} from './record-text.js'

type Recipe = (draft: PlanDraft, finding: Finding) => void

/**
 * Errors: USAGE for an unknown code, NOT_FOUND if the check finds nothing, GUARD_FAILED if there is no automatic
 * repair.
 */
export function planRepair(
  snapshot: ClusterSnapshot,
  code: string,
  subject: string | null,
  options: Pick<DraftOptions, 'force'> = {},
): Plan {
  const check = checkOf(code)
  const found = findingsOf(check, snapshot).filter(
    (finding) => subject === null || subject === subjectText(finding.subject) || subject === finding.subject.name,
  )
  if (found.length === 0) {
    const none =
      subject === null ? sentence`${check.code} has no finding` : sentence`${check.code} has no finding for ${subject}`
    throw notFound(none, `vearchctl doctor ${check.code}`)
  }
  const recipe = recipes[check.code]
  if (recipe === undefined) {
    const next = [...new Set(found.map((finding) => finding.next))].slice(0, 3).join('; ')
    const hint = `${next}; vearchctl doctor explain ${check.code}`
    throw refused(sentence`${check.code} cannot be repaired automatically; you have to decide`, hint)
  }
  const draft = new PlanDraft(snapshot, {
    action: `repair ${check.code}${subject === null ? '' : ` ${subject}`}`,
    ...options,
  })
  for (const finding of onePerSubject(found)) {
    recipe(draft, finding)
    draft.cures(check.code, subjectText(finding.subject))
  }
  return draft.build()
}

/** The fields that identify a finding. */
export type FindingName = Pick<Finding, 'code' | 'subject'>

/** A check can have several findings about one subject, such as one for each replica, and its recipe repairs them all. */
function onePerSubject<Named extends FindingName>(findings: readonly Named[]): Named[] {
  return [...new Map(findings.map((finding) => [findingText(finding), finding])).values()]
}

/**
 * Plans the repair of many findings at once. Findings that cannot be repaired or do not exist any more are reported as
 * blocked, with the reason.
 */
export function planRepairs(snapshot: ClusterSnapshot, wanted: readonly FindingName[], options: DraftOptions): Plan {
  const draft = new PlanDraft(snapshot, options)
  const found = new Map<string, Finding>()
  for (const code of new Set(wanted.map((finding) => finding.code))) {
    for (const finding of findingsOf(checkOf(code), snapshot)) found.set(findingText(finding), finding)
  }
  const block = ({code, subject}: FindingName, reason: string) =>
    draft.block(blockedBy('plan.blocked.finding', {code, subject: subjectText(subject), reason}))
  const codes = Object.keys(recipes)
  const rank = ({code}: FindingName) => codes.indexOf(code)
  for (const finding of onePerSubject(wanted).toSorted((a, b) => rank(a) - rank(b))) {
    const {code} = finding
    const current = found.get(findingText(finding))
    const recipe = recipes[code]
    if (current === undefined) block(finding, 'no longer found')
    else if (recipe === undefined) block(finding, `cannot be repaired automatically; next: ${current.next}`)
    else {
      try {
        recipe(draft, current)
        draft.cures(code, subjectText(current.subject))
      } catch (thrown) {
        if (!(thrown instanceof CodedError)) throw thrown
        block(finding, thrown.detail)
      }
    }
  }
  return draft.build()
}

/** Whether a plan can repair the findings of a check. */
export function isRepairable(code: string): boolean {
  return Object.hasOwn(recipes, code)
}

/**
 * In the order in which they are planned. Repairs that others depend on come first. Repairs by the masters come last,
 * because no later step may rewrite the records that the masters have changed.
 */
const recipes: Readonly<Partial<Record<string, Recipe>>> = {
  VC114: raiseSequence,
  VC107: restoreDb,
  VC108: alignDb,
  VC195: takeFields,
  VC105: recordPartition,
  VC104: alignRecords,
  VC102: recordLeader,
  VC106: dropPartition,
  VC116: dropAlias,
  VC111: (draft, {subject}) => draft.forget(nodeId(Number(subject.name))),
  VC115: dropLock,
  VC103: addReplicas,
  VC137: rebuildReplica,
  VC120: rebuildOutvoted,
}

function observedOf(draft: PlanDraft, {subject}: Finding): ObservedPartition {
  return draft.observed(partitionId(Number(subject.name))).observed
}

function rewrite<T extends object>(draft: PlanDraft, record: StoredRecord<T>, change: (now: T) => Partial<T>): void {
  const now = draft.current(record)
  draft.write(record.key, stringifyJson(record.value), stringifyJson({...now, ...change(now)}))
}

/** Records raft's leader with its term, so that an older registration does not overwrite it. */
function recordLeader(draft: PlanDraft, finding: Finding): void {
  const {record, id, raft} = observedOf(draft, finding)
  if (record === null || raft?.leader == null) throw unknownLeader(id)
  const {leader: leader_name, term} = raft
  rewrite(draft, record, () => ({leader_name, term}))
}

function addReplicas(draft: PlanDraft, finding: Finding): void {
  const observed = observedOf(draft, finding)
  const {placement} = draft.observed(observed.id)
  const wanted = observed.listing?.space.value.replica_num ?? 0
  const dead = placement.replicas.filter((node) => !isAlive(draft.snapshot, node))
  const isFree = (node: NodeId) => !draft.observed(observed.id).placement.replicas.includes(node)
  for (const node of dead) {
    const to = draft.candidates.forReplica(observed, node).find(isFree)
    draft.attempt(observed.id, () => draft.move(observed.id, node, to ?? noServer(observed.id)))
  }
  for (let count = placement.replicas.length; count < wanted; count++) {
    const to = draft.candidates.forReplica(observed).find(isFree)
    draft.attempt(observed.id, () => draft.add(observed.id, to ?? noServer(observed.id)))
  }
}

/**
 * Rebuilds the damaged replica on the same server from the leader. The last copy is moved instead, if its server has its
 * deleted files open.
 */
function rebuildReplica(draft: PlanDraft, finding: Finding): void {
  const observed = observedOf(draft, finding)
  const open = rescueCommand(observed) === null ? null : lastOpenReplica(observed)
  if (open !== null) {
    const [to] = draft.candidates.forReplica(observed, open.node)
    draft.move(observed.id, open.node, to ?? noServer(observed.id))
    return
  }
  if (soundReplicas(observed).length === 0) {
    const isAlone = intendedReplicas(observed).length < 2
    throw refused(
      `partition ${observed.id}: no other replica is intact, so this may be the last copy`,
      `${isAlone ? 'restore a backup' : 'start the servers with the other replicas, or restore a backup'}: vearchctl why partition ${observed.id}`,
    )
  }
  const damaged = damagedReplicas(observed).map(({node}) => node)
  if (hasLostMajority(observed, damaged)) {
    const reason = sentence`partition ${observed.id} has too few intact replicas to elect a leader`
    throw refused(reason, `vearchctl why partition ${observed.id}`)
  }
  for (const node of damaged) {
    if (draft.observed(observed.id).placement.replicas.includes(node)) draft.rebuild(observed.id, node)
  }
}

function rebuildOutvoted(draft: PlanDraft, finding: Finding): void {
  const observed = observedOf(draft, finding)
  const {id} = observed
  const outvoted = outvotedReplicas(observed)
  if (outvoted.length === 0)
    throw refused(
      sentence`partition ${id}: no majority of its replicas agrees`,
      `vearchctl partitions verify ${id} --deep`,
    )
  for (const node of outvoted) draft.rebuild(id, node)
}

/** Writes raft's membership, which is authoritative, to both records. */
function alignRecords(draft: PlanDraft, finding: Finding): void {
  const {record, listing, id, raft} = observedOf(draft, finding)
  if (raft === null || raft.members.length === 0) throw unknownLeader(id)
  const {members} = raft
  if (record !== null) rewrite(draft, record, () => ({replicas: members}))
  if (listing !== null) rewrite(draft, listing.space, (space) => withPlacement(space, id, members))
}

/** Restores the partition's record from its space's record and the raft status. */
function recordPartition(draft: PlanDraft, finding: Finding): void {
  const {listing, id, raft} = observedOf(draft, finding)
  if (listing === null || raft?.leader == null) throw unknownLeader(id)
  const {term, leader, members} = raft
  const replicas = members.length > 0 ? members : (listing.partition.replicas ?? [])
  const updatedAt = BigInt(draft.snapshot.takenAtMs) * 1_000_000n
  const record = {...listing.partition, leader_name: leader, replicas, term, update_time: updatedAt}
  draft.write(draft.snapshot.metadata.keys.partition(id), null, stringifyJson(record))
}

function unknownLeader(id: PartitionId): CodedError {
  return refused(
    `partition ${id}: no leader responded, so the correct state is unknown`,
    `vearchctl why partition ${id}`,
  )
}

/** Deletes the record only if every server that may have the partition has answered and none has documents of it. */
function dropPartition(draft: PlanDraft, finding: Finding): void {
  const observed = observedOf(draft, finding)
  const {record, id} = observed
  if (record === null) return
  const unreachable = intendedReplicas(observed).filter((node) => !hasReport(draft.snapshot, node))
  const documents = docsOf(observed) ?? 0
  const hint = `restore its space from a backup, or first check: vearchctl why partition ${id}`
  if (documents > 0) throw refused(`partition ${id} has ${counted(documents, 'document')}`, hint)
  if (unreachable.length > 0)
    throw refused(`partition ${id} may have documents on nodes ${unreachable.join(', ')}, which do not respond`, hint)
  draft.write(record.key, stringifyJson(record.value), null)
}

/** Copies the servers' fields into the record, and raises its version above theirs, because they ignore a lower one. */
function takeFields(draft: PlanDraft, {subject}: Finding): void {
  for (const {name, record, space} of outdatedRecords(draft.snapshot)) {
    if (name !== subject.name) continue
    const {fields, space_properties, indexes = [], field_changes} = space
    const taken = {fields, space_properties, indexes, ...(field_changes && {field_changes})}
    rewrite(draft, record, ({version}) => ({...taken, version: Math.max(version, space.version) + 1}))
  }
}

function restoreDb(draft: PlanDraft, {subject}: Finding): void {
  const {metadata} = draft.snapshot
  const space = [...metadata.spaces.values()].find(({value}) => spaceName(draft.snapshot, value) === subject.name)
  const id = space?.value.db_id
  const indexed = [...metadata.dbIds].find(([, {value}]) => Number(value) === id)?.[0]
  const name = id === undefined ? undefined : (metadata.dbNames.get(id)?.value ?? indexed)
  const hint =
    id === undefined ? 'vearchctl doctor VC107' : shellCommand`vearchctl meta recover ${metadata.keys.db(id)}`
  if (id === undefined || name === undefined)
    throw refused(`no key contains the name of the database of ${subject.name}`, hint)
  draft.write(metadata.keys.db(id), null, stringifyJson({id, name}))
}

/** The db's own record is authoritative. Without one, the indexes that point to it are deleted. */
function alignDb(draft: PlanDraft, {subject}: Finding): void {
  const {dbs, dbIds, dbNames, keys} = draft.snapshot.metadata
  const body = [...dbs.values()].find(({value}) => value.name === subject.name || String(value.id) === subject.name)
  const id = body?.value.id ?? dbId(Number(dbIds.get(subject.name)?.value ?? subject.name))
  const name = body?.value.name ?? null
  const align = (key: string, before: string | null, after: string | null) => {
    if (before !== after) draft.write(key, before, after)
  }
  align(keys.dbName(id), dbNames.get(id)?.value ?? null, name)
  const names = new Set([...dbIds].filter(([, {value}]) => Number(value) === id).map(([known]) => known))
  if (name !== null) names.add(name)
  for (const known of names)
    align(keys.dbId(known), dbIds.get(known)?.value ?? null, known === name ? String(id) : null)
}

function raiseSequence(draft: PlanDraft, {subject}: Finding): void {
  const use = idsInUse(draft.snapshot).find(({sequence}) => sequence === subject.name)
  if (use !== undefined) draft.write(use.key, use.record?.value ?? null, String(use.highest))
}

function dropLock(draft: PlanDraft, {subject}: Finding): void {
  for (const {key, value} of draft.snapshot.metadata.locks) {
    if (value.name === subject.name) draft.write(key, recordText(value), null, {isFinal: true})
  }
}

function dropAlias(draft: PlanDraft, {subject}: Finding): void {
  const alias = draft.snapshot.metadata.aliases.get(subject.name)
  if (alias !== undefined) draft.write(alias.key, stringifyJson(alias.value), null)
}
