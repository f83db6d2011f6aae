/**
 * Maintenance of an etcd: its members, its alarms and the space that it takes. This includes an etcd that a master runs,
 * also a master of Vearch. The embedded store answers what it can and refuses the rest.
 *
 * Except for the reports of the members, this is not part of `MetaStore`, because no role may depend on it.
 */

import type {IMember} from 'etcd3'
import {withoutScheme} from '../entity/server.js'
import {toCodedError} from '../errors/coded-error.js'
import {etcdQuota} from './etcd-quota.js'
import {asksForLogin} from './etcd-refusal.js'
import {EtcdCalls, type EtcdEnv, type EtcdStoreOptions, type Send} from './etcd-store-calls.js'
import type {CallOptions, EtcdEndpointStatus, EtcdMemberReport} from './store.js'

export interface EtcdMember {
  /** A 64-bit number in decimal, as in the key of a master's record. */
  readonly id: string
  /** Empty until the member has started. */
  readonly name: string
  readonly peerUrls: readonly string[]
  readonly clientUrls: readonly string[]
  readonly isLearner: boolean
}

export interface EtcdAlarm {
  readonly member: string
  readonly alarm: 'NOSPACE' | 'CORRUPT'
}

/** Reading it shows that a member is current, and whether etcd wants a login. It does not exist. */
const probe = {key: Buffer.from('/vearchctl/ready')}
/** bcrypt ignores the rest of a password at a login, but newer versions of etcd refuse to store it. */
const passwordLengthMax = 72

export class EtcdMaintenance {
  readonly #all: EtcdCalls
  readonly #each = new Map<string, EtcdCalls>()

  constructor(
    private readonly options: EtcdStoreOptions,
    private readonly env: EtcdEnv,
  ) {
    this.#all = new EtcdCalls(options, env)
  }

  get endpoints(): readonly string[] {
    return this.options.endpoints
  }

  async members(options?: CallOptions): Promise<readonly EtcdMember[]> {
    const {members} = await this.#all.repeatable(options, (etcd, limits) => etcd.cluster.memberList({}, limits))
    return members.map(memberOf)
  }

