/**
 * Decides when a replica indexes its new documents automatically.
 *
 * Documents without an index are scanned, so searches are correct without a build. Their cost grows with the number of
 * such documents (the tail): about 0.1 ms for each 1,000 rows of 128 dimensions. The cost of a build grows with the
 * number of all documents. A build therefore begins when the tail is long, both absolutely and as a share, or when
 * writing has stopped, so that an idle space is indexed. A few new documents beside many indexed ones do not justify a
 * build: 100 beside 100,000 of 128 dimensions take 1.3 s to index and 10 µs to scan. Single writes every few seconds
 * would look like an end of writing each time, so builds for a short tail take a limited share of the time.
 *
 * A build also frees the disk space of deleted and replaced documents, so many of them justify one too. But if the
 * same documents are replaced again and again, each build is soon in vain, so such builds take a limited share of the time as well.
 */
import {isScalarIndexType} from '../entity/field.js'
import type {Space} from '../entity/space.js'
import type {EngineStatus} from './engine.js'
import {vectorIndexType} from './index-types/registry.js'
import {indexesOf, textFieldsOf} from './space-indexes.js'

export interface IndexingState {
  readonly documents: number
  /** The number of documents that the least advanced vector index covers. */
  readonly indexed: number
  /** With fewer documents no index is built; the largest threshold of the space's vector indexes. */
  readonly trainingThreshold: number
  /** Rows that take space until the next build. */
  readonly obsolete: number
  /** False if only an explicit request builds the index. */
  readonly automatic: boolean
  /** A negative value disables automatic builds. */
  readonly refreshIntervalMs: number
  /** Whether nothing was written since the previous check. */
  readonly quiet: boolean
  /** Whether the last build is long ago, compared with its duration. */
  readonly rested: boolean
  /** Whether the last build freed many obsolete rows. */
  readonly wasWasteful: boolean
}

/** Builds for a short tail take at most this share of the time, unless that would delay them by more than `restMsMax`. */
const buildShare = 0.02
const restMsMax = 60_000

/** Whether a build that took `lastMs` and ended `sinceMs` ago allows another one for a short tail. */
export function isRested(lastMs: number, sinceMs: number): boolean {
  return sinceMs >= Math.min(restMsMax, lastMs / buildShare)
}

/** Indexing this many documents takes a third of a second. */
const documentsCheap = 20_000
const handfulShare = 0.001

/** Scanning a tail of this many rows takes 0.5 ms. */
const tailRowsMin = 5_000
const tailShare = 0.1
/** Scanning this many rows takes 5 ms, which is too long for a search. */
const tailRowsMax = 50_000

/** Fewer obsolete rows take too little space for a build. */
const obsoleteMin = 1_000
/** zvec frees the space of obsolete rows if they are 30 % of all. */
const obsoleteShare = 0.35
/** Scans pass over obsolete rows too, so a build does not wait with this many. */
const obsoleteMax = 200_000

/** Whether a build would free the space of deleted and replaced documents. */
export function isWasteful({documents, obsolete}: Pick<EngineStatus, 'documents' | 'obsolete'>): boolean {
  return obsolete >= Math.max(obsoleteMin, (documents + obsolete) * obsoleteShare)
}

export function shouldBuild(state: IndexingState): boolean {
  const {documents, indexed, obsolete, trainingThreshold, automatic, refreshIntervalMs, quiet, rested, wasWasteful} =
    state
  const tail = documents - indexed
  if (!automatic || refreshIntervalMs < 0) return false
  if (isWasteful(state)) return rested || !wasWasteful || tail >= tailRowsMax || obsolete >= obsoleteMax
  if (tail <= 0 || documents < trainingThreshold) return false
  const isCheap = documents <= documentsCheap || tail >= documents * handfulShare
  if (quiet && isCheap && (rested || tail >= documents * tailShare)) return true
  return tail >= Math.min(tailRowsMax, Math.max(tailRowsMin, documents * tailShare))
}

export type IndexDue = (status: EngineStatus, lastBuild: Pick<IndexingState, 'rested' | 'wasWasteful'>) => boolean

/**
 * Returns a predicate for one replica. It must be called once per refresh interval, because it compares the status with
 * that of the previous call.
 */
export function indexDue(space: Space): IndexDue {
  const vectorIndexes = indexesOf(space).filter(({type}) => !isScalarIndexType(type))
  const types = vectorIndexes.map(({type, params}) => ({type: vectorIndexType(type), params}))
  const trainingThreshold = Math.max(0, ...types.map(({type, params}) => type.trainingThreshold(params)))
  const automatic = types.some(({type}) => type.automatic) || textFieldsOf(space).size > 0
  const refreshIntervalMs = space.refresh_interval ?? 0
  let seen = {documents: -1, indexed: -1}
  return ({documents, indexed, obsolete, indexStatus}, lastBuild) => {
    const quiet = documents === seen.documents && indexed === seen.indexed
    seen = {documents, indexed}
    if (indexStatus === 1) return false
    const progress = {documents, indexed, obsolete, quiet, ...lastBuild}
    return shouldBuild({...{trainingThreshold, automatic, refreshIntervalMs}, ...progress})
  }
}
