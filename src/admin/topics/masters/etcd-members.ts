/**
 * Changes the members of the etcd that holds the metadata. A change is refused if the members that answer would not be
 * a majority of the new membership, because then nothing could be written until another member runs.
 */

import {sentence} from '../../../entity/sentence.js'
import {shellWord} from '../../../entity/shell-word.js'
import {CodedError, paramError} from '../../../errors/coded-error.js'
import type {EtcdMaintenance, EtcdMember} from '../../../meta/etcd-store-maintenance.js'
import type {MetaReading} from '../../../meta/reading.js'
import type {CallOptions, KeyValue} from '../../../meta/store.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {type Objection, type Proposal, proposal} from '../../session/changes/proposal.js'
import type {Listing} from '../../session/listing.js'
import {objectOrNull} from '../../session/loose-json.js'

/** Etcd refuses a membership change until its members have been connected for five seconds. */
export const changeTimeoutMs = 20_000

export interface MemberRow extends EtcdMember {
  /** The setting that the new member needs at its first start. */
  readonly initialCluster: string
}

export interface MemberRemoval {
  readonly member: EtcdMember
  /** The records of the member's master. There is more than one if it was a master of Vearch before. */
  readonly records: readonly KeyValue[]
  readonly plan: Proposal
}

/** Errors: PARAM_ERROR. */
export async function additionPlan(etcd: EtcdMaintenance, peerUrl: string, options: CallOptions): Promise<Proposal> {
  if (!/^https?:\/\/[^/]+:\d+$/.test(peerUrl)) {
    throw paramError(`${peerUrl} is not a peer URL`, {hint: sentence`example: http://10.0.0.4:2390`})
  }
  const voters = (await etcd.members(options)).filter(({isLearner}) => !isLearner)
  const objections = await quorumOf(etcd, voters, voters.length + 1, options)
  const steps = [{step: 'add a member to etcd', subject: peerUrl, after: peerUrl}]
  return proposal('master members add', steps, {objections})
}

export async function addMember(
  etcd: EtcdMaintenance,
  writer: GuardedWriter,
  peerUrl: string,
  options: CallOptions,
): Promise<Listing<MemberRow>> {
  const request = {action: 'master members add', request: `MemberAdd ${peerUrl}`}
  const {value: member} = await writer.request(request, () => etcd.addMember(peerUrl, options))
  const members = await etcd.members(options)
  const initialCluster = members
    .flatMap(({id, name, peerUrls}) => peerUrls.map((url) => `${id === member.id ? 'NAME' : name}=${url}`))
    .join(',')
  return {rows: [{...member, initialCluster}], source: null, warnings: []}
}

/** Errors: NOT_FOUND; GUARD_FAILED for the last member. */
export async function prepareRemoval(
  etcd: EtcdMaintenance,
  meta: MetaReading,
  named: string,
  options: CallOptions,
): Promise<MemberRemoval> {
  const members = await etcd.members(options)
  const member = members.find(({id, name}) => id === named || name === named)
  if (member === undefined) {
    const names = members.map(({id, name}) => (name === '' ? id : `${name} (${id})`)).join(', ')
    const [left] = await recordsOf(meta, {id: named, name: named})
    const hint =
      left === undefined
        ? `members: ${names}`
        : sentence`to delete its master record: vearchctl meta delete ${shellWord(left.key)}`
    throw new CodedError('NOT_FOUND', sentence`etcd member ${named} does not exist`, {hint})
  }
  if (members.length === 1)
    throw new CodedError('GUARD_FAILED', `${named} is the only etcd member and holds all metadata`)
  const others = members.filter(({id, isLearner}) => id !== member.id && !isLearner)
  const objections = await quorumOf(etcd, others, others.length, options)
  const records = await recordsOf(meta, member)
  const steps = [
    {
      step: `remove member ${member.name} from etcd`,
      subject: `member ${member.id}`,
      before: member.peerUrls,
      after: null,
    },
    ...records.map(({key}) => ({
      step: 'delete the record of its master',
      subject: key,
    })),
  ]
  return {member, records, plan: proposal('master members remove', steps, {objections, isDestructive: true})}
}

export async function removeMember(
  etcd: EtcdMaintenance,
  writer: GuardedWriter,
  {member, records}: MemberRemoval,
  options: CallOptions,
): Promise<Listing<EtcdMember>> {
  const request = {action: 'master members remove', request: `MemberRemove ${member.id} ${member.name}`}
  await writer.request(request, () => etcd.removeMember(member.id, options))
  const deletions = records.map((record) => ({key: record.key, before: record, after: null}))
  if (deletions.length > 0) await writer.apply('master members remove', deletions)
  return {rows: [member], source: null, warnings: []}
}

/**
 * Finds the records of a member's master. Vearch puts the id of the etcd member into the key. The masters of this
 * program put an id there that is made from their name, which is also the name of their etcd member.
 */
async function recordsOf(meta: MetaReading, {id, name}: Pick<EtcdMember, 'id' | 'name'>): Promise<KeyValue[]> {
  const found: KeyValue[] = []
  for await (const kv of meta.scan(meta.keys.memberPrefix)) {
    if (kv.key === meta.keys.member(id) || (name !== '' && objectOrNull(kv.value)?.name === name)) found.push(kv)
  }
  return found
}

/** Returns no objection if a majority of the new membership answers at its announced addresses. */
async function quorumOf(
  etcd: EtcdMaintenance,
  voters: readonly EtcdMember[],
  votersThen: number,
  options: CallOptions,
): Promise<readonly Objection[]> {
  const answers = await Promise.all(voters.map((member) => answersFor(etcd, member, options)))
  const alive = answers.filter((answered) => answered).length
  const needed = Math.floor(votersThen / 2) + 1
  if (alive >= needed) return []
  const reason = `etcd would need ${needed} of ${votersThen} members, but only ${alive} respond`
  return [{guard: 'quorum', reason}]
}

async function answersFor(etcd: EtcdMaintenance, {id, clientUrls}: EtcdMember, options: CallOptions): Promise<boolean> {
  for (const url of clientUrls) {
    const status = await etcd.statusOf(url, options).catch(() => null)
    if (status?.member === id) return true
  }
  return false
}
