/**
 * The calls that a partition server answers to masters, routers and other servers, method by method.
 *
 * Bodies are msgpack: `Uint8Array`s are sent as raw bytes, and bigints as 64-bit integers. Documents that are written are
 * encoded once by `document-codec.ts`, where the request enters the cluster. A partition server writes those bytes to its
 * log unchanged. Documents in answers are only encoded for the way between two processes (`answer-codec.ts`).
 *
 * A partition id does not prove whose replica a server has, because ids can return when the metadata goes back in time.
 * So a call says which space it means, in `space` or else in `owner`. If the replica belongs to another one, a call that
 * would create, replace or remove it fails with PARTITION_EXIST, and any other with PARTITION_NOT_EXIST.
 */

import type {BackedUpSpace} from '../backup/backup-layout.js'
import type {Period, ShippedPosition} from '../backup/log/log-index.js'
import type {LogReplay} from '../backup/log/restore-point.js'
import type {ValueInForce} from '../config/in-force.js'
import type {FacetQuery, Hit, Projection, SortedQuery} from '../engine/engine.js'
import type {TextMatch, TextStatistics} from '../engine/text/text-score.js'
import type {BackupStorage, PartitionSummary} from '../entity/backup.js'
import type {Filter, StoredDocument} from '../entity/document.js'
import type {IndexSpec} from '../entity/field.js'
import type {NodeId, PartitionId} from '../entity/ids.js'
import type {PartitionRole} from '../entity/partition-change.js'
import type {
  KnownSpaces,
  PartitionBytes,
  QuarantinedData,
  QuarantinedReplica,
  ReplicaReports,
  ServerStats,
} from '../entity/report.js'
import type {RequestRates, RequestRecord} from '../entity/request-record.js'
import type {Space, SpaceConfig, SpaceIdentity} from '../entity/space.js'
import type {StopSignal} from '../entity/stop-signal.js'
import type {StoredFormats} from '../entity/stored-formats.js'
import type {LogLevel} from '../env/log.js'
import type {NodePlace} from '../env/net/introduction.js'
import type {LogFilter, LogPart, LogPosition} from '../env/process/log-lines.js'
import type {ProcessFacts} from '../env/process/own-process.js'
import type {ProfileKind} from '../env/process/profile.js'
import type {CodedError} from '../errors/coded-error.js'
import type {HighestIds} from '../meta/highest-ids.js'
import type {JoinPoint} from '../raft/join-point.js'
import type {MemberChange, Membership} from '../raft/membership.js'
import type {
  Explained,
  ItemResult,
  LogLoss,
  RangeDigest,
  ReadMode,
  ReplicaReport,
  SearchReport,
  Shown,
  WireSearch,
} from './ps-messages.js'

/** The longest profile of a server. */
export const profileMsMax = 60_000

type Empty = Record<string, never>

export interface PsApi {
  /** `clockMs` is the wall-clock time of the server, and `replacesPartitions` says that it can follow a change of the
   * partitions of a space. `formats` is what it writes to disk. `highestIds`, only `withIds`, are those that its replicas
   * have or name, open or not. Servers of earlier versions do not send them. */
  ping: {
    request: {withIds?: boolean}
    response: {
      nodeId: NodeId
      cluster: string
      clockMs?: number
      replacesPartitions?: true
      dividesRanges?: true
      /** Its engine is that of segments, which takes all kinds of fields, indexes and filters. */
      hasSegments?: true
      formats?: StoredFormats
      highestIds?: HighestIds
    }
  }

  /**
   * About the process of the server, as are the next five. METHOD_NOT_IMPLEMENT if the server was not given its process.
   */
  processFacts: {request: Empty; response: ProcessFacts}
  setLogLevel: {request: {level: LogLevel}; response: ProcessFacts}
  logPart: {request: {position: LogPosition | null; filter: LogFilter}; response: LogPart}
  /** Answers when the profile is written, after at most `profileMsMax`. */
  profile: {request: {kind: ProfileKind; ms: number}; response: {file: string; bytes: number}}
  /** Stops the process as a SIGTERM does. The answer comes before the stop begins. */
  stopProcess: {request: Empty; response: Empty}
  /** The settings that the server runs with. */
  configuration: {request: Empty; response: {values: readonly ValueInForce[]}}

