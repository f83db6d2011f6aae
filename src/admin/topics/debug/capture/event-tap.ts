/** Buffers the events of a cluster until they are taken. If the stream breaks, it resumes at the last revision. */
import {toCodedError} from '../../../../errors/coded-error.js'
import type {Catalogue} from '../../../messages/message.js'
import type {Session} from '../../../session/session.js'
import type {ClusterEvent} from '../../../snapshot/cluster-event.js'
import {clusterEvents} from '../../events/events.js'

/** The limit of buffered events between two samples. Further events are only counted. */
const keptMax = 10_000
const retryMs = 1_000

export class EventTap {
  #kept: ClusterEvent[] = []
  #leftOut = 0
  #lastRevision = 0
  #brokenBy: string | null = null

  constructor(
    private readonly session: Session,
    private readonly catalogue: Catalogue,
  ) {}

  /** Follows the events after a revision, until the signal is aborted. */
  async follow(revision: number, signal: AbortSignal): Promise<void> {
    this.#lastRevision = revision
    await this.session.onItsOwnTime(async () => {
      while (!signal.aborted) {
        await this.#followOnce(signal)
        await this.session.env.clock.sleep(retryMs, signal).catch(() => {})
      }
    })
    this.session.end()
  }

  take(): readonly ClusterEvent[] {
    const taken = this.#kept
    if (this.#leftOut > 0) taken.push(this.#gapEvent(`${this.#leftOut} more were left out`))
    this.#kept = []
    this.#leftOut = 0
    return taken
  }

  async #followOnce(signal: AbortSignal): Promise<void> {
    const options = {kinds: [], since: this.#lastRevision + 1, catalogue: this.catalogue, signal}
    try {
      for await (const event of clusterEvents(this.session, options)) {
        this.#brokenBy = null
        this.#lastRevision = event.revision ?? this.#lastRevision
        this.#keep(event)
      }
    } catch (thrown) {
      if (signal.aborted) return
      const reason = toCodedError(thrown).detail
      // The same failure is reported once, however many retries follow.
      if (reason !== this.#brokenBy) this.#keep(this.#gapEvent(`interrupted: ${reason}`))
      this.#brokenBy = reason
    }
  }

  #keep(event: ClusterEvent): void {
    if (this.#kept.length < keptMax) this.#kept.push(event)
    else this.#leftOut += 1
  }

  #gapEvent(change: string): ClusterEvent {
    const at = new Date(this.session.env.clock.wallMs()).toISOString()
    return {at, revision: null, kind: 'history', subject: 'events', change}
  }
}
