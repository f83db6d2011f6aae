import {exitCode} from '../../errors/codes.js'
import {notify} from '../output/output.js'

const names = ['SIGINT', 'SIGTERM', 'SIGQUIT'] as const

/**
 * The signals that stop a node. The first one stops it cleanly. The second one, or the first while the node is still starting,
 * ends the process at once. That is safe, because everything acknowledged is on disk.
 */
export class StopSignals {
  /** Resolves with the name of the first signal. */
  readonly first: Promise<string>
  #seen = true
  #resolveFirst: (name: string) => void = () => {}

  constructor() {
    this.first = new Promise((resolve) => {
      this.#resolveFirst = resolve
    })
    for (const name of names) process.on(name, this.#take)
  }

  whenStarted(): void {
    this.#seen = false
  }

  release(): void {
    for (const name of names) process.removeListener(name, this.#take)
  }

  readonly #take = (name: string) => {
    if (this.#seen) {
      notify(`${name}: stopped immediately`)
      process.exit(exitCode.interrupted)
    }
    this.#seen = true
    this.#resolveFirst(name)
  }
}