  /** The calls for documents that run now, the oldest first; or the newest ones that were slow. */
  requestRecords: {request: {which: 'running' | 'slow'}; response: {requests: readonly RequestRecord[]}}
  /** Ends a call at once. The answer has its record, or none if the server does not have it. */
  cancelRequest: {request: {id: string}; response: {requests: readonly RequestRecord[]}}
  requestRates: {request: Empty; response: RequestRates}

  createPartition: {request: {partitionId: PartitionId; space: Space}; response: Empty}
  /**
   * Removes the partition and its data. It is no error if the node does not have the partition. Without an `owner`, the
   * metadata must list the replica as removed. `isUnused`: the metadata says that the partition has never served, so a
   * replica with documents goes into quarantine instead.
   */
  deletePartition: {request: {partitionId: PartitionId; isUnused?: boolean}; response: Empty}
  /**
   * With `keptUntil`, in seconds since the epoch: closes the replica of a deleted space and keeps it in quarantine. Without
   * it: brings the replica back and opens it. It is no error if the node does not have it.
   */
  shelveReplica: {
    request: {partitionId: PartitionId; space: Space; keptUntil?: number}
    response: Empty
  }
  /** The partitions that have files, also in quarantine, on a disk that is nearly full. */
  onFullDisks: {request: Empty; response: {partitionIds: readonly PartitionId[]}}
  /** PARTITION_NOT_EXIST if the node has no replica. */
  replicaReport: {request: {partitionId: PartitionId}; response: ReplicaReport}
  /**
   * Creates an empty replica that is to be a learner of an existing group with these voters. If the node has a replica
   * from an earlier membership, it is quarantined. A replica that this change or a later one has created stays as it is.
   * Masters of earlier versions send no `joinPoint`.
   */
  joinPartition: {
    request: {partitionId: PartitionId; space: Space; voters: readonly NodeId[]; change: number; joinPoint?: JoinPoint}
    response: Empty
  }
  /**
   * Proposes a change of the membership `from`; several changes are made through a joint membership. Answers when the
   * proposal is in the log. GUARD_FAILED if `from` is not in force.
   */
  changeMembers: {
    request: {partitionId: PartitionId; from: Membership; changes: readonly MemberChange[]}
    response: Empty
  }
  /** Transfers leadership to a voter, or to the most advanced one if `to` is null. Answers when another member leads. */
  transferLeadership: {request: {partitionId: PartitionId; to: NodeId | null}; response: {leader: NodeId}}
  /** Has a follower ask its leader for the leadership. GUARD_FAILED if it knows none, or could not serve at once. */
  takeLeadership: {request: {partitionId: PartitionId}; response: {leader: NodeId}}
  /**
   * Quarantines a replica that its group has removed. It is no error if the node does not have it. GUARD_FAILED if a
   * later change than `change` has created the replica. Returns its new directory, or null if there was no replica.
   */
  retireReplica: {
    request: {partitionId: PartitionId; change: number; reason: string}
    response: {directory: string | null}
  }
  /** All replicas that the node has quarantined. */
  asideReplicas: {request: Empty; response: {replicas: readonly QuarantinedReplica[]}}
  /** Everything in quarantine, with damaged logs, and its size. */
  quarantine: {request: Empty; response: {data: readonly QuarantinedData[]}}
  /** Deletes these directories. PARAM_ERROR if one of them is not in quarantine. */
  clearQuarantine: {request: {directories: readonly string[]}; response: {data: readonly QuarantinedData[]}}
  /**
   * Begins the partition anew, with the data of a directory in quarantine or, if that is null, empty. What the node has of
   * the partition goes into quarantine. `space` lists this node as its only member; `term` is the last one that the
   * metadata knows. GUARD_FAILED if the node serves documents of the partition.
   */
  beginAnew: {
    request: {partitionId: PartitionId; space: Space; directory: string | null; term: number}
    response: {documents: number}
  }
  /**
   * Makes the node's replica the only member of its group, whose other members are lost for good. Everything in its log
   * counts as committed. `space` lists this node as the only one. GUARD_FAILED if the group has a leader.
   */
  leadAlone: {request: {partitionId: PartitionId; space: Space}; response: {documents: number}}
  diskUsage: {request: Empty; response: {partitions: readonly PartitionBytes[]}}
  updatePartition: {request: {partitionId: PartitionId; space: Space}; response: Empty}
  changeIndexes: {
    request: {partitionId: PartitionId; space: Space; add: readonly IndexSpec[]; remove: readonly string[]}
    response: Empty
  }
  /** With empty `partitionIds`, the answer has all partitions of the node, and its optional parts. */
  partitionInfo: {
    request: {partitionIds: readonly PartitionId[]; detail: boolean; withSymptoms?: true; knownSpaces?: KnownSpaces}
    response: ReplicaReports
  }
  stats: {request: Empty; response: ServerStats}
  setEngineConfig: {request: {partitionId: PartitionId; config: SpaceConfig}; response: Empty}
  setResourceLimit: {
    request: {partitionIds: readonly PartitionId[]; exhausted: boolean | null}
    response: Empty
  }

