/**
 * The watch loop on etcd's raw Watch stream. etcd3's own watcher is not used, because it loses events after a dropped
 * stream, ends on a compaction, and does not survive the restart of an etcd with authentication.
 *
 * - Only delivered events advance the position, so a stream that drops at any moment is resumed without loss.
 * - A stream starts one revision early. After a compaction at exactly its first revision, etcd 3.4.23 accepts a
 *   stream and omits the deletions of that revision.
 * - The event of that revision must equal the one that was delivered. If not, etcd was restored and has caught up again.
 * - There is one stream at a time, and each has its own client, because etcd3 closes every stream of a client when one
 *   call fails.
 * - There is no buffer: the stream is read when the consumer asks, and flow control holds back the rest. A consumer that
 *   falls behind for longer than etcd keeps its history gets a snapshot.
 * - etcd does not split the events of one revision between messages, because no fragments are requested.
 */
import {Readable} from 'node:stream'
import {isDeepStrictEqual} from 'node:util'
import type {IKeyValue, IWatchResponse} from 'etcd3'
import type {Timer} from '../env/clock.js'
import {orAborted} from '../env/tasks/or-aborted.js'
import {assert} from '../errors/assert.js'
import {toCodedError} from '../errors/coded-error.js'
import type {Endpoint, EtcdCalls} from './etcd-store-calls.js'
import {prefixRange, watchEventsOf} from './etcd-store-wire.js'
import type {Snapshot, WatchMessage} from './store.js'

const createdTimeoutMs = 5_000
const backoffFirstMs = 50
const backoffMaxMs = 1_000

/** The history that the watch needs was compacted, or belongs to another etcd. */
class HistoryLost extends Error {}

export class EtcdWatch {
  /** The next revision to deliver; null before a scan. */
  #next: number | null
  /** The highest revision that the watch has seen. */
  #seen = 0
  /** The key and value of the last delivered event; null after a scan. */
  #delivered: IKeyValue | null = null
  #clusterId: string | null = null
  #endpoint: Endpoint | null = null
  #wasPlain = false
  #isInterrupted = false
  #backoffMs = backoffFirstMs

  constructor(
    readonly calls: EtcdCalls,
    readonly scan: (signal: AbortSignal) => Promise<Snapshot>,
    readonly prefix: string,
    readonly signal: AbortSignal,
    fromRevision: number | undefined,
  ) {
    this.#next = fromRevision ?? null
  }

  async *messages(): AsyncGenerator<WatchMessage, void, void> {
    while (!this.signal.aborted) {
      try {
        if (this.#next === null) yield await this.#rescan()
        else yield* this.#stream(this.#next)
      } catch (thrown) {
        if (this.signal.aborted) return
        await this.#recover(thrown)
      }
    }
  }

  async #rescan(): Promise<WatchMessage> {
    const {kvs, revision} = await this.scan(this.signal)
    this.#next = revision + 1
    this.#seen = revision
    this.#delivered = null
    return {type: 'snapshot', kvs, revision}
  }

  async *#stream(fromRevision: number): AsyncGenerator<WatchMessage, void, void> {
    let repeated = this.#delivered
    for await (const response of this.#responses(Math.max(1, fromRevision - 1))) {
      if (response.created) this.#resumed(response)
      if (response.compact_revision !== '0') throw new HistoryLost(`compacted at ${response.compact_revision}`)
      if (response.canceled) throw new Error(`etcd ended the watch: ${response.cancel_reason}`)
      if (response.events.length === 0) continue
      if (repeated !== null && !response.events.some(({kv}) => isDeepStrictEqual(kv, repeated)))
        throw new HistoryLost(`etcd has another change at revision ${repeated.mod_revision}`)
      repeated = null
      const fresh = response.events.filter(({kv}) => Number(kv.mod_revision) >= fromRevision)
      const last = fresh.at(-1)
      if (last === undefined) continue
      const revision = Number(last.kv.mod_revision)
      this.#next = revision + 1
      this.#delivered = last.kv
      this.#seen = Math.max(this.#seen, revision)
      this.#backoffMs = backoffFirstMs
      yield {type: 'events', events: watchEventsOf(fresh), revision}
    }
  }

  /** An etcd that was restored or wiped counts its revisions anew, so a wait for the old revisions could be endless. */
  #resumed({header}: IWatchResponse): void {
    const isOtherCluster = this.#clusterId !== null && this.#clusterId !== header.cluster_id
    this.#clusterId = header.cluster_id
    if (isOtherCluster) throw new HistoryLost('a different etcd cluster responds')
    if (Number(header.revision) < this.#seen) throw new HistoryLost(`etcd went back to revision ${header.revision}`)
    if (this.#isInterrupted)
      this.calls.env.log.info('meta.watch.resumed', {prefix: this.prefix, revision: header.revision})
    this.#isInterrupted = false
  }

  /** Ends only with an error. */
  async *#responses(fromRevision: number): AsyncGenerator<IWatchResponse, void, void> {
    this.#endpoint = this.calls.endpoint()
    this.#wasPlain = this.#endpoint.isPlain
    const client = this.calls.connect(this.#endpoint)
    let cancel = () => {}
    const onAbort = () => cancel()
    this.signal.addEventListener('abort', onAbort)
    let notCreated: Timer | null = null
    try {
      // Without this, the end of the watch would wait for a log-in at a member that does not answer.
      const stream = await orAborted(client.watchClient.watch(), this.signal)
      cancel = () => stream.cancel()
      notCreated = this.calls.env.clock.after(createdTimeoutMs, cancel)
      this.signal.throwIfAborted()
      stream.write({create_request: {...prefixRange(this.prefix), start_revision: fromRevision}})
      assert(stream instanceof Readable, 'a grpc-js stream is a Readable')
      for await (const response of stream) {
        notCreated.cancel()
        yield response
      }
      throw new Error('etcd closed the connection')
    } finally {
      notCreated?.cancel()
      this.signal.removeEventListener('abort', onAbort)
      cancel()
      client.close()
    }
  }

  async #recover(thrown: unknown): Promise<void> {
    const {clock, random, log} = this.calls.env
    const {detail: reason, hint} = toCodedError(thrown).said
    if (this.#endpoint !== null && this.calls.followTls(this.#endpoint, this.#wasPlain, thrown)) return
    this.calls.followLogin(String(thrown))
    const fields = {prefix: this.prefix, reason, ...(hint === undefined ? {} : {hint})}
    if (thrown instanceof HistoryLost) {
      this.#next = null
      log.warn('meta.watch.rescan', fields)
    } else {
      if (this.#endpoint !== null) this.calls.avoid(this.#endpoint)
      log[this.#isInterrupted ? 'debug' : 'warn']('meta.watch.interrupted', fields)
      this.#isInterrupted = true
    }
    const pauseMs = this.#backoffMs / 2 + random.below(this.#backoffMs)
    this.#backoffMs = Math.min(this.#backoffMs * 2, backoffMaxMs)
    await clock.sleep(pauseMs, this.signal).catch(() => {})
  }
}
