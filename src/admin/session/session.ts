/**
 * One command's use of a cluster: what it may ask, for how long, and whether it may change anything.
 *
 * A `Target` says which cluster is meant. `Connections` to it are opened as they are needed and may
 * outlive the session. `reading()` gives the metadata at one revision, and `writer()` is the only way to change it.
 * `product()` says whether it is Vearch, and `require()` refuses what is unsafe there.
 * `masters()` and `nodes()` ask the servers for what the metadata does not hold. Functions of `admin` take the
 * narrowest of these that they need; one that takes a reading works on a cluster, at an old revision and on a snapshot
 * file alike.
 */

import {setMaxListeners} from 'node:events'
import type {Config} from '../../config/config.js'
import {isObject} from '../../entity/json.js'
import {sentence, type Text} from '../../entity/sentence.js'
import type {Env} from '../../env/env.js'
import {type CodedError, notFound, refused} from '../../errors/coded-error.js'
import type {EtcdMaintenance} from '../../meta/etcd-store-maintenance.js'
import {Keys} from '../../meta/keys.js'
import {ContentReading, type MetaReading, StoreReading, sourceOf} from '../../meta/reading.js'
import type {MetaStore} from '../../meta/store.js'
import type {GuardedWriter, MadeChange} from './changes/guarded-writer.js'
import type {Journal} from './changes/journal.js'
import type {Connections} from './connections.js'
import type {Target} from './contexts/target.js'
import {CommandDeadline} from './deadline.js'
import type {MasterCalls, MasterReply} from './master-calls.js'
import type {NodeCalls} from './node-calls.js'
import type {Capability} from './product/capabilities.js'
import type {Product} from './product/product.js'

/** The requests for the health of the metadata store. */
export type ObservedStore = Pick<MetaStore, 'status' | 'leaseTimeToLive'>

export interface SessionOptions {
  readonly timeoutMs: number
  readonly isTimeoutTyped?: boolean
  /** The timeout of each request to a partition server. */
  readonly nodeTimeoutMs: number
  /** If true, there is no writer, and nothing is changed. */
  readonly isDryRun: boolean
  /** The directory of the journal of changes. */
  readonly stateDirectory: string
  readonly interrupt: AbortSignal
  /** Called with each request before it is sent. */
  onAsk?(question: string): void
}

export class Session {
  /** Aborted by an interrupt or by the command's timeout. */
  readonly signal: AbortSignal
  /** Upserts of documents are not journalled, so `changes` lacks them. If this is set, a failure has the outcome `unknown`. */
  mayHaveWrittenDocuments = false
  readonly #deadline: CommandDeadline
  /** The server whose answer is awaited, named in the timeout error. */
  #awaited = 'the cluster'
  #reading: Promise<MetaReading> | null = null
  #latest: Promise<MetaReading> | null = null
  readonly #readingsByTime = new Map<string, Promise<MetaReading>>()
  #masters: Promise<MasterCalls> | null = null
  #product: Promise<Product | null> | null = null
  readonly #changes: MadeChange[] = []
  readonly #warnings = new Map<string, Text>()