  /** `documents`: a batch from `encodeDocuments`. Results are in the order of the batch. */
  upsert: {
    request: {partitionId: PartitionId; documents: Uint8Array}
    response: {results: readonly ItemResult[]} & Shown
  }
  /** As `upsert`, but refuses a document that exists with another value in one of the fields `keeps`. The results are in no particular order. */
  upsertKeeping: {
    request: {partitionId: PartitionId; documents: Uint8Array; keeps: readonly string[]}
    response: {results: readonly ItemResult[]} & Shown
  }
  /** Returns the ids that existed. */
  delete: {request: {partitionId: PartitionId; ids: readonly string[]}; response: {deleted: readonly string[]} & Shown}
  /**
   * Finds at most `limit` ids that match the filter, then deletes their documents. `more` says whether further ones
   * matched; servers of earlier versions do not send it.
   */
  deleteByFilter: {
    request: {partitionId: PartitionId; filter: Filter; limit: number}
    response: {deleted: readonly string[]; more?: boolean} & Shown
  }
  /** Gives the fields of the one document in `changes` to some documents that match. The range is as in `scroll`. */
  updateByFilter: {
    request: {partitionId: PartitionId; filter: Filter; from: number; to: number | null; changes: Uint8Array}
    response: {updated: number; next: number | null; to: number} & Shown
  }
  /** `facets` is the JSON of the engine's, because a number in a JSON field may have any size. */
  count: {
    request: {partitionId: PartitionId; filter: Filter | null; facets: readonly FacetQuery[]} & ReadMode
    response: {documents: number; facets: string} & Shown
  }
  /** `after` is the JSON of the engine's, and `values` that of a list with the values of each document's keys. */
  sorted: {
    request: {
      partitionId: PartitionId
      filter: Filter | null
      keys: SortedQuery['keys']
      after: string
      limit: number
      projection: Projection
    } & ReadMode
    response: {documents: readonly StoredDocument[]; values: string} & Shown
  }
  /** The documents that exist. Missing ones are left out. */
  get: {
    request: {partitionId: PartitionId; ids: readonly string[]; projection: Projection} & ReadMode
    response: {documents: readonly StoredDocument[]} & Shown
  }
  /**
   * Finds documents by docid; with `next`, the first document after each docid. `found` says in request order which ones
   * exist.
   */
  getByDocid: {
    request: {partitionId: PartitionId; docids: readonly number[]; next: boolean; projection: Projection} & ReadMode
    response: {documents: readonly StoredDocument[]; found: readonly boolean[]} & Shown
  }
  query: {
    request: {
      partitionId: PartitionId
      filter: Filter | null
      offset: number
      limit: number
      projection: Projection
    } & ReadMode
    response: {documents: readonly StoredDocument[]} & Shown
  }
  /**
   * The first documents with a docid in [from, to) that match the filter, in docid order. `next` is the docid from which
   * to go on, or null at the end; only that marks the end, because a page may have fewer documents than `limit`, or none.
   * A first request has null for `to`, and the answer says where the range ends.
   */
  scroll: {
    request: {
      partitionId: PartitionId
      filter: Filter | null
      from: number
      to: number | null
      limit: number
      projection: Projection
    } & ReadMode
    response: {documents: readonly StoredDocument[]; next: number | null; to: number} & Shown
  }
  search: {
    request: WireSearch & Explained & ReadMode
    response: {hits: readonly (readonly Hit[])[]; report?: SearchReport} & Shown
  }
  /** The documents whose text fits best, how each of them matches, and what the scores are computed from. */
  searchText: {
    request: {
      partitionId: PartitionId
      field: string
      text: string
      topK: number
      /** Asks for no documents, whatever `topK` is. Servers of earlier versions ignore this key and the next. */
      onlyStatistics?: boolean
      /** Those of all partitions, by which the documents are chosen. */
      statistics?: TextStatistics
      filter: Filter | null
      projection: Projection
    } & Explained &
      ReadMode
    response: {
      documents: readonly StoredDocument[]
      matches: readonly TextMatch[]
      statistics: TextStatistics
      report?: SearchReport
    } & Shown
  }

