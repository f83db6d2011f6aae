/**
 * Changes the members of the etcd that holds the metadata. A change is refused if the members that answer would not be
 * a majority of the new membership, because then nothing could be written until another member runs.
 */

import {sentence} from '../../../entity/sentence.js'
import {shellWord} from '../../../entity/shell-word.js'
import {notFound, paramError, refused} from '../../../errors/coded-error.js'
import type {EtcdMaintenance, EtcdMember} from '../../../meta/etcd-store-maintenance.js'
import {keyValuesUnder, type MetaReading} from '../../../meta/reading.js'
import type {CallOptions, KeyValue} from '../../../meta/store.js'
import {type Objection, proposal} from '../../session/changes/proposal.js'
import {objectOrNull} from '../../session/loose-json.js'
import type {PreparedAction} from '../nodes/prepared-action.js'

/** Etcd refuses a membership change until its members have been connected for five seconds. */
export const changeTimeoutMs = 20_000

export interface MemberRow extends EtcdMember {
  /** The setting that the new member needs at its first start. */
  readonly initialCluster: string
}

/** The timeout in `options` is for questions to the members, not for the change. Errors: PARAM_ERROR. */
export async function prepareAddition(
  etcd: EtcdMaintenance,
  peerUrl: string,
  options: CallOptions,
): Promise<PreparedAction<MemberRow>> {
  if (!/^https?:\/\/[^/]+:\d+$/.test(peerUrl) || !URL.canParse(peerUrl) || peerUrl.endsWith(':0'))
    throw paramError(`${peerUrl} is not a peer URL`, {hint: sentence`example: http://10.0.0.4:2390`})
  const members = await etcd.members(options)
  const owner = members.find(({peerUrls, clientUrls}) => [...peerUrls, ...clientUrls].includes(peerUrl))
  if (owner !== undefined) throw paramError(`${peerUrl} belongs to member ${owner.name || owner.id} already`)
  const voters = members.filter(({isLearner}) => !isLearner)
  const objections = await quorumObjections(etcd, voters, voters.length + 1, options)
  const action = 'master members add'
  return {
    plan: proposal(action, [{step: 'add a member to etcd', subject: peerUrl, after: peerUrl}], {objections}),
    apply: async (writer) => {
      const changing = {...options, timeoutMs: changeTimeoutMs}
      const request = `MemberAdd ${peerUrl}`
      const {value: member} = await writer.request({action, request}, () => etcd.addMember(peerUrl, 'voter', changing))
      const initialCluster = (await etcd.members(changing))
        .flatMap(({id, name, peerUrls}) => peerUrls.map((url) => `${id === member.id ? 'NAME' : name}=${url}`))
        .join(',')
      return {rows: [{...member, initialCluster}], source: null, warnings: []}
    },
  }
}

/** Errors: NOT_FOUND; GUARD_FAILED for the last member. */
export async function prepareRemoval(
  etcd: EtcdMaintenance,
  meta: MetaReading,
  named: string,
  options: CallOptions,
): Promise<PreparedAction<EtcdMember>> {
  const members = await etcd.members(options)
  // etcdctl and etcd's log write ids in hexadecimal.
  const member = members.find(({id, name}) => [name, id, BigInt(id).toString(16)].includes(named))
  if (member === undefined) {
    const names = members.map(({id, name}) => (name === '' ? id : `${name} (${id})`)).join(', ')
    const [left] = await recordsOf(meta, {id: named, name: named})
    const hint =
      left === undefined
        ? `members: ${names}`
        : sentence`to delete its master record: vearchctl meta delete ${shellWord(left.key)}`
    throw notFound(sentence`etcd member ${named} does not exist`, hint)
  }
  if (members.length === 1) throw refused(`${named} is the only etcd member and holds all metadata`)
  const others = members.filter(({id, isLearner}) => id !== member.id && !isLearner)
  const objections = await quorumObjections(etcd, others, others.length, options)
  const records = await recordsOf(meta, member)
  const action = 'master members remove'
  const steps = [
    {
      step: `remove member ${member.name || member.id} from etcd`,
      subject: `member ${member.id}`,
      before: member.peerUrls,
    },
    ...records.map(({key}) => ({step: 'delete the record of its master', subject: key})),
  ]
  return {
    plan: proposal(action, steps, {objections, isDestructive: true}),
    apply: async (writer) => {
      const changing = {...options, timeoutMs: changeTimeoutMs}
      const request = `MemberRemove ${member.id} ${member.name}`
      await writer.request({action, request}, () => etcd.removeMember(member.id, changing))
      // If the leader was removed, a write would be lost until the others have elected one. This read waits for that.
      if (records.length > 0) await etcd.currentMembers(changing)
      const deletions = records.map((record) => ({key: record.key, before: record, after: null}))
      if (deletions.length > 0) await writer.apply(action, deletions)
      return {rows: [member], source: null, warnings: []}
    },
  }
}

/**
 * Finds the records of a member's master. Vearch puts the id of the etcd member into the key. The masters of this
 * program put an id there that is made from their name, which is also the name of their etcd member. So a master
 * that was one of Vearch before has more than one record.
 */
async function recordsOf(meta: MetaReading, {id, name}: Pick<EtcdMember, 'id' | 'name'>): Promise<KeyValue[]> {
  const kvs = await keyValuesUnder(meta, meta.keys.memberPrefix)
  return kvs.filter((kv) => kv.key === meta.keys.member(id) || (name !== '' && objectOrNull(kv.value)?.name === name))
}

/** Returns no objection if a majority of the new membership answers at its announced addresses. */
async function quorumObjections(
  etcd: EtcdMaintenance,
  voters: readonly EtcdMember[],
  votersThen: number,
  options: CallOptions,
): Promise<readonly Objection[]> {
  const answers = await Promise.all(voters.map((member) => isReachable(etcd, member, options)))
  const alive = answers.filter((answered) => answered).length
  const needed = Math.floor(votersThen / 2) + 1
  if (alive >= needed) return []
  const reason = `etcd would need ${needed} of ${votersThen} members, but only ${alive} respond`
  return [{guard: 'quorum', reason}]
}

export async function isReachable(
  etcd: EtcdMaintenance,
  {id, clientUrls}: EtcdMember,
  options: CallOptions,
): Promise<boolean> {
  for (const url of clientUrls) {
    const status = await etcd.statusOf(url, options).catch(() => null)
    if (status?.member === id) return true
  }
  return false
}
