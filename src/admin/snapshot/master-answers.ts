/** Parses the answers of a master's API, of this program or of a real Vearch. Missing fields are tolerated. */
import type {NodeId} from '../../entity/ids.js'
import {isObject, withoutUndefined} from '../../entity/json.js'
import type {PartitionInfo, RaftStatus, ServerStats} from '../../entity/report.js'
import type {Clock} from '../../env/clock.js'
import {toCodedError} from '../../errors/coded-error.js'
import {objectsAmong, objectsIn} from '../session/loose-json.js'
import {isVearchBuild} from '../session/product/product.js'
import {type Answer, answered, failed, type Source, unanswered} from './answer.js'
import {
  type MasterReport,
  type NodeReport,
  type ReportedMember,
  type ReportedMemberErrors,
  routerReportIn,
  unreachedIn,
} from './reports.js'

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

/** Sends a GET request to one master, with a timeout. */
type Get = (path: string) => Promise<MasterHttpAnswer>

/** If etcd is up, a failed `/members/stats` is retried once: the master may have waited for a frozen member, and now avoids it. */
export async function masterReport(
  url: string,
  get: Get,
  clock: Pick<Clock, 'wallMs'>,
  isStoreUp: boolean,
): Promise<Answer<MasterReport>> {
  const source: Source = {from: 'master', master: url, question: 'GET /'}
  try {
    // A master that answers is healthy, even if etcd, which it asks for its members, does not answer it in time.
    const unlessRefused = (thrown: unknown) => {
      if (toCodedError(thrown).errorName === 'AUTHENTICATION_FAILED') throw thrown
      return {data: []}
    }
    const askStats = () => get('/members/stats').catch(() => null)
    const [{data, aheadMs}, members, stats, pinged, disk] = await Promise.all([
      // The clocks are compared at once, because the other answers may take until their timeout.
      get('/').then(({data, clockMs}) => ({data, aheadMs: clockMs == null ? null : clockMs - clock.wallMs()})),
      get('/members').catch(unlessRefused),
      askStats(),
      get('/servers/unreached').catch(() => null),
      get('/members/disk').catch(() => null),
    ])
    if (!isObject(data) || typeof data.name !== 'string')
      return unanswered('impostor', 'the server at this address is not a master', source)
    const ofStore = objectsAmong((stats ?? (isStoreUp ? await askStats() : null))?.data)
    const unused = ofStore.map(({dbSize, dbSizeInUse}) => (dbSizeInUse ? Number(dbSize) - Number(dbSizeInUse) : 0))
    const store = {memberErrors: memberErrorsIn(ofStore), unusedStoreBytes: Math.max(0, ...unused)}
    const report = {...routerReportIn(data), members: membersIn(members.data), ...store, aheadMs}
    const unreached = unreachedIn(pinged?.data)
    const faults = {...(data.cut_off === true && {isCutOff: true}), ...(unreached.length > 0 && {unreached})}
    const {total_in_bytes: total, used_in_bytes: used} = Object(disk?.data)
    return answered({...report, ...faults, ...(total > 0 && {diskShare: Number(used) / Number(total)})}, source)
  } catch (thrown) {
    return failed(thrown, source)
  }
}

function membersIn(data: unknown): ReportedMember[] {
  return objectsIn(data, 'members').map(({ID: id, name = '', clientURLs: urls}) => ({
    id: String(id),
    name: String(name),
    clientUrls: Array.isArray(urls) ? urls.map(String) : [],
  }))
}

function memberErrorsIn(data: unknown): ReportedMemberErrors[] {
  return objectsAmong(data).flatMap(({errors, header, endpoint, version}) => {
    if (!Array.isArray(errors) || errors.length === 0) return []
    return {
      id: isObject(header) ? String(header.member_id) : '',
      errors: errors.map(String),
      ...(typeof endpoint === 'string' ? {endpoint} : {}),
      // A master gives this version to a member that does not answer.
      ...(version === '0' ? {isSilent: true} : {}),
    }
  })
}

/**
 * Returns the reports of every server that the master lists, or null if the master does not answer or serves another
 * cluster.
 */
export async function serversOfMaster(
  url: string,
  get: Get,
  cluster: string,
): Promise<ReadonlyMap<NodeId, Answer<NodeReport>> | null> {
  const source: Source = {from: 'master', master: url, question: 'GET /servers'}
  const dataOrNull = async (path: string) => (await get(path).catch(() => ({data: null}))).data
  const paths = ['/', '/servers', '/cluster/stats', '/cluster/health?detail=true']
  const [self, servers, stats, health] = await Promise.all(paths.map(dataOrNull))
  if (!isObject(self) || self.name !== cluster) return null
  // While a server is frozen, `/servers` times out at every master of Vearch, so return no reports instead of trying the next.
  if (servers === null && !isVearchBuild(self.version)) return null
  const detailed = detailsIn(health)
  for (const info of replicasIn(stats)) detailed.set(`${info.raft_status.NodeID} ${info.pid}`, info)
  const reports = new Map<NodeId, Answer<NodeReport>>()
  for (const {server, error, partitions: listed} of objectsIn(servers, 'servers')) {
    if (!isObject(server) || typeof server.name !== 'number') continue
    const node = server.name as NodeId
    const partitions = infosIn(listed).map((info) => ({...info, ...detailed.get(`${node} ${info.pid}`)}))
    const report = {identity: null, partitions, stats: statsOf(node, String(server.ip), stats)}
    const isUnreachable = typeof error === 'string' && error !== ''
    reports.set(node, isUnreachable ? unanswered('unreachable', error, source) : answered(report, source))
  }
  return reports
}

function infosIn(list: unknown): PartitionInfo[] {
  return objectsAmong(list).filter(({pid}) => typeof pid === 'number') as unknown as PartitionInfo[]
}

/** Statistics name a server by its IP alone. Where several share it, the replicas tell them apart; null if they do not. */
function statsOf(node: NodeId, ip: string, data: unknown): ServerStats | null {
  const atIp = objectsAmong(data).filter((stats) => stats.ip === ip && stats.status === 200)
  const isOwn = (stats: unknown) => replicasIn([stats]).some(({raft_status}) => Number(raft_status.NodeID) === node)
  return ((atIp.length === 1 ? atIp[0] : atIp.find(isOwn)) as unknown as ServerStats | undefined) ?? null
}

/** The replicas in `/cluster/stats`. Only these reports have the raft status of followers, and the documents at the same instant. */
export function replicasIn(stats: unknown): ReportedReplica[] {
  const infos = objectsAmong(stats).flatMap(({partition_infos}) => infosIn(partition_infos))
  return infos.filter((info): info is ReportedReplica => Boolean(info.raft_status))
}

export type ReportedReplica = PartitionInfo & {readonly raft_status: RaftStatus}

/** The raft status of each leader, by node and partition. */
function detailsIn(health: unknown): Map<string, Partial<PartitionInfo>> {
  const found = new Map<string, Partial<PartitionInfo>>()
  for (const space of objectsAmong(health).flatMap((db) => objectsIn(db, 'spaces'))) {
    for (const {pid, node_id, raft_status, path, unreachable} of infosIn(space.partitions)) {
      if (raft_status === undefined) continue
      found.set(`${node_id ?? raft_status.NodeID} ${pid}`, {raft_status, ...withoutUndefined({path, unreachable})})
    }
  }
  return found
}
