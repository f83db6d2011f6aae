import type {NodeId, PartitionId} from './ids.js'
import type {Space} from './space.js'

export interface BuildVersion {
  readonly build_version: string
  readonly build_time: string
  readonly commit_id: string
}

/** What a master or a router says about its own process. */
export interface SelfReport {
  readonly version: BuildVersion
  /** Its certificate, for `GET /`; absent if it uses none, or presents it by HTTPS. */
  readonly certificate?: (() => {name: string; expires_at_ms: number}) | undefined
}

/** A partition server that is alive. Stored at `P/server/<nodeId>` under its heartbeat's lease. */
export interface Server {
  /** The node id, despite its name. */
  readonly name: NodeId
  readonly resource_name: string
  readonly rpc_port: number
  readonly raft_heartbeat_port: number
  readonly raft_replicate_port: number
  /** The address from which the server registered, as the master saw it. */
  readonly ip: string
  readonly host_ip?: string
  readonly host_rack?: string
  readonly host_zone?: string
  readonly p_ids?: readonly PartitionId[]
  readonly size?: number
  readonly private: boolean
  readonly version: BuildVersion | null
  /**
   * A file of the server's log that somebody deleted while the server was running. What it holds is lost when it stops,
   * so it gets no new replicas. Absent otherwise, and in Vearch's records.
   */
  readonly deleted_file?: string
}

/**
 * What is known of a server when its lease has ended. Stored at `P/vearchctl/servers/<nodeId>` from its first start until an
 * operator forgets it.
 */
export interface StartedServer {
  readonly ip: string
  readonly rpc_port: number
  /** Its data directories. */
  readonly data: readonly string[]
  /** The command that started it, without `vearchctl`, and its configuration file; all paths are absolute. */
  readonly command?: string
  readonly conf?: string
  /** The words after `systemctl start` that name its unit, if systemd started it. */
  readonly unit?: string
  /** Absent in a container. */
  readonly pid?: number
  /** How often it has started and stopped: see `ps/server/run-count.ts`. Absent in records of earlier versions. */
  readonly runs?: number
  /** When it registered, in wall-clock milliseconds, as are the others. */
  readonly sinceMs: number
  /** When it was stopped in order; absent while it runs and after a crash. */
  readonly stoppedMs?: number
  /** When a master noticed that its lease had ended. */
  readonly goneMs?: number
  /** As in `Server`, if it ended without that file. Its data directory cannot be used again. */
  readonly deleted_file?: string
}

/** A router that was started and not stopped. Stored at `P/vearchctl/routers/<ip>:<port>`. */
export interface StartedRouter extends Pick<StartedServer, 'command' | 'conf' | 'unit' | 'pid'> {
  readonly sinceMs: number
}

/** The master's answer to `POST /register`: the address of the node, and the partitions that it holds. */
export interface Registration {
  readonly ip: string
  readonly p_ids: readonly PartitionId[]
  /** Each space appears once, even if the node holds several of its partitions. */
  readonly spaces: readonly Space[]
}

/** A server whose lease ended while it held partitions. Stored at `P/fail/server/<nodeId>`. */
export interface FailServer {
  readonly nodeID: NodeId
  /** Seconds since the epoch. */
  readonly time_stamp: number
  readonly server: Server
}

/** The record of a server of which only the id is known. */
export function unknownServer(name: NodeId): Server {
  const ports = {rpc_port: 0, raft_heartbeat_port: 0, raft_replicate_port: 0}
  return {name, resource_name: '', ...ports, ip: '', private: false, version: null}
}

/** `host:port` of an address that may be written as a URL. */
export function withoutScheme(address: string): string {
  return address.replace(/^https?:\/\//, '')
}
