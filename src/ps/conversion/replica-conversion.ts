/**
 * Converts the old data of one replica in the background, and reports its progress. The replica stays closed meanwhile, and
 * nothing waits for it: neither the start of the server, nor other partitions, nor a call that removes the replica.
 *
 * Reading order: `old-states.ts`, `convert-partition.ts`, `conversion-turns.ts`, this file; `old-members.ts` is about groups
 * whose servers run both engines.
 */
import {beingConverted} from '../../entity/stored-formats.js'
import {CodedError} from '../../errors/coded-error.js'
import type {ConversionTurns} from './conversion-turns.js'
import {type ConversionParts, convertPartition, stateToConvert} from './convert-partition.js'

export type ConvertedReplica = Omit<ConversionParts, 'oldEngine'>

/** The time between two log events about the progress. */
const noteMs = 5_000

export class ReplicaConversion {
  #running: {readonly stop: AbortController; readonly ended: Promise<void>} | null = null
  /** The error of the last background run, kept until `assertDone` has thrown it. */
  #fault: {readonly thrown: unknown} | null = null
  #progress = ''

  /** `onEnd` is called when a run in the background has ended, unless it was cancelled. */
  constructor(
    private readonly turns: ConversionTurns,
    private readonly onEnd: () => void,
  ) {}

  /** Why the replica is closed, with the progress; null unless a conversion runs in the background. */
  get status(): CodedError | null {
    if (this.#running === null) return null
    const detail = `its data ${beingConverted} to the engine of this version: ${this.#progress}`
    return new CodedError('PARTITION_IS_INVALID', detail, {retryable: true})
  }

  /**
   * Resolves if the replica has no old data; otherwise it begins the conversion. Errors: `status`; the error of the last run, once;
   * those of `ConversionTurns.assertPossible`.
   */
  async assertDone(parts: ConvertedReplica): Promise<void> {
    if (this.#running !== null) throw this.status
    const fault = this.#fault
    this.#fault = null
    if (fault !== null) throw fault.thrown
    const stop = new AbortController()
    const state = await stateToConvert(parts)
    // Nothing to convert, but old files may remain to be removed.
    if (state === null) return this.run(parts, stop.signal)
    await this.turns.assertPossible(parts.files, state)
    const ended = this.run(parts, stop.signal)
      .catch((thrown: unknown) => {
        if (!stop.signal.aborted) this.#fault = {thrown}
      })
      .then(() => {
        this.#running = null
        if (!stop.signal.aborted) this.onEnd()
      })
    this.#running = {stop, ended}
    throw this.status
  }

  /** Resolves when the replica has no old data any more. Errors: those of `convertPartition`. */
  run(parts: ConvertedReplica, signal: AbortSignal): Promise<void> {
    const {env, files, events} = parts
    let notedAtMs = env.clock.nowMs()
    this.#progress = 'waiting for other partitions'
    return convertPartition(
      {...parts, oldEngine: this.turns.oldEngine},
      {
        signal,
        inTurn: (state, convert) => {
          const begin = () => {
            this.#progress = 'copying the old files'
            return convert()
          }
          return this.turns.run(files, state, begin, signal)
        },
        onProgress: ({image: {documents}}, step, done) => {
          this.#progress = `${step} document ${done} of ${documents}`
          if (env.clock.nowMs() - notedAtMs < noteMs) return
          notedAtMs = env.clock.nowMs()
          events.info('partition.converting', {step, done, documents})
        },
      },
    )
  }

  /** Resolves when nothing uses the replica's files any more. */
  async cancel(): Promise<void> {
    this.#running?.stop.abort(new CodedError('CANCELED', 'the conversion was cancelled', {retryable: true}))
    await this.#running?.ended
    this.#fault = null
  }
}
