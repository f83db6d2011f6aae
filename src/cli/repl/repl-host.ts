/**
 * Runs commands of the REPL or of a script. Each command has its own interrupt. Connections are reused until a command fails;
 * then the next command opens new ones, because the connections may be the reason.
 */

import type {Connections, ConnectionsEnv} from '../../admin/session/connections.js'
import type {Target} from '../../admin/session/contexts/target.js'
import {exitCode} from '../../errors/codes.js'
import {exitOf, type Host} from '../host.js'
import type {Failure} from '../output/envelope.js'
import {reportFailure} from '../output/failure.js'
import {isOnScreen} from '../output/output.js'
import {type PresentOptions, present} from '../output/present.js'
import type {Result} from '../output/view.js'
import type {Words} from '../words.js'
import type {KeptConnections} from './kept-connections.js'

/** The result of a command, and the options from its flags for showing it. */
export interface ShownResult {
  readonly result: Result<unknown>
  readonly options: PresentOptions
}

export interface ReplHostOptions {
  readonly environment: Host['environment']
  readonly interrupt: AbortSignal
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

  constructor(private readonly options: ReplHostOptions) {}

  get environment(): Host['environment'] {
    return this.options.environment
  }

  get interrupt(): AbortSignal {
    return this.options.interrupt
  }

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
