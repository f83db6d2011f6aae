/** Backups of documents, as plain data. `src/backup` reads and writes them. */
import type {PartitionId, SpaceId} from './ids.js'
import type {Space} from './space.js'

/**
 * The place of backups. It has credentials, so it is passed on in requests only: it is never stored, logged or part of an
 * error.
 */
export type BackupStorage = DirectoryStorage | S3Storage

/** A directory that all servers share. */
export interface DirectoryStorage {
  readonly kind: 'directory'
  readonly path: string
}

export interface S3Storage {
  readonly kind: 's3'
  /** `host:port` without a scheme. */
  readonly endpoint: string
  readonly isSecure: boolean
  readonly region: string
  readonly bucket: string
  /** A path in the bucket; empty for its root. */
  readonly prefix: string
  /** Whether the bucket is named in the host even if the provider is not known to want that. */
  readonly isVirtualHosted?: boolean | undefined
  /** If the keys are empty, each process uses its own credentials. */
  readonly accessKey: string
  readonly secretKey: string
  readonly sessionToken?: string | undefined
}

/** A file in pieces. Each piece is stored once, under its SHA-256. */
export interface StoredFile {
  readonly path: string
  readonly bytes: number
  readonly crc: number
  readonly blocks: readonly string[]
}

/** One state of a partition: the documents after an entry of its log. */
export interface StoredPartition {
  readonly partition_id: PartitionId
  /** The last entry of the log that the documents include. */
  readonly applied_index: number
  readonly term: number
  /** Milliseconds since the epoch. Everything that was acknowledged before is included. */
  readonly time: number
  readonly next_docid: number
  readonly documents: number
  readonly bytes: number
  /** The space as the partition had it, whose indexes fit the files. */
  readonly space: Space
  readonly files: readonly StoredFile[]
}

/** What a list of backups says of a partition. `state` is the SHA-256 under which its `StoredPartition` is stored. */
export type PartitionSummary = Omit<StoredPartition, 'space' | 'files'> & {readonly state: string}

interface BackupSubject {
  readonly db_name: string
  readonly space_name: string
  readonly version_id: string
  readonly backup_id: number
}

/** A backup of a space. It exists only if it is complete, because it is written last. */
export interface SpaceBackup extends BackupSubject {
  readonly cluster: string
  /** Milliseconds since the epoch. */
  readonly began: number
  readonly ended: number
  readonly documents: number
  readonly bytes: number
  readonly space: Space
  /** In slot order. */
  readonly partitions: readonly PartitionSummary[]
}

/** How masters refuse work on a space while a backup or the deletion of one runs. Their answers have no code for it. */
export const busyWithBackup = /\ba (scheduled )?backup of .* is (running|being deleted)/

export const backupTaskKinds = ['backup', 'restore'] as const
export type BackupTaskKind = (typeof backupTaskKinds)[number]

/** The last backup of a space, or the last restore to it. Stored at `P/vearchctl/tasks/<kind>/<db>/<space>`. */
export interface BackupTask extends BackupSubject {
  /** The storage, without credentials. */
  readonly place: string
  /** For a restore, the key of the record of its backup. */
  readonly source?: string
  /** For a restore, the space that it makes. */
  readonly space_id?: SpaceId
  readonly status: 'running' | 'completed' | 'failed'
  /** The numbers of partitions, or of replicas for a restore. */
  readonly total_tasks: number
  readonly completed_tasks: number
  /** Bytes of the partitions, and how many of them are in the storage. Only for a backup. */
  readonly total_bytes?: number
  readonly stored_bytes?: number
  /** Seconds since the epoch. */
  readonly began: number
  readonly changed: number
  /** The key that exists as long as the master that does the work. */
  readonly claim: string
  /** The last reason why a part had to be repeated. */
  readonly waits_for?: string
  /** Set by an operator. The master that does the work then ends it. */
  readonly cancelled?: true
  readonly error?: {readonly code: number; readonly msg: string}
  /** Earlier versions that were completed, the newest last. */
  readonly completed: readonly string[]
}