  /**
   * Gives the partition a newer record of its space, which can change what it does, and answers with that. Servers of
   * earlier versions do not have this call.
   */
  followSpace: {request: {partitionId: PartitionId; space: Space}; response: {role: PartitionRole}}
  /**
   * Copies documents for `budgetMs` to the partitions that replace this one, whose leaders are `targets`. Everything is
   * copied when `docid` has reached `nextDocid`, nothing is waiting, and the partition is sealed.
   */
  copyDocuments: {
    request: {
      partitionId: PartitionId
      change: number
      targets: readonly ({readonly partition: PartitionId} & NodePlace)[]
      budgetMs: number
    }
    response: {docid: number; nextDocid: number; waiting: number; isSealed: boolean}
  }
  /** Documents of a partition that this one replaces, as they were at the entries `since` to `until` of its log. */
  takeDocuments: {
    request: {
      partitionId: PartitionId
      source: PartitionId
      since: number
      until: number
      documents: Uint8Array
      gone: readonly string[]
    }
    response: Empty
  }

  /**
   * A digest of the documents with a docid in [from, from + count), at most 1,024 of them. Nothing is applied meanwhile.
   */
  digestDocuments: {request: {partitionId: PartitionId; from: number; count: number}; response: RangeDigest}
  /** Replaces the state of a replica by that of one of the `donors`, a majority that contradicts it. Answers when that is done. */
  rebuildReplica: {request: {partitionId: PartitionId; donors: readonly NodeId[]}; response: Empty}

  /**
   * Between the servers of a partition: fetches the checkpoint `index` from the server at `from`. Answers when the
   * checkpoint is complete and ready to replace the state.
   */
  takeCheckpoint: {
    request: {partitionId: PartitionId; index: number; from: NodePlace}
    response: Empty
  }
  /**
   * The newest checkpoint that can be fetched from this server, at the entry `atLeast` or a later one. If there is none,
   * it is made now. PARTITION_IS_INVALID if the replica has not applied that entry yet.
   */
  newestCheckpoint: {
    request: {partitionId: PartitionId; atLeast: number}
    response: {index: number; term: number}
  }
  /**
   * A checkpoint for a member that has lost a part of its log: it includes everything that any member has acknowledged
   * before the call. PARTITION_NOT_LEADER on any other server than the leader's.
   */
  completeCheckpoint: {request: {partitionId: PartitionId}; response: {index: number; term: number}}
  /**
   * Opens a replica without the log entries that it has lost because the node's log was damaged. Without `accept`
   * nothing is changed. GUARD_FAILED if nothing is lost, or if several other servers have the partition.
   */
  salvagePartition: {request: {partitionId: PartitionId; accept: boolean}; response: LogLoss}
  /**
   * The files of a checkpoint, with their paths below its directory and the CRC-32 of each. `suspect` is one that has
   * arrived with another checksum, which the server then reads; DATA_CORRUPT if it is damaged.
   */
  checkpointFiles: {
    request: {partitionId: PartitionId; index: number; suspect?: string}
    response: {files: readonly {readonly path: string; readonly bytes: number; readonly crc: number}[]}
  }
  /** Up to `length` bytes of a file of a checkpoint, with their CRC-32. */
  checkpointBytes: {
    request: {partitionId: PartitionId; index: number; path: string; offset: number; length: number}
    response: {bytes: Uint8Array; crc: number}
  }

