/** What was observed of a cluster, by source. `ClusterSnapshot` adds the partitions, which several sources describe. */
import type {LoadedConfig} from '../../config/loaded.js'
import type {NodeId, PartitionId} from '../../entity/ids.js'
import type {AntiAffinity} from '../../master/spaces/placement.js'
import type {LeaseId, MetaStatus} from '../../meta/store.js'
import type {Deletion} from '../session/changes/deletions.js'
import type {Metadata} from '../session/records/metadata.js'
import type {Answer} from './answer.js'
import type {DiskReport, MasterReport, NodeReport, PresentedCertificate, RouterReport} from './reports.js'

export interface SnapshotFacts {
  /** Wall-clock milliseconds. */
  readonly takenAtMs: number
  readonly metadata: Metadata
  readonly store: Answer<MetaStatus>
  /** The remaining seconds of each lease; null for a lease that has ended. */
  readonly leases: Answer<ReadonlyMap<LeaseId, number | null>>
  /** In the order of the target. */
  readonly masters: readonly Answer<MasterReport>[]
  /** Every server that has a record. */
  readonly nodes: ReadonlyMap<NodeId, Answer<NodeReport>>
  /** Set if no server could be asked directly, because this client has another signkey. A master may have told about them. */
  readonly isSignkeyRefused?: boolean
  /** Servers that are recorded as failed, asked at their last address. */
  readonly failedNodes: ReadonlyMap<NodeId, Answer<NodeReport>>
  /** Every router that has a record, by its name as in `knownRouters`. */
  readonly routers: ReadonlyMap<string, Answer<RouterReport>>
  /** Absent if the configuration has no `[tls]`. */
  readonly certificates?: readonly PresentedCertificate[]
  readonly disks: readonly Answer<DiskReport>[]
  readonly config: Answer<LoadedConfig>
  /** The time of the last metadata backup in wall-clock milliseconds; null if there was none. */
  readonly lastBackup: Answer<number | null>
  readonly settings: ClusterSettings
  /**
   * The last known names of spaces, as `db/space` by the keys of their records. Read only if the record of a space is missing or
   * damaged.
   */
  readonly spaceNames?: ReadonlyMap<string, string>
  /**
   * The changes from this machine that deleted records, by their keys. Read only if servers have partitions that the metadata does not
   * have.
   */
  readonly deletions?: ReadonlyMap<string, Deletion>
  /** Read only if there is no record of any space or partition, or if servers have or may have partitions without one. */
  readonly former?: FormerRecords
}

/** What this machine knows of the records that there were before. */
export interface FormerRecords {
  /** The partitions with a record when a command on this machine last saw any; empty if none did. */
  readonly partitions: readonly PartitionId[]
  /** When that was, in wall-clock milliseconds. */
  readonly seenAtMs: number
  /** The file that has those records; absent if there is none. */
  readonly path?: string
  /** The command that restores the newest backup; null if this machine knows none. */
  readonly restore: string | null
}

/** The settings of the cluster's configuration that the checks depend on. */
export interface ClusterSettings {
  readonly raftDiffCount: number
  readonly antiAffinity: AntiAffinity
  readonly resourceLimitRate: number
}

/** Vearch's defaults. */
export const clusterSettingsDefault: ClusterSettings = {raftDiffCount: 10_000, antiAffinity: 0, resourceLimitRate: 0.9}
