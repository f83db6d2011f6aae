import {exitCode} from '../../errors/codes.js'
import {notify} from '../output/output.js'

const names = ['SIGINT', 'SIGTERM', 'SIGQUIT', 'SIGHUP'] as const

/**
 * The signals that stop a node. The first one stops it cleanly. The second one, or the first while the node is still starting,
 * ends the process at once. That is safe, because everything acknowledged is on disk. SIGHUP never counts as the second.
 */
export class StopSignals {
  #exitsAtOnce = true
  #isAskedToRestart = false
  #isSignalled = false
  readonly #first = Promise.withResolvers<string>()
  /** Resolves with the name of the first signal. */
  readonly first = this.#first.promise

  constructor() {
    for (const name of names) process.on(name, this.#onSignal)
  }

  whenStarted(): void {
    this.#exitsAtOnce = false
  }

  /** Stops the node as the first signal does. */
  askForRestart(): void {
    this.#isAskedToRestart = true
    this.#first.resolve('rolling restart')
  }

  /** Whether the node is to start again. A signal before or during its stop takes precedence. */
  get isRestart(): boolean {
    return this.#isAskedToRestart && !this.#isSignalled
  }

  release(): void {
    for (const name of names) process.removeListener(name, this.#onSignal)
  }

  readonly #onSignal = (name: string) => {
    // When a terminal closes, both the shell and the kernel send SIGHUP.
    if (name === 'SIGHUP' && this.#isSignalled) return
    if (this.#exitsAtOnce) {
      notify(`${name}: stopped immediately`)
      process.exit(exitCode.interrupted)
    }
    this.#exitsAtOnce = true
    this.#isSignalled = true
    this.#first.resolve(name)
  }
}
