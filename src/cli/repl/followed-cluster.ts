import {Connections, type ConnectionsEnv} from '../../admin/session/connections.js'
import type {Target} from '../../admin/session/contexts/target.js'
import {LiveCluster} from '../../admin/session/live-cluster.js'
import type {ValuesOf} from '../completion/completer.js'
import {liveValues} from '../completion/live-values.js'

/** Follows the cluster that the next line would use, in the background. Switches when the context changes. */
export class FollowedCluster {
  live: LiveCluster | null = null
  #target = ''

  constructor(
    private readonly env: Omit<ConnectionsEnv, 'askPassword'>,
    private readonly onChange: () => void,
  ) {}

  /** A snapshot file does not change, so it is not followed. */
  follow(target: Target | null): void {
    const wanted = JSON.stringify(target)
    if (wanted === this.#target) return
    void this.live?.stop()
    this.#target = wanted
    this.live = null
    if (target === null || target.snapshot !== null) return
    // a background task must not ask for a password
    const live = new LiveCluster(new Connections(target, {...this.env, askPassword: null}), () => {
      if (live === this.live) this.onChange()
    })
    this.live = live
    live.start()
  }

  /** Empty until the cluster has been read. */
  get values(): ValuesOf {
    const view = this.live?.view ?? null
    return view === null ? () => [] : liveValues(view, this.live?.state !== 'up')
  }

  async stop(): Promise<void> {
    await this.live?.stop()
  }
}
