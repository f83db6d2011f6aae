import type {Env} from '../env/env.js'
import type {StartStep} from '../ps/partition-server.js'

/** One step of a node's start, which is reported when it is complete. */
export interface NodeStep extends Omit<StartStep, 'name'> {
  readonly role: string
  readonly step: string
}

interface Part {
  readonly name: string
  readonly stop: () => Promise<void>
}

/** The started parts, in order. `stop` stops them in the reverse order, and continues if one fails to stop. */
export class StartStack {
  readonly #parts: Part[] = []
  readonly #stopping = new AbortController()

  constructor(
    private readonly env: Pick<Env, 'clock' | 'log'>,
    private readonly onStep: (step: NodeStep) => void,
  ) {}

  /** Aborted by `stop`, even during a start. */
  get signal(): AbortSignal {
    return this.#stopping.signal
  }

  /** Starts a part. A part that fails to start is stopped as well, because it may have opened something. */
  async begin(role: string, step: string, part: {start(): Promise<string>; stop(): Promise<void>}): Promise<void> {
    this.signal.throwIfAborted()
    const startedAtMs = this.env.clock.nowMs()
    this.#parts.push({name: `${role} ${step}`, stop: () => part.stop()})
    const detail = await part.start()
    this.onStep({role, step, ms: Math.round(this.env.clock.nowMs() - startedAtMs), detail})
  }

  /** Adds a part that is started already. */
  push(name: string, stop: () => Promise<void>): void {
    this.#parts.push({name, stop})
  }

  /** Lets the last `count` parts stop at the same time, so that their timeouts do not add up. */
  group(name: string, count: number): void {
    const parts = this.#parts.splice(-count)
    this.push(name, async () => void (await Promise.all(parts.map((part) => part.stop()))))
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    for (let part = this.#parts.pop(); part !== undefined; part = this.#parts.pop()) {
      try {
        await part.stop()
      } catch (thrown) {
        this.env.log.error('node.stop.failed', {part: part.name, error: thrown})
      }
    }
  }
}
