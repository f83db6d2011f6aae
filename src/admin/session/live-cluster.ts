/**
 * The current state of a cluster, for the prompt and for completion. One watch keeps it up to date, so reading it costs
 * nothing and never waits. It may lag by a moment; while etcd does not answer, it stays at its last state, and `state`
 * is `down`.
 */
import type {NodeId} from '../../entity/ids.js'
import {silentLog} from '../../env/log.js'
import {Keys} from '../../meta/keys.js'
import {LiveView} from '../../meta/live-view.js'
import type {MetaStore} from '../../meta/store.js'
import type {Connections} from './connections.js'

/** `unknown` until etcd has been asked, or if it cannot be asked at all. */
export type LiveState = 'unknown' | 'up' | 'down'

const checkEveryMs = 3_000
const checkTimeoutMs = 2_000

export class LiveCluster {
  #state: LiveState = 'unknown'
  #cluster: string | null = null
  #view: LiveView | null = null
  #following: Promise<void> | null = null
  readonly #stopping = new AbortController()

  /** Takes ownership of the connections: `stop` closes them. */
  constructor(
    private readonly connections: Connections,
    /** Called when the known state has changed. */
    private readonly onChange: () => void,
  ) {}

  get state(): LiveState {
    return this.#state
  }

  /** Null until it is known. */
  get cluster(): string | null {
    return this.#cluster
  }

  /** Null until the first answer. */
  get view(): LiveView | null {
    return this.#view !== null && this.#view.revision > 0 ? this.#view : null
  }

  /** The number of live partition servers, and of all that the metadata knows of. */
  get servers(): {readonly alive: number; readonly all: number} | null {
    const {view} = this
    if (view === null) return null
    const all = new Set<NodeId>([...view.servers.keys(), ...view.failServers.keys()])
    for (const {replicas} of view.partitions.values()) for (const node of replicas ?? []) all.add(node)
    return {alive: view.servers.size, all: all.size}
  }

  start(): void {
    this.#following ??= this.#follow()
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await Promise.all([this.#view?.stop(), this.#following, this.connections.close()])
  }

  async #follow(): Promise<void> {
    try {
      this.#cluster = await this.connections.cluster()
      this.onChange()
      const store = await this.connections.store()
      const view = new LiveView(store, new Keys(this.#cluster), silentLog)
      this.#view = view
      view.onChange(this.onChange)
      void view.start(this.#stopping.signal).catch(() => {})
      await this.#checkStore(store)
    } catch {
      // A command that needs the cluster reports the reason itself.
    }
  }

  async #checkStore(store: MetaStore): Promise<void> {
    const {signal} = this.#stopping
    while (!signal.aborted) {
      const state: LiveState = await store.status({signal, timeoutMs: checkTimeoutMs}).then(
        () => 'up',
        () => 'down',
      )
      if (signal.aborted) return
      if (state !== this.#state) {
        this.#state = state
        this.onChange()
      }
      await this.connections.env.clock.sleep(checkEveryMs, signal).catch(() => {})
    }
  }
}
