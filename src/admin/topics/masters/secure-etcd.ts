/**
 * Turns authentication and encryption on or off in the etcd that the masters run, while it serves.
 *
 * A member is switched by a change of its peer URL, upon which its master restarts it (`src/node/managed-etcd.ts`). So
 * the progress is in etcd's membership, and the same command continues after an interruption.
 */
import {sentence} from '../../../entity/sentence.js'
import {CodedError, refused, toCodedError} from '../../../errors/coded-error.js'
import type {EtcdMaintenance, EtcdMember} from '../../../meta/etcd-store-maintenance.js'
import {etcdAccounts} from '../../../node/metadata-login.js'
import {vc128} from '../../diagnosis/faults/vc128-versions.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {proposal} from '../../session/changes/proposal.js'
import type {Session} from '../../session/session.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import type {PreparedAction} from '../nodes/prepared-action.js'
import {changeTimeoutMs, isReachable} from './etcd-members.js'

export interface SecuredMember {
  readonly name: string
  readonly login: boolean
  readonly tls: boolean
}

const action = 'master etcd secure'
const switchTimeoutMs = 60_000
const pollMs = 250

/** Errors: GUARD_FAILED for an external etcd, embedded metadata, or a member that is down; TIMEOUT. */
export async function prepareSecuring(session: Session, isOn: boolean): Promise<PreparedAction<SecuredMember>> {
  const [config, etcd] = await Promise.all([session.config(), session.maintenance()])
  const call = {signal: session.signal, timeoutMs: changeTimeoutMs}
  const members = await etcd.currentMembers(call)
  if (session.target.conf === null || config.global.self_manage_etcd || members[0]?.name === 'embedded') {
    throw refused(
      sentence`this is only for an etcd that the masters run, and needs their configuration file`,
      sentence`for embedded metadata, first run vearchctl master etcd migrate`,
    )
  }
  const wantsLogin = isOn && !config.global.skip_auth && config.global.signkey !== ''
  const scheme = isOn ? 'https:' : 'http:'
  if (!isOn && config.global.support_etcd_auth)
    throw refused(
      sentence`nodes always log in to etcd`,
      sentence`first remove support_etcd_auth from all files, and restart all nodes`,
    )
  const hasLogin = await etcd.asksForLogin(call)
  const changesLogin = isOn ? wantsLogin && !hasLogin : hasLogin
  const switching = config.tls === null ? [] : members.filter((member) => !uses(member, scheme))
  if (!isOn && config.tls?.metadata)
    throw refused(
      sentence`nodes refuse metadata without TLS`,
      sentence`first remove tls.metadata from all files, and restart all nodes`,
    )
  // A member whose switch was interrupted goes first: it may be down until it is taken back.
  switching.sort((one, other) => Number(isHalfway(other)) - Number(isHalfway(one)))
  const steps = [
    ...switching.map(({name}) => ({step: `restart the member with ${scheme}//`, subject: `member ${name}`})),
    ...(changesLogin ? [{step: `turn authentication ${isOn ? 'on' : 'off'}`, subject: 'etcd'}] : []),
  ]
  const isMixed = isOn && steps.length > 0 && [...vc128.check(await collectSnapshot(session))].length > 0
  const reason = sentence`versions differ, and nodes of an earlier one may not reach etcd any more`
  return {
    plan: proposal(action, steps, {needs: ['secureEtcd'], objections: isMixed ? [{guard: 'versions', reason}] : []}),
    apply: async (writer) => {
      // A member that is down is noticed while the login is still on.
      if (switching[0] !== undefined) await requireMembers(etcd, members, switching[0], session.signal)
      // In this order, the signkey is never sent without encryption.
      if (changesLogin && !isOn) await writer.request({action, request: 'AuthDisable'}, () => etcd.dropLogin(call))
      for (const member of switching) {
        await requireMembers(etcd, members, member, session.signal)
          .then(() => switchMember({env: session.env, signal: session.signal, etcd, writer}, member, scheme))
          .catch((thrown: unknown) => Promise.reject(isOn ? thrown : leftOpen(thrown, session)))
      }
      if (changesLogin && isOn)
        await writer.request({action, request: 'AuthEnable'}, () => etcd.requireLogin(etcdAccounts(config), call))
      const login = await etcd.asksForLogin(call)
      const rows = (await etcd.currentMembers(call)).map((one) => ({name: one.name, login, tls: uses(one, 'https:')}))
      const isLeftOpen = isOn && !login
      const warnings = isLeftOpen ? [sentence`etcd asks for no login, because of skip_auth or an empty signkey`] : []
      return {rows, source: null, warnings}
    },
  }
}

/** The error of an `--undo` that has failed after the login was turned off. */
function leftOpen(thrown: unknown, {signal}: Session): CodedError {
  const {errorName, said} = toCodedError(signal.reason ?? thrown)
  const detail = sentence`${said.detail}; etcd now asks for no login: finish with the same command, or close it again with vearchctl master etcd secure`
  return new CodedError(errorName, detail, {outcome: 'unknown', hint: said.hint ?? 'vearchctl master etcd status'})
}

/** A member announces its client URLs when it has started and joined the others. */
function uses({peerUrls, clientUrls}: EtcdMember, scheme: string): boolean {
  return clientUrls.length > 0 && [...peerUrls, ...clientUrls].every((url) => url.startsWith(scheme))
}

function isHalfway(member: EtcdMember): boolean {
  return member.clientUrls.length > 0 && !uses(member, 'http:') && !uses(member, 'https:')
}

async function requireMembers(
  etcd: EtcdMaintenance,
  all: readonly EtcdMember[],
  next: EtcdMember,
  signal: AbortSignal,
) {
  for (const member of all) {
    if ((member === next && isHalfway(member)) || (await isReachable(etcd, member, {signal}))) continue
    throw refused(sentence`etcd member ${member.name || member.id} does not respond`, 'vearchctl master etcd status')
  }
}

type Switching = Pick<Session, 'env' | 'signal'> & {readonly etcd: EtcdMaintenance; readonly writer: GuardedWriter}

/** Takes the change back if the member does not answer in the new way in time. */
async function switchMember({env, signal, etcd, writer}: Switching, {id, name, peerUrls}: EtcdMember, scheme: string) {
  const switchTo = (to: string) => {
    const urls = peerUrls.map((url) => url.replace(/^https?:/, to))
    const send = () => etcd.updateMember(id, urls, {signal, timeoutMs: changeTimeoutMs})
    return writer.request({action, request: `MemberUpdate ${name} ${to}`}, send)
  }
  await switchTo(scheme)
  for (const endsAtMs = env.clock.nowMs() + switchTimeoutMs; env.clock.nowMs() < endsAtMs;) {
    await env.clock.sleep(pollMs, signal)
    const now = (await etcd.currentMembers({signal}).catch(() => [])).find((one) => one.id === id)
    if (now !== undefined && uses(now, scheme) && (await isReachable(etcd, now, {signal}))) return
  }
  await switchTo(scheme === 'https:' ? 'http:' : 'https:')
  throw new CodedError('TIMEOUT', sentence`etcd member ${name} does not answer with ${scheme}//, and was taken back`, {
    hint: sentence`its master needs this version, [tls], and a certificate for its address; its log has the reason`,
  })
}
