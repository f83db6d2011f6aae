/**
 * Runs commands of the REPL or of a script. Each command has its own interrupt. Connections are reused until a command fails;
 * then the next command opens new ones, because the connections may be the reason.
 */

import {Connections, type ConnectionsEnv} from '../../admin/session/connections.js'
import type {Target} from '../../admin/session/contexts/target.js'
import {exitCode} from '../../errors/codes.js'
import {exitOf, type Host} from '../host.js'
import type {Failure} from '../output/envelope.js'
import {reportFailure} from '../output/failure.js'
import {isOnScreen} from '../output/output.js'
import {type PresentOptions, present} from '../output/present.js'
import type {Result} from '../output/view.js'
import type {Words} from '../words.js'

/** The result of a command, and the options from its flags for showing it. */
export interface ShownResult {
  readonly result: Result<unknown>
  readonly options: PresentOptions
}

interface ReplHostOptions {
  readonly connections: KeptConnections
  /** The result goes into a pipe or a variable instead of to the screen. */
  readonly isCaptured: boolean
  /** False once the user no longer waits for the command. */
  isAwaited(): boolean
}

export class ReplHost implements Host {
  /** Null if the command failed, or if it has already shown its output. */
  shown: ShownResult | null = null
  exit: number = exitCode.ok
  #hasFailed = false

  constructor(
    readonly environment: Host['environment'],
    readonly interrupt: AbortSignal,
    private readonly options: ReplHostOptions,
  ) {}

  get hasScreen(): boolean {
    return !this.options.isCaptured && isOnScreen()
  }

  connect(target: Target, env: ConnectionsEnv): Connections {
    return this.options.connections.to(target, env)
  }

  async show(result: Result<unknown>, options: PresentOptions): Promise<void> {
    if (!this.options.isAwaited()) return
    this.exit = exitOf(result)
    if (result.isShown === true) return
    this.shown = {result, options}
    if (!this.options.isCaptured) await present(result, options)
  }

  async fail(failure: Failure, argv: readonly string[], words: Words): Promise<void> {
    if (!this.options.isAwaited()) return
    this.shown = null
    this.#hasFailed = true
    this.exit = failure.exit
    await reportFailure(failure, argv, words)
  }

  async release(connections: Connections): Promise<void> {
    if (this.#hasFailed) await this.options.connections.drop(connections)
  }
}

/** Above this number, the oldest connections are closed: the user is switching between many clusters. */
const connectionsMax = 8

/** Connections of a session, by target. They are opened once and shared by successive commands. */
export class KeptConnections {
  readonly #kept = new Map<string, Connections>()

  to(target: Target, env: ConnectionsEnv): Connections {
    const key = JSON.stringify(target)
    const kept = this.#kept.getOrInsertComputed(key, () => new Connections(target, env))
    const [oldest = kept] = this.#kept.values()
    if (this.#kept.size > connectionsMax) void this.drop(oldest)
    return kept
  }

  async drop(connections: Connections): Promise<void> {
    for (const [key, kept] of this.#kept) if (kept === connections) this.#kept.delete(key)
    await connections.close()
  }

  async close(): Promise<void> {
    await Promise.all([...this.#kept.values()].map((kept) => this.drop(kept)))
  }
}
