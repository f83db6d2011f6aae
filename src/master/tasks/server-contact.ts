/** Finds out whether this master is isolated from the partition servers, so that it leaves its work to another. */
import {CodedError} from '../../errors/coded-error.js'
import type {Call, Dependencies} from '../dependencies.js'
import {callServer, onEach, reportTimeoutMs} from '../servers/partition-servers.js'
import {RepeatedRounds} from './repeated-rounds.js'

const periodMs = 10_000
const missesMax = 3

export class ServerContact {
  readonly rounds: RepeatedRounds<void>
  /** The rounds in a row in which servers were registered and none answered. */
  #misses = 0
  #reaching = new AbortController()

  constructor(private readonly dependencies: Dependencies) {
    this.rounds = new RepeatedRounds({
      dependencies,
      round: (call) => this.round(call),
      pause: () => ({ms: periodMs, canEndEarly: false}),
    })
  }

  get isIsolated(): boolean {
    return this.#misses >= missesMax
  }

  /** Aborted when this master next releases its leader-elected tasks. */
  get signal(): AbortSignal {
    return this.#reaching.signal
  }

  /**
   * Whether this master must hold no leader-elected task: true after `missesMax` misses, and false again after as many more. If
   * no other master has taken a task by then, this one resumes it, so that its errors are reported and its timeouts apply.
   */
  get standsBack(): boolean {
    return this.#misses % (2 * missesMax) >= missesMax
  }

  async round(call: Call): Promise<void> {
    const nodes = [...this.dependencies.view.servers.keys()]
    const pings = await onEach(nodes, (node) => callServer(this.dependencies, node, 'ping', {}, call, reportTimeoutMs))
    this.#misses = nodes.length === 0 || pings.some(({ok}) => ok) ? 0 : this.#misses + 1
    if (!this.standsBack) return
    this.#reaching.abort(new CodedError('SERVICE_UNAVAILABLE', 'the master reaches no partition server'))
    this.#reaching = new AbortController()
  }
}
