import type {NodeId} from '../../entity/ids.js'
import {isObject} from '../../entity/json.js'
import type {ReplicaReports, ServerStats, UnreachedServer} from '../../entity/report.js'
import type {Expiry} from '../../env/net/certificate.js'
import {objectsAmong} from '../session/loose-json.js'
import type {Source} from './answer.js'

/** The report of a partition server, received directly or through a master. */
export interface NodeReport extends ReplicaReports {
  /** Null if the report came through a master, because then the server's identity was not checked. */
  readonly identity: {readonly node: NodeId; readonly cluster: string} | null
  readonly stats: ServerStats | null
  /**
   * How far the server's wall clock was ahead of this machine's when it answered, in milliseconds. Null or absent if
   * unknown.
   */
  readonly aheadMs?: number | null
}

/** The answer of a router about itself. A master tells the same, and more. */
export interface RouterReport {
  readonly cluster: string
  readonly version: string
  /** Absent if the router does not tell, as those of Vearch and of earlier versions. */
  readonly unreached?: readonly UnreachedServer[]
  readonly certificate?: Expiry
}

/** The certificate that a master or router without HTTPS names in its answer to `GET /`. */
export function certificateIn(data: unknown): {readonly certificate?: Expiry} {
  const {name, expires_at_ms: expiresAtMs} = Object(Object(data).certificate)
  return typeof expiresAtMs === 'number' ? {certificate: {name: String(name), expiresAtMs}} : {}
}

/** Reads the servers that a router or a master does not reach. */
export function unreachedIn(list: unknown): UnreachedServer[] {
  return objectsAmong(list).flatMap(({node_id: node, error = '', late}) =>
    typeof node === 'number' ? [{node_id: node as NodeId, error: String(error), late: late === true}] : [],
  )
}

/** Reads what a router answers to `GET /`. */
export function routerReportIn(data: unknown): RouterReport {
  const {name = '', version = '', unreached} = isObject(data) ? data : {}
  return {
    cluster: String(name),
    version: isObject(version) ? String(version.build_version ?? '') : String(version),
    ...(Array.isArray(unreached) ? {unreached: unreachedIn(unreached)} : {}),
    ...certificateIn(data),
  }
}

/** The report of a master about itself and the metadata store that it uses. */
export interface MasterReport extends RouterReport {
  /** It does not reach etcd. */
  readonly isCutOff?: boolean
  readonly members: readonly ReportedMember[]
  /** Alarms and connection failures of etcd's members. Empty if the master does not report them. */
  readonly memberErrors: readonly ReportedMemberErrors[]
  /** The most that a defragmentation would free on one member. Absent in bundles of earlier versions. */
  readonly unusedStoreBytes?: number
  /** The used share of the disk that holds its metadata. Absent with an external etcd, and if the master does not tell. */
  readonly diskShare?: number
  /**
   * How far the master's wall clock was ahead of this machine's when the answer came, in milliseconds; null if unknown.
   */
  readonly aheadMs: number | null
}

/** A member of etcd as `GET /members` lists it. The id is a 64-bit number. */
export interface ReportedMember {
  readonly id: string
  readonly name: string
  readonly clientUrls: readonly string[]
}

export interface ReportedMemberErrors {
  readonly id: string
  readonly errors: readonly string[]
  /** Where it answers clients. Absent if the master does not tell. */
  readonly endpoint?: string
  /** Whether the errors say why it does not answer. */
  readonly isSilent?: boolean
}

/** The contents of a server's data directories. */
export interface DiskReport {
  /** The identity in `server_meta.txt`; null if there is none. */
  readonly identity: {readonly node: NodeId; readonly cluster: string} | null
  readonly partitions: readonly DiskPartition[]
}

export interface DiskPartition {
  readonly id: number
  readonly path: string
  readonly dataBytes: number
  readonly raftBytes: number
}

/** The certificates that the processes of a cluster present. They are read from a handshake, so an expired one is seen too. */
export interface PresentedCertificate extends Expiry {
  readonly source: Extract<Source, {readonly from: 'node' | 'master' | 'router'}>
}

export interface CertificateReader {
  /** Whether masters and routers serve HTTPS; partition servers always use TLS. */
  readonly hasHttps: boolean
  /** Null if there is no handshake at the `host:port` or URL. */
  read(address: string, signal: AbortSignal): Promise<Expiry | null>
}
