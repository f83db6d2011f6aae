/**
 * Where commands run. The shell host runs one command in a process and closes its connections. The REPL host runs many commands,
 * shows their results itself and keeps the connections. A command does not know which host it has.
 */

import {AsyncLocalStorage} from 'node:async_hooks'
import {Connections, type ConnectionsEnv} from '../admin/session/connections.js'
import type {Target} from '../admin/session/contexts/target.js'
import {sentence} from '../entity/sentence.js'
import {CodedError} from '../errors/coded-error.js'
import {exitCode} from '../errors/codes.js'
import type {Failure} from './output/envelope.js'
import {reportFailure} from './output/failure.js'
import {isOnScreen} from './output/output.js'
import {type PresentOptions, present} from './output/present.js'
import type {Result} from './output/view.js'
import type {Words} from './words.js'

export interface Host {
  readonly environment: Readonly<Record<string, string | undefined>>
  /** Aborted when the user interrupts the command. */
  readonly interrupt: AbortSignal
  /** Whether the output goes to a terminal and a keyboard is available. */
  readonly hasScreen: boolean
  connect(target: Target, env: ConnectionsEnv): Connections
  show(result: Result<unknown>, options: PresentOptions): Promise<void>
  fail(failure: Failure, argv: readonly string[], words: Words): Promise<void>
  /** Called when the command has ended. */
  release(connections: Connections): Promise<void>
}

export function exitOf({exit, warnings}: Result<unknown>): number {
  return exitCode[exit ?? (warnings.length > 0 ? 'partial' : 'ok')]
}

/**
 * Set only by the REPL: an AsyncLocalStorage in use makes every promise of the process slower, and roles run for years in this
 * process.
 */
export const currentHost = new AsyncLocalStorage<Host>()

export class ShellHost implements Host {
  readonly environment = process.env
  #interrupt: AbortController | null = null

  /** Once this is read, the first interrupt is left to the command, and the next one ends the process. */
  get interrupt(): AbortSignal {
    if (this.#interrupt === null) {
      this.#interrupt = new AbortController()
      process.once('SIGINT', this.#cancel)
    }
    return this.#interrupt.signal
  }

  get hasScreen(): boolean {
    return isOnScreen()
  }

  connect(target: Target, env: ConnectionsEnv): Connections {
    return new Connections(target, env)
  }

  async show(result: Result<unknown>, options: PresentOptions): Promise<void> {
    if (result.isShown !== true) await present(result, options)
    process.exitCode = exitOf(result)
  }

  async fail(failure: Failure, argv: readonly string[], words: Words): Promise<void> {
    process.exitCode = failure.exit
    await reportFailure(failure, argv, words)
  }

  release(connections: Connections): Promise<void> {
    process.removeListener('SIGINT', this.#cancel)
    return connections.close()
  }

  readonly #cancel = () =>
    this.#interrupt?.abort(new CodedError('CANCELED', sentence`interrupted`, {outcome: 'unknown'}))
}
