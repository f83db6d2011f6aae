/** Parses the answers of a master's API, of this program or of a real Vearch. Missing fields are tolerated. */
import type {NodeId} from '../../entity/ids.js'
import {isObject} from '../../entity/json.js'
import type {PartitionInfo, ServerStats} from '../../entity/report.js'
import type {Clock} from '../../env/clock.js'
import {toCodedError} from '../../errors/coded-error.js'
import {type Answer, answered, failed, unanswered} from './answer.js'
import type {MasterReport, NodeReport, ReportedMember, ReportedMemberErrors} from './reports.js'
import type {Source} from './source.js'

/**
 * One master. `get` returns the `data` of the response envelope, with 64-bit integers intact. It rejects if the master
 * refuses or cannot be reached.
 */
export interface MasterSource {
  readonly url: string
  get(path: string, signal: AbortSignal): Promise<MasterHttpAnswer>
}

export interface MasterHttpAnswer {
  readonly data: unknown
  /** The `Date` header of the response in milliseconds, if known. */
  readonly clockMs?: number | null
}

/** Runs a request within the timeout. */
export type AskMaster = <T>(ask: (signal: AbortSignal) => Promise<T>) => Promise<T>

export async function masterReport(
  master: MasterSource,
  clock: Pick<Clock, 'wallMs'>,
  ask: AskMaster,
): Promise<Answer<MasterReport>> {
  const source: Source = {from: 'master', master: master.url, question: 'GET /'}
  try {
    // A master that answers is healthy, even if etcd, which it asks for its members, does not answer it in time.
    const unlessRefused = (thrown: unknown) => {
      if (toCodedError(thrown).errorName === 'AUTHENTICATION_FAILED') throw thrown
      return {data: []}
    }
    const [{data, clockMs = null}, members, stats] = await Promise.all([
      ask((signal) => master.get('/', signal)),
      ask((signal) => master.get('/members', signal)).catch(unlessRefused),
      ask((signal) => master.get('/members/stats', signal)).catch(() => ({data: []})),
    ])
    if (!isObject(data) || typeof data.name !== 'string')
      return unanswered('impostor', 'the server at this address is not a master', source)
    const version = isObject(data.version) ? String(data.version.build_version ?? '') : ''
    return answered(
      {
        cluster: data.name,
        version,
        members: membersIn(members.data),
        memberErrors: memberErrorsIn(stats.data),
        aheadMs: clockMs === null ? null : clockMs - clock.wallMs(),
      },
      source,
    )
  } catch (thrown) {
    return failed(thrown, source)
  }
}

function membersIn(data: unknown): ReportedMember[] {
  return listIn(data, 'members').flatMap((member) => {
    if (!isObject(member)) return []
    const {ID: id, name = '', clientURLs = []} = member
    const urls = Array.isArray(clientURLs) ? clientURLs.map(String) : []
    return [{id: String(id), name: String(name), clientUrls: urls}]
  })
}

function memberErrorsIn(data: unknown): ReportedMemberErrors[] {
  return (Array.isArray(data) ? data : []).flatMap((stats) => {
    if (!isObject(stats) || !Array.isArray(stats.errors) || stats.errors.length === 0) return []
    const id = isObject(stats.header) ? String(stats.header.member_id) : ''
    const {endpoint, version} = stats
    return [
      {
        id,
        errors: stats.errors.map(String),
        ...(typeof endpoint === 'string' ? {endpoint} : {}),
        // A master gives this version to a member that does not answer.
        ...(version === '0' ? {isSilent: true} : {}),
      },
    ]
  })
}

/**
 * Returns the reports of every server that the master lists, or null if the master does not answer or serves another
 * cluster.
 */
export async function serversOfMaster(
  master: MasterSource,
  cluster: string,
  ask: AskMaster,
): Promise<ReadonlyMap<NodeId, Answer<NodeReport>> | null> {
  const source: Source = {from: 'master', master: master.url, question: 'GET /servers'}
  const dataOrNull = (path: string) =>
    ask((signal) => master.get(path, signal)).then(
      ({data}) => data,
      () => null,
    )
  const [self, servers, stats, health] = await Promise.all([
    dataOrNull('/'),
    dataOrNull('/servers'),
    dataOrNull('/cluster/stats'),
    dataOrNull('/cluster/health?detail=true'),
  ])
  if (servers === null || !isObject(self) || self.name !== cluster) return null
  const [statsByIp, detailed] = [onlyByIp(stats), detailsIn(health)]
  const reports = new Map<NodeId, Answer<NodeReport>>()
  for (const entry of listIn(servers, 'servers')) {
    if (!isObject(entry) || !isObject(entry.server) || typeof entry.server.name !== 'number') continue
    const {server, error} = entry
    const node = server.name as NodeId
    if (typeof error === 'string' && error !== '') reports.set(node, unanswered('unreachable', error, source))
    else {
      const partitions = listIn(entry, 'partitions').filter(isInfo)
      const detail = partitions.map((info) => ({...info, ...detailed.get(`${node} ${info.pid}`)}))
      reports.set(
        node,
        answered({identity: null, partitions: detail, stats: statsByIp.get(String(server.ip)) ?? null}, source),
      )
    }
  }
  return reports
}

function listIn(data: unknown, name: string): readonly unknown[] {
  const value = isObject(data) ? data[name] : null
  return Array.isArray(value) ? value : []
}

function isInfo(value: unknown): value is PartitionInfo {
  return isObject(value) && typeof value.pid === 'number'
}

/**
 * The statistics identify a server by its IP alone. If two servers share an IP, their statistics cannot be assigned and
 * are left out.
 */
function onlyByIp(data: unknown): ReadonlyMap<string, ServerStats> {
  const found = new Map<string, ServerStats>()
  const shared = new Set<string>()
  for (const stats of Array.isArray(data) ? data : []) {
    if (!isObject(stats) || typeof stats.ip !== 'string' || stats.status !== 200) continue
    if (found.has(stats.ip)) shared.add(stats.ip)
    found.set(stats.ip, stats as unknown as ServerStats)
  }
  for (const ip of shared) found.delete(ip)
  return found
}

/** The raft status of each replica, by node and partition. Only the detailed health report contains it. */
function detailsIn(health: unknown): ReadonlyMap<string, Partial<PartitionInfo>> {
  const found = new Map<string, Partial<PartitionInfo>>()
  for (const db of Array.isArray(health) ? health : []) {
    for (const space of listIn(db, 'spaces')) {
      for (const info of listIn(space, 'partitions')) {
        if (!isInfo(info) || info.raft_status === undefined) continue
        const {raft_status, path, unreachable} = info
        const more = {...(path === undefined ? {} : {path}), ...(unreachable === undefined ? {} : {unreachable})}
        found.set(`${info.node_id ?? raft_status.NodeID} ${info.pid}`, {raft_status, ...more})
      }
    }
  }
  return found
}
