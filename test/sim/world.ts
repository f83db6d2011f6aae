/**
 * The simulator: a whole cluster in one thread, in virtual time.
 *
 * The roles are the real code. Their environment is simulated: the clock, network and disk of each node (`Env`), and
 * the metadata store. All events are in one heap, ordered by virtual time and then by the order in which
 * they were scheduled. After each event, all pending promise callbacks run before the next event. A run therefore
 * depends only on its seed and the code, and the same seed gives the same hash of all events (`trace.ts`).
 *
 * Invariants:
 * - Only this file advances the time. Nothing uses the real clock, disk or randomness: `forbidden-globals.ts` is
 *   imported first.
 * - An event belongs to a process (`process.ts`) or to the world. If its process has ended, it never runs. If its
 *   process is paused, it runs after the pause.
 * - Each part has a random generator of its own, so that an additional number in one part does not change the others.
 *
 * Reading order: this file, `process.ts`; the environment of a node: `clock.ts`, `network.ts`, `disk.ts`, `etcd.ts`,
 * `meta-client.ts`, `engine.ts`; requests: `request-transport.ts`, `http-client.ts`, `http-handler.ts`; the roles:
 * `host.ts`, `roles.ts`, `supervisor.ts`, `cluster.ts`; then `injector.ts` (faults), `run.ts` (one seed) and `main.ts`
 * (many seeds).
 */
import type {Prng} from './prng.js'
import type {Process} from './process.js'
import {Trace} from './trace.js'

export interface Event {
  readonly atUs: number
  readonly sequence: number
  /** Null if the event belongs to the world, so that no process can drop or delay it. */
  readonly owner: Process | null
  readonly kind: string
  /** Null if the event was cancelled. */
  run: (() => void) | null
}

/**
 * After this many events, other callbacks of the real process run, such as messages to its parent and reports of
 * unhandled rejections.
 */
const eventsPerTurn = 256

export class World {
  /** The virtual time in microseconds. */
  nowUs = 0
  /** The number of events that have run. */
  events = 0
  readonly trace = new Trace()
  readonly #heap: Event[] = []
  #sequence = 0
  #failure: Error | null = null

  constructor(
    readonly random: Prng,
    /** Lets other callbacks of the real process run. */
    private readonly runRealCallbacks: () => Promise<void>,
  ) {}

  get nowMs(): number {
    return this.nowUs / 1_000
  }

  after(delayUs: number, owner: Process | null, kind: string, run: () => void): Event {
    const atUs = this.nowUs + Math.max(0, Math.ceil(delayUs))
    const event = {atUs, sequence: this.#sequence++, owner, kind, run}
    push(this.#heap, event)
    return event
  }

  /** Ends the run with an error of the program or of the simulator. */
  fail(error: unknown): void {
    this.#failure ??= error instanceof Error ? error : new Error(String(error))
  }

  /** Runs all events up to a time, or until `isDone`. Throws the error with which the run failed. */
  async runUntil(endUs: number, isDone: () => boolean = () => false): Promise<void> {
    await new Promise<void>((resolve) => {
      const turn = (): void => {
        const next = isDone() || this.#failure !== null ? null : this.#next(endUs)
        if (next?.run == null) {
          resolve()
          return
        }
        this.nowUs = next.atUs
        this.#execute(next, next.run)
        if (this.events % eventsPerTurn === 0) void this.runRealCallbacks().then(turn)
        else afterMicrotasks(turn)
      }
      afterMicrotasks(turn)
    })
    await this.runRealCallbacks()
    if (this.#failure !== null) throw this.#failure
    if (!isDone()) this.nowUs = Math.max(this.nowUs, endUs)
  }

  /** Removes the next event that was not cancelled from the heap. Returns null if there is none up to this time. */
  #next(endUs: number): Event | null {
    for (let [first] = this.#heap; first !== undefined && first.atUs <= endUs; [first] = this.#heap) {
      pop(this.#heap)
      if (first.run !== null) return first
    }
    return null
  }

  #execute(event: Event, run: () => void): void {
    const {owner, kind} = event
    if (owner !== null) {
      if (!owner.isAlive) return
      if (owner.isPaused) {
        owner.defer(event)
        return
      }
    }
    this.events += 1
    this.trace.event(event.atUs, owner?.id ?? 0, kind)
    try {
      run()
    } catch (thrown) {
      this.fail(thrown)
    }
  }
}

const resolved = Promise.resolve()

/**
 * Continues when no promise callbacks are left. A tick that a microtask requests runs after all microtasks, including
 * those that other microtasks add. This runs for every event, so it allocates as little as possible: `queueMicrotask`
 * would allocate more.
 */
function afterMicrotasks(go: () => void): void {
  void resolved.then(() => process.nextTick(go))
}

function isBefore(a: Event, b: Event): boolean {
  return a.atUs < b.atUs || (a.atUs === b.atUs && a.sequence < b.sequence)
}

function push(heap: Event[], event: Event): void {
  let at = heap.push(event) - 1
  while (at > 0) {
    const above = (at - 1) >> 1
    const parent = heap[above] as Event
    if (!isBefore(event, parent)) break
    heap[at] = parent
    at = above
  }
  heap[at] = event
}

/** Removes the first event. The heap must not be empty. */
function pop(heap: Event[]): void {
  const last = heap.pop() as Event
  const {length} = heap
  if (length === 0) return
  let at = 0
  for (;;) {
    let child = 2 * at + 1
    if (child >= length) break
    if (child + 1 < length && isBefore(heap[child + 1] as Event, heap[child] as Event)) child += 1
    const lower = heap[child] as Event
    if (!isBefore(lower, last)) break
    heap[at] = lower
    at = child
  }
  heap[at] = last
}