  constructor(
    readonly connections: Connections,
    readonly options: SessionOptions,
  ) {
    this.#deadline = new CommandDeadline(this.env.clock, options.timeoutMs, () => this.#awaited)
    this.signal = AbortSignal.any([options.interrupt, this.#deadline.signal])
    // A command may ask many servers at once, and each call listens for its end.
    setMaxListeners(0, this.signal, options.interrupt)
  }

  /** The time that the command has left; null while it waits for the user. */
  get leftMs(): number | null {
    return this.#deadline.leftMs
  }

  get env(): Env {
    return this.connections.env
  }

  get target(): Target {
    return this.connections.target
  }

  config(): Promise<Config> {
    return this.connections.config()
  }

  cluster(): Promise<string> {
    return this.connections.cluster()
  }

  /** Returns the same reading for the whole command. */
  reading(): Promise<MetaReading> {
    this.#reading ??= this.readAnew()
    return this.#reading
  }

  /** Reads again, for callers that wait for a change. */
  readAnew(): Promise<MetaReading> {
    const {at, atTime} = this.target
    this.#latest = atTime === null ? this.readingAt(at) : this.readingAsOf(atTime)
    return this.#latest
  }

  /**
   * Returns the error for a cluster without any records, and null if it has some or was not read. `thrown` is an error that it is to
   * replace, which must name this source.
   */
  async absence(thrown: unknown = null): Promise<CodedError | null> {
    if (this.#latest === null) return null
    const meta = await this.#latest
    if (thrown !== null && !(thrown instanceof Error && thrown.message.includes(sourceOf(meta)))) return null
    for await (const _ of meta.scan(meta.keys.all, {keysOnly: true})) return null
    const {absentCluster} = await import('./absent-cluster.js')
    return absentCluster(meta)
  }

  /** As `reading`, for commands whose result does not depend on records alone. Errors: those of `requireCluster`. */
  async existing(): Promise<MetaReading> {
    const reading = await this.reading()
    await this.requireCluster()
    return reading
  }

  /** Errors: NOT_FOUND if the metadata was read and has no records of the cluster, whose name is then misspelt. */
  async requireCluster(): Promise<void> {
    const absence = await this.absence()
    if (absence !== null) throw absence
  }

  /** Reads the metadata as of a time, whatever the target says. Errors: USAGE, META_COMPACTED, NOT_FOUND. */
  readingAsOf(time: string): Promise<MetaReading> {
    return this.#readingsByTime.getOrInsertComputed(time, () => this.#readingAsOf(time))
  }

  async #readingAsOf(time: string): Promise<MetaReading> {
    const [{revisionAt}, {requireTime}] = await Promise.all([import('./revision-at.js'), import('./time-word.js')])
    const timeMs = requireTime(time, this.env.clock.wallMs())
    if (this.target.snapshot !== null) {
      const {sampledRevision} = await import('./timed-samples.js')
      const revision = await sampledRevision(this, this.target.snapshot, time)
      if (revision !== null) return this.readingAt(revision)
    }
    const journal = this.target.snapshot === null ? await (await this.journal()).changes() : []
    const readingAt = (revision: number | null) => this.readingAt(revision)
    const revision = await revisionAt({timeMs, readingAt, journal})
    return this.readingAt(revision, ` (state at ${new Date(timeMs).toISOString()})`)
  }

  /**
   * Reads the metadata at a revision, or the latest if `revision` is null, whatever revision the target names. `remark`
   * is appended to the source.
   */
  async readingAt(revision: number | null, remark = ''): Promise<MetaReading> {
    const [name, cluster] = await Promise.all([this.connections.place(), this.cluster()])
    const place = `${name}${remark}`
    const keys = new Keys(cluster)
    const {snapshot} = this.target
    if (snapshot !== null) return new ContentReading(keys, place, await this.connections.content(snapshot, revision))
    this.#noteRequests(name)(`metadata of ${name}`)
    return new StoreReading(await this.connections.reader(), {keys, place, signal: this.signal, revision})
  }

  /** Warnings that qualify every result of this session. The command always prints them. */
  get warnings(): readonly Text[] {
    return [...this.#warnings.values()]
  }

  warn(text: Text): void {
    this.#warnings.set(String(text), text)
  }

  /** False for a snapshot file or an old revision. */
  get isLive(): boolean {
    const {snapshot, at, atTime} = this.target
    return snapshot === null && at === null && atTime === null
  }

  /** Errors: GUARD_FAILED with this reason, for a snapshot file or an old revision. */
  requireLive(reason: Text): void {
    if (!this.isLive) throw refused(reason, sentence`remove --snapshot and --at`)
  }

  /**
   * The product at the other end of the connections; null if nothing tells it. Each command finds it out again, because connections
   * of the REPL outlive a change from one to the other.
   */
  product(): Promise<Product | null> {
    this.#product ??= Promise.all([import('./product/identify.js'), this.#latest]).then(([{identify}, meta]) =>
      identify(this, meta),
    )
    return this.#product
  }

  async isVearch(): Promise<boolean> {
    return (await this.product())?.name === 'Vearch'
  }

  /** Errors: GUARD_FAILED if the cluster lacks the capability, and `forced` does not overrule that. */
  async require(capability: Capability, forced: readonly string[] = []): Promise<void> {
    const [{requireCapability}, product] = await Promise.all([import('./product/capabilities.js'), this.product()])
    requireCapability(product, capability, forced)
  }

  /** What the writers of this session have changed, or may have changed, in order. A command that fails reports it. */
  get changes(): readonly MadeChange[] {
    return this.#changes
  }

  /** Null on a dry run. Errors: GUARD_FAILED if the target is read-only. */
  async writer(): Promise<GuardedWriter | null> {
    const {readOnlyBecause, context} = this.target
    this.requireLive(sentence`a snapshot or an old revision cannot be changed`)
    if (this.options.isDryRun) return null
    if (readOnlyBecause !== null) {
      throw refused(
        sentence`changes are not allowed: read-only by ${readOnlyBecause}`,
        sentence`to see what would change, add --dry-run`,
      )
    }
    const [{GuardedWriter}, journal] = await Promise.all([import('./changes/guarded-writer.js'), this.journal()])
    const [cluster, place] = await Promise.all([this.cluster(), this.connections.place()])
    return new GuardedWriter({
      store: () => this.#store(),
      journal,
      made: this.#changes,
      keys: new Keys(cluster),
      place,
      context,
      clock: this.env.clock,
      random: this.env.random,
      signal: this.signal,
    })
  }

  /** The journal of the changes made from this machine. */
  async journal(): Promise<Journal> {
    const {Journal, journalPath} = await import('./changes/journal.js')
    return new Journal(this.env.disk, journalPath(this.options.stateDirectory, await this.cluster()))
  }

  /** URLs without a path, in the order in which the masters are to be asked. */
  async masterUrls(): Promise<readonly string[]> {
    const masters = await this.connections.masterUrls()
    this.#awaited = `masters ${masters.join(', ')}`
    return masters
  }

  /** The API of the masters, of this program or of a real Vearch. Errors: NOT_FOUND if they serve another cluster than `--cluster`. */
  masters(): Promise<MasterCalls> {
    this.#masters ??= this.#mastersOfCluster()
    return this.#masters
  }

  /** The name and the version of the first master that answers. */
  async aboutMasters(until?: AbortSignal): Promise<MasterReply> {
    return (await this.#masterCalls()).call('GET', '/', undefined, until)
  }

  async #mastersOfCluster(): Promise<MasterCalls> {
    const masters = await this.#masterCalls()
    const {cluster: wanted} = this.target
    // The account may have no permission for this request, and still have it for those of the command.
    const about = wanted === null ? null : await masters.get('/').catch(() => null)
    const {name = wanted} = isObject(about?.data) ? about.data : {}
    if (about === null || name === wanted) return masters
    const detail = sentence`${about.master} is a master of cluster ${String(name)}, not of ${wanted}`
    const hint = sentence`select the cluster with --cluster ${String(name)}, --conf or --context`
    throw notFound(detail, hint)
  }

  async #masterCalls(): Promise<MasterCalls> {
    const {connections, signal} = this
    const [masters, access, {MasterCalls}] = await Promise.all([
      this.masterUrls(),
      connections.httpAccess(),
      import('./master-calls.js'),
    ])
    const onAsk = this.#noteRequests(`masters ${masters.join(', ')}`)
    return new MasterCalls({masters, ...access, signal, leftMs: () => this.leftMs, onAsk})
  }

  /** The partition servers of this program. `workMs` extends the timeout by the time that the requested work takes. */
  async nodes({workMs = 0}: {readonly workMs?: number} = {}): Promise<NodeCalls> {
    const timeoutMs = this.options.nodeTimeoutMs + workMs
    const [caller, {NodeCalls}] = await Promise.all([this.connections.nodes(), import('./node-calls.js')])
    const onAsk = this.#noteRequests('the partition servers')
    return new NodeCalls(caller, this.env, {timeoutMs, signal: this.signal, onAsk})
  }

  /** The live store, for requests about its health. */
  async observed(): Promise<ObservedStore> {
    await this.#noteStoreRequest()
    return this.connections.reader()
  }

  /** The live store, for watching its changes. */
  watched(): Promise<Pick<MetaStore, 'watch' | 'status'>> {
    return this.#store()
  }

  /** The administration interface of etcd. Errors: GUARD_FAILED for a snapshot file or an old revision. */
  async maintenance(): Promise<EtcdMaintenance> {
    this.requireLive(sentence`this needs a running etcd, not a snapshot or an old revision`)
    const place = await this.connections.place()
    this.#noteRequests(place)(`${place} itself`)
    return this.connections.maintenance()
  }

  /** Suspends the command's timeout during a prompt, or for a wait that has its own, which may be longer. */
  onItsOwnTime<T>(wait: () => Promise<T>): Promise<T> {
    return this.#deadline.suspendedFor(wait)
  }

  /** Work that grows with the data, or may download a model, has a time limit only if `--timeout` was given. */
  withoutDefaultTimeout<T>(work: () => Promise<T>): Promise<T> {
    return this.options.isTimeoutTyped ? work() : this.onItsOwnTime(work)
  }

  end(): void {
    this.#deadline.cancel()
  }

  /** As `end`, for a session that does not share its connections. */
  close(): Promise<void> {
    this.end()
    return this.connections.close()
  }

  async #store(): Promise<MetaStore> {
    await this.#noteStoreRequest()
    return this.connections.store()
  }

  async #noteStoreRequest(): Promise<void> {
    const place = await this.connections.place()
    this.#noteRequests(place)(`metadata of ${place}`)
  }

  #noteRequests(server: string): (question: string) => void {
    return (question) => {
      this.#awaited = server
      this.options.onAsk?.(question)
    }
  }
}