  /**
   * Stores the newest state of the partition, with everything that was acknowledged before the call. `source` is the place
   * of the backup in the storage, and `mark` an object that must be there. With `isFull`, what is there is written again.
   * PARTITION_NOT_LEADER on any other server than the leader's.
   */
  backUpPartition: {
    request: {
      partitionId: PartitionId
      storage: BackupStorage
      source: BackedUpSpace
      mark: string
      isFull: boolean
      /** The most that the server sends to the storage, for all partitions of the backup together. */
      bytesPerSecond?: number
    }
    response: PartitionSummary
  }
  /**
   * Stores the entries after `from` below `prefix`; without `from`, only tells where the log is. `ended` says why the entries after
   * `position` cannot follow. PARTITION_NOT_LEADER on any other server than the leader's.
   */
  shipLog: {
    request: {
      partitionId: PartitionId
      storage: BackupStorage
      prefix: string
      mark: string
      fieldsVersion: number
      from?: ShippedPosition
    }
    response: {position: ShippedPosition; timeMs: number; hole?: Period; ended?: string}
  }
  /** As `createPartition`, with the documents of a backup. `state` names them in the storage. */
  restorePartition: {
    request: {
      partitionId: PartitionId
      space: Space
      storage: BackupStorage
      source: BackedUpSpace
      state: string
      replay?: LogReplay
    }
    /** Empty from servers of earlier versions, which ignore `replay`. */
    response: {replaysLog?: true}
  }

  flush: {request: {partitionId: PartitionId}; response: Empty}
  /** Starts to index documents that are not indexed yet, and answers at once. */
  forceMerge: {request: {partitionId: PartitionId}; response: Empty}
  rebuildIndex: {request: {partitionId: PartitionId}; response: Empty}
}

/** What a router adds to its calls, so that a server's records of slow requests fit its own. */
export interface Asked {
  /** The id of the router's request. */
  readonly partOf?: string
  /** From how many milliseconds on the call is slow. */
  readonly slowMs?: number
  /** Only if the request is traced. */
  readonly traceparent?: string
  /** The most bytes that the documents or ids of the answer may have (`answer-size.ts`). Earlier versions ignore it. */
  readonly bytesMax?: number
  /** The version of the fields that the router knows. A partition with an older one refuses, with the fact `lacksFields`. */
  readonly fieldsVersion?: number
}

export interface Owned {
  /** The space that the partition must belong to. Nodes of earlier versions do not send it. */
  readonly owner?: SpaceIdentity
}

export type PsMethod = keyof PsApi
export type PsRequest<M extends PsMethod> = PsApi[M]['request'] & Asked & Owned
export type PsResponse<M extends PsMethod> = PsApi[M]['response']

export interface PsCallOptions {
  readonly timeoutMs: number
  readonly signal?: StopSignal
}

/** Calls partition servers: the node that the address names, and no other. `rpc/client.ts` implements it, and keeps and shares the connections. */
export interface PsCaller {
  /**
   * Errors: the server's own coded error; CALL_RPCCLIENT_FAILED (outcome `unknown` if the request may have been sent,
   * `rejected` if it certainly was not); TIMEOUT (outcome `unknown`).
   */
  call<M extends PsMethod>(
    address: NodePlace,
    method: M,
    request: PsRequest<M>,
    options: PsCallOptions,
  ): Promise<PsResponse<M>>
}

/** The same methods as a server implements them. */
export type PsHandlers = {
  readonly [M in PsMethod]: (request: PsRequest<M>, context: PsCallContext) => Promise<PsResponse<M>>
}

export interface PsCallContext {
  readonly signal: StopSignal
  /** Aborts the signal. */
  abort?(reason: CodedError): void
}
