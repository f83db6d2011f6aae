/** The masters of the cluster. Each master writes its own record under `P/member/`. */

import type {MasterConfig} from '../../config/config.js'
import type {StartedWith} from '../../env/process/own-process.js'
import {memberId} from '../../meta/member-id.js'
import {putRecord} from '../../meta/repository.js'
import type {EtcdMemberReport} from '../../meta/store.js'
import type {Call, Dependencies} from '../dependencies.js'

/** Short, because the caller also waits this long for members that are down. */
const memberTimeoutMs = 1_000

interface Member {
  readonly ID: bigint
  readonly name: string
  readonly peerURLs: readonly string[]
  readonly clientURLs: readonly string[]
}

export class Members {
  constructor(
    private readonly dependencies: Dependencies,
    private readonly self: MasterConfig,
    /** For the advice that commands give when the master is down. */
    private readonly startedWith: StartedWith | null,
  ) {}

  async announce(): Promise<void> {
    const {store, keys} = this.dependencies.repository
    const record = {...this.self, ...this.startedWith}
    await store.transact({then: [putRecord(keys.member(String(memberId(this.self.name))), record)]})
  }

  /** Has the shape of etcd's member list. A record that cannot be read is logged and left out. */
  async list(call: Call): Promise<{header: unknown; members: Member[]}> {
    const {repository, log} = this.dependencies
    const {keys} = repository
    const {items, broken} = await repository.list<MasterConfig>(keys.memberPrefix, {signal: call.signal})
    for (const {key, reason} of broken) log.warn('meta.record.broken', {key, reason})
    const members = items.map(({key, value}): Member => {
      const {name, address, etcd_peer_port: peer, etcd_client_port: client} = value
      return {
        ID: BigInt(key.slice(keys.memberPrefix.length)),
        name,
        peerURLs: [`http://${address}:${peer}`],
        clientURLs: [`http://${address}:${client}`],
      }
    })
    return {header: this.#header(), members}
  }

  /**
   * The status of each member of the etcd that this master uses, in the shape of etcd's status. A member that does not
   * answer has version 0 and the reason, as in Vearch. `dbSizeQuota` is the size at which etcd refuses all writes.
   */
  async stats(call: Call): Promise<readonly unknown[]> {
    const {store} = this.dependencies.repository
    const reports = await store.memberReports?.({signal: call.signal, timeoutMs: memberTimeoutMs})
    if (reports !== undefined) return reports.map(statsOf)
    const {version, dbBytes, revision, endpoint} = await store.status({signal: call.signal})
    return [{header: {...this.#header(), revision}, version, dbSize: dbBytes, endpoint}]
  }

  #header() {
    return {
      cluster_id: memberId(this.dependencies.repository.keys.cluster),
      member_id: memberId(this.self.name),
      raft_term: 0,
    }
  }
}

function statsOf({endpoint, member, status, errors, quotaBytes}: EtcdMemberReport): object {
  return {
    header: {
      cluster_id: BigInt(status?.cluster ?? 0),
      member_id: BigInt(member ?? 0),
      revision: status?.revision ?? 0,
      raft_term: status?.term ?? 0,
    },
    version: status?.version ?? '0',
    dbSize: status?.dbBytes ?? 0,
    leader: BigInt(status?.leader ?? 0),
    raftIndex: status?.index ?? 0,
    raftTerm: status?.term ?? 0,
    raftAppliedIndex: status?.appliedIndex ?? 0,
    dbSizeInUse: status?.usedBytes ?? 0,
    ...(errors.length === 0 ? {} : {errors}),
    ...(quotaBytes === null ? {} : {dbSizeQuota: quotaBytes}),
    endpoint,
  }
}