  /** Unlike `members`, this has every change that was committed before, and so needs a majority. */
  async currentMembers(options?: CallOptions): Promise<readonly EtcdMember[]> {
    const {members} = await this.#all.repeatable(options, async (etcd, limits) => {
      await etcd.kv.range(probe, limits)
      return etcd.cluster.memberList({}, limits)
    })
    return members.map(memberOf)
  }

  async updateMember(id: string, peerURLs: string[], options?: CallOptions): Promise<void> {
    await this.#all.idempotent(options, (etcd, limits) => etcd.cluster.memberUpdate({ID: id, peerURLs}, limits))
  }

  async asksForLogin(options?: CallOptions): Promise<boolean> {
    const {user: _, ...anonymous} = this.options
    const calls = new EtcdCalls({...anonymous, onlyIfAsked: false}, this.env)
    try {
      await calls.repeatable(options, (etcd, limits) => etcd.kv.range(probe, limits))
      return false
    } catch (thrown) {
      if (asksForLogin(String(thrown))) return true
      throw thrown
    } finally {
      calls.close()
    }
  }

  /** Gives the accounts, of which one is `root`, all rights, and turns authentication on. Several masters may do it at once. */
  async requireLogin(passwords: ReadonlyMap<string, string>, options?: CallOptions): Promise<void> {
    const isNew = (send: Send<unknown>) =>
      this.#all.idempotent(options, send).then(
        () => true,
        (thrown) => (/already exists/.test(String(thrown)) ? false : Promise.reject(thrown)),
      )
    await isNew((etcd, limits) => etcd.auth.roleAdd({name: 'root'}, limits))
    for (const [name, whole] of passwords) {
      const user = {name, password: whole.slice(0, passwordLengthMax), options: {no_password: false}}
      if (!(await isNew((etcd, limits) => etcd.auth.userAdd(user, limits))))
        await this.setPassword(name, whole, options)
      await this.#all.idempotent(options, (etcd, limits) => etcd.auth.userGrantRole({user: name, role: 'root'}, limits))
    }
    await this.#all.idempotent(options, (etcd, limits) => etcd.auth.authEnable(limits))
  }

  async dropLogin(options?: CallOptions): Promise<void> {
    await this.#all.idempotent(options, (etcd, limits) => etcd.auth.authDisable(limits))
  }

  async setPassword(name: string, password: string, options?: CallOptions): Promise<void> {
    const request = {name, password: password.slice(0, passwordLengthMax)}
    await this.#all.idempotent(options, (etcd, limits) => etcd.auth.userChangePassword(request, limits))
  }

  /**
   * A learner counts in no majority, and etcd accepts one at a time. Throws META_REFUSED if etcd finds that its members could lose their
   * majority.
   */
  async addMember(peerUrl: string, as: 'voter' | 'learner', options?: CallOptions): Promise<EtcdMember> {
    const {member} = await this.#all.once(options, (etcd, limits) =>
      etcd.cluster.memberAdd({peerURLs: [peerUrl], isLearner: as === 'learner'}, limits),
    )
    return memberOf(member)
  }

  /** Makes a learner a voter. Throws META_REFUSED as long as it lacks a large part of the log. */
  async promoteMember(id: string, options?: CallOptions): Promise<void> {
    // A follower passes the request on without its user, which the leader refuses.
    const promote = (at: string) =>
      this.#of(at).once(options, (etcd, limits) => etcd.cluster.memberPromote({ID: id}, limits))
    await Promise.any(this.endpoints.map(promote)).catch(({errors}: AggregateError) => Promise.reject(errors[0]))
  }

  async removeMember(id: string, options?: CallOptions): Promise<void> {
    await this.#all.once(options, (etcd, limits) => etcd.cluster.memberRemove({ID: id}, limits))
  }

  /** The status of this endpoint itself, not of any member that answers. */
  async statusOf(endpoint: string, options?: CallOptions): Promise<EtcdEndpointStatus> {
    const status = await this.#of(endpoint).repeatable(options, (etcd, limits) => etcd.maintenance.status(limits))
    const {header, version, isLearner, errors} = status
    return {
      cluster: String(header.cluster_id),
      member: String(header.member_id),
      leader: String(status.leader),
      version,
      dbBytes: Number(status.dbSize),
      usedBytes: Number(status.dbSizeInUse),
      revision: Number(header.revision),
      term: Number(status.raftTerm),
      index: Number(status.raftIndex),
      appliedIndex: Number(status.raftAppliedIndex),
      isLearner,
      errors,
    }
  }

  /** Asks every endpoint at the same time. One that does not answer is reported as such, and so is a voter that has never started. */
  async reports(options?: CallOptions): Promise<readonly EtcdMemberReport[]> {
    const listed = this.members(options).catch(() => [])
    const reports = await Promise.all(
      this.endpoints.map(async (endpoint): Promise<EtcdMemberReport> => {
        const askedAtMs = this.env.clock.nowMs()
        let tookMs = 0
        const [status, quotaBytes] = await Promise.all([
          this.statusOf(endpoint, options)
            .catch(toCodedError)
            .finally(() => {
              tookMs = this.env.clock.nowMs() - askedAtMs
            }),
          etcdQuota(endpoint, this.env.clock, {...options, tls: this.options.tls}),
        ])
        if (!(status instanceof Error)) {
          // etcd puts a space after each alarm.
          const errors = status.errors.map((error) => error.trim())
          return {endpoint, member: status.member, status, errors, quotaBytes, tookMs}
        }
        const isHere = (url: string) => withoutScheme(url) === withoutScheme(endpoint)
        const member = (await listed).find(({clientUrls}) => clientUrls.some(isHere))?.id ?? null
        return {endpoint, member, status: null, errors: [status.detail], quotaBytes: null, tookMs: null}
      }),
    )
    const unstarted = (await listed).filter(({name, isLearner}) => name === '' && !isLearner)
    for (const {id: member, peerUrls} of unstarted) {
      const errors = [
        `${peerUrls} was added and has never started; to take it out: vearchctl master members remove ${member}`,
      ]
      reports.push({endpoint: String(peerUrls), member, status: null, errors, quotaBytes: null, tookMs: null})
    }
    return reports
  }

  /** The member answers no other call meanwhile. */
  async defragment(endpoint: string, options?: CallOptions): Promise<void> {
    await this.#of(endpoint).once(options, (etcd, limits) => etcd.maintenance.defragment(limits))
  }

  /** Removes the history before `revision`, and waits until its space is free. */
  async compact(revision: number, options?: CallOptions): Promise<void> {
    await this.#all.once(options, (etcd, limits) => etcd.kv.compact({revision, physical: true}, limits))
  }

  async alarms(options?: CallOptions): Promise<readonly EtcdAlarm[]> {
    const {alarms} = await this.#all.repeatable(options, (etcd, limits) =>
      etcd.maintenance.alarm({action: 'Get'}, limits),
    )
    return alarms.map(({memberID, alarm}) => ({
      member: String(memberID),
      alarm: alarm === 'Nospace' ? 'NOSPACE' : 'CORRUPT',
    }))
  }

  async disarm({member, alarm}: EtcdAlarm, options?: CallOptions): Promise<void> {
    const request = {
      action: 'Deactivate',
      memberID: member,
      alarm: alarm === 'NOSPACE' ? 'Nospace' : 'Corrupt',
    } as const
    await this.#all.idempotent(options, (etcd, limits) => etcd.maintenance.alarm(request, limits))
  }

  close(): void {
    this.#all.close()
    for (const calls of this.#each.values()) calls.close()
  }

  #of(endpoint: string): EtcdCalls {
    return this.#each.getOrInsertComputed(
      endpoint,
      () => new EtcdCalls({...this.options, endpoints: [endpoint]}, this.env),
    )
  }
}

function memberOf({ID, name, peerURLs, clientURLs, isLearner}: IMember): EtcdMember {
  return {id: String(ID), name, peerUrls: peerURLs, clientUrls: clientURLs, isLearner}
}
