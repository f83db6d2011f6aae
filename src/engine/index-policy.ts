/**
 * Decides whether a replica may build indexes by itself, and whether writing has stopped. What such a build does, if
 * anything, is the engine's decision. Searches are correct without any build, because they scan what has no index.
 *
 * After writing has stopped, a build covers all documents. Single writes every few seconds would look like an end of
 * writing each time, so such builds for a few documents take a limited share of the time. A trickle of writes may never
 * pause, so it counts as an end of writing too once many documents wait for an index.
 */
import {isScalarIndexType} from '../entity/field.js'
import type {Space} from '../entity/space.js'
import type {BuildOptions} from './engine.js'
import {vectorIndexType} from './index-types/registry.js'
import {indexesOf, textFieldsOf} from './space-indexes.js'

export interface IndexingFigures {
  readonly space: Space
  /** A negative value disables automatic builds. */
  readonly refreshIntervalMs: number
  /** The time of the last write. */
  readonly changedAtMs: number
  /** A running count of the documents written or deleted. */
  readonly changes: number
  /** A follower cannot tell a short pause from a leader that is held up, so it waits for the whole refresh interval. */
  readonly isLeader: boolean
  readonly documents: number
  /** The number of documents that a build has covered. */
  readonly indexed: number
  readonly nowMs: number
}

/** Builds for a few documents take at most this share of the time, unless that would delay them by more than `restMsMax`. */
const buildShare = 0.05
const restMsMax = 5_000
/** New documents are few if they are less than this share of all. */
const fewShare = 0.1
/** Many new documents are worth a build as soon as writing has paused for this share of the refresh interval. */
const pauseShare = 0.2
/** Writes are a trickle if the changes between two checks are at most this share of the documents without an index. */
const trickleShare = 0.01
/** A trickle must last for this many checks, because a load may be slow for a moment. */
const trickleChecksMin = 3

/** The policy of one replica. */
export class IndexPolicy {
  #checkedAtMs = Number.NEGATIVE_INFINITY
  #restedAtMs = Number.NEGATIVE_INFINITY
  #awaitsPause = false
  #changes = 0
  #trickleChecks = 0
  #threshold: {readonly space: Space; readonly documents: number} | null = null

  /** Whether many new documents wait for a pause in writing, so that `allowed` is worth calling more often. */
  get awaitsPause(): boolean {
    return this.#awaitsPause
  }

  /** Returns the kind of automatic build that may begin, once in a refresh interval and at an awaited pause; otherwise null. */
  allowed(figures: IndexingFigures): NonNullable<BuildOptions['automatic']> | null {
    const {space, refreshIntervalMs, changedAtMs, changes, isLeader, documents, indexed, nowMs} = figures
    const hasPaused = nowMs >= changedAtMs + refreshIntervalMs * (isLeader ? pauseShare : 1)
    const isDue = nowMs - this.#checkedAtMs >= refreshIntervalMs || (this.#awaitsPause && hasPaused)
    if (!isDue) return null
    this.#checkedAtMs = nowMs
    this.#awaitsPause = false
    // An interval without any change is no trickle: it is a pause, or a write is held up.
    const isTrickle = changes > this.#changes && changes - this.#changes <= (documents - indexed) * trickleShare
    this.#trickleChecks = isTrickle ? this.#trickleChecks + 1 : 0
    this.#changes = changes
    if (this.#threshold?.space !== space) this.#threshold = {space, documents: buildThreshold(space)}
    if (refreshIntervalMs < 0 || documents < this.#threshold.documents) return null
    const areManyNew = documents - indexed >= documents * fewShare
    this.#awaitsPause = areManyNew && !hasPaused
    const isQuiet = areManyNew ? hasPaused : nowMs >= Math.max(changedAtMs + refreshIntervalMs, this.#restedAtMs)
    return isQuiet || this.#trickleChecks >= trickleChecksMin ? 'quiet' : 'writing'
  }

  noteQuietBuild(startedAtMs: number, endedAtMs: number): void {
    this.#restedAtMs = endedAtMs + Math.min(restMsMax, (endedAtMs - startedAtMs) / buildShare)
  }
}

/** The number of documents from which indexes are built automatically; infinite if only a request builds them. */
function buildThreshold(space: Space): number {
  const vectorIndexes = indexesOf(space).filter(({type}) => !isScalarIndexType(type))
  const types = vectorIndexes.map(({type, params}) => ({type: vectorIndexType(type), params}))
  if (!types.some(({type}) => type.automatic) && textFieldsOf(space).size === 0) return Number.POSITIVE_INFINITY
  return Math.max(0, ...types.map(({type, params}) => type.trainingThreshold(params)))
}
