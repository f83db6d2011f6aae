/**
 * Runs a partition server once for every point at which a fault can occur.
 *
 * The workload is divided into several runs of the server, so that a fault repeats only the run that it occurs in, on
 * the disk as the runs before left it. After the fault the power fails. The server must then open, have everything that
 * it acknowledged and nothing that it refused, and continue, twice in a row.
 */
import type {FailpointSite} from '../../../src/env/failpoints.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {type Fault, SimDisk} from '../../harness/sim-disk.js'
import {everySite, SimFailpoints, type SiteFault} from '../../harness/sim-failpoints.js'
import {ExternalState} from './external-state.js'
import {ServerLife} from './server-life.js'

const livesMax = 20
const operationsPerLife = 20
const operationsAfter = 8
/** Only every `stride`-th point is visited, and the seed says which is the first. */
const stride = Number(process.env.SWEEP_STRIDE ?? 1)
const firstPoint = testSeed() % stride

/**
 * A run without faults: the state that it began with, and the calls and failpoints in it at which a fault can be
 * injected.
 */
interface FaultFreeRun {
  readonly name: string
  readonly seed: number
  readonly disk: SimDisk
  readonly external: ExternalState
  readonly ending: 'stop' | 'kill'
  /** The calls to the disk, in order. */
  readonly calls: readonly string[]
  readonly hits: ReadonlyMap<FailpointSite, number>
}

interface Point {
  readonly faultFree: FaultFreeRun
  readonly name: string
  readonly disk?: Fault
  readonly site?: SiteFault
  /** Whether the power fails as soon as the callers have received the error. */
  readonly losesPowerAfter: boolean
}

export class Sweep {
  /** How often all runs together hit each failpoint. */
  readonly hits = new Map<FailpointSite, number>()
  readonly failures: string[] = []
  /** The number of points visited. */
  points = 0
  pointsInAll = 0
  #runs: Promise<readonly FaultFreeRun[]> | null = null

  constructor(readonly seed: number) {}

  /**
   * Injects a fault of each kind at every call to the disk. After an error every other run continues, and the runs
   * between lose power, so that neighbouring calls cover both cases. `isNeeded` leaves out faults that would only repeat
   * others.
   */
  async everyCall(
    kinds: readonly Fault['kind'][],
    isNeeded: (kind: Fault['kind'], call: string) => boolean = () => true,
  ): Promise<void> {
    for (const faultFree of await this.#allFaultFreeRuns()) {
      for (const [at, call] of faultFree.calls.entries()) {
        for (const [turn, kind] of kinds.entries()) {
          if (!isNeeded(kind, call)) continue
          const name = `${faultFree.name}, ${kind} at call ${at + 1} (${call})`
          await this.#visit({faultFree, name, disk: {at: at + 1, kind}, losesPowerAfter: (at + turn) % 2 === 0})
        }
      }
    }
  }

  /**
   * Ends the process, or throws an error, at the first, the middle and the last hit of every failpoint in every run.
   */
  async everySite(): Promise<void> {
    for (const faultFree of await this.#allFaultFreeRuns()) {
      for (const site of everySite) {
        const count = faultFree.hits.get(site) ?? 0
        for (const hit of new Set([1, Math.ceil(count / 2), count].filter((hit) => hit >= 1 && hit <= count))) {
          for (const kind of ['crash', 'error'] as const) {
            const name = `${faultFree.name}, ${kind} at hit ${hit} of ${site}`
            await this.#visit({faultFree, name, site: {site, hit, kind}, losesPowerAfter: hit % 2 === 0})
          }
        }
      }
    }
  }

  toString(): string {
    const count = (number: number) => number.toLocaleString('en')
    return `sweep: ${count(this.points)} points, ${count(this.failures.length)} failures`
  }

  async #visit(point: Point): Promise<void> {
    if (this.pointsInAll++ % stride !== firstPoint) return
    this.points++
    const failure = await this.#failureAt(point)
    if (failure !== null) this.failures.push(`SEED=${this.seed} ${failure}`)
  }

  #allFaultFreeRuns(): Promise<readonly FaultFreeRun[]> {
    this.#runs ??= this.#runWithoutFaults()
    return this.#runs
  }

  async #runWithoutFaults(): Promise<readonly FaultFreeRun[]> {
    const runs: FaultFreeRun[] = []
    const external = new ExternalState()
    let disk = new SimDisk(new SeededRandom(this.seed))
    for (let at = 0; at < livesMax; at++) {
      const seed = this.seed * 1_000 + at
      const ending = at % 3 === 0 ? 'stop' : 'kill'
      const before = {disk: disk.fork(), external: external.clone()}
      const failpoints = this.#failpoints(disk)
      const life = new ServerLife(disk, external, seed, {failpoints, hasFailed: () => false, losesPowerAfter: false})
      await life.run(operationsPerLife, ending)
      life.end()
      runs.push({...before, name: `life ${at}`, seed, ending, calls: disk.trace, hits: failpoints.hits})
      disk = at % 3 === 2 ? disk.afterCrash() : disk.fork()
    }
    return runs
  }

  /** Returns what went wrong, or null. */
  async #failureAt({faultFree, name, disk: call, site, losesPowerAfter}: Point): Promise<string | null> {
    const external = faultFree.external.clone()
    const random = new SeededRandom(faultFree.seed + (call?.at ?? site?.hit ?? 0))
    let disk = faultFree.disk.fork(random, call ?? null)
    let where = name
    try {
      const failpoints = this.#failpoints(disk, site)
      const hasFailed = () => failpoints.isFaulted || (call !== undefined && disk.calls >= call.at)
      const life = new ServerLife(disk, external, faultFree.seed, {failpoints, hasFailed, losesPowerAfter})
      await Promise.race([disk.crashed, life.run(operationsPerLife, faultFree.ending)])
      life.end()
      for (const [at, operations] of [operationsAfter, 1].entries()) {
        where = `${name}, restart ${at + 1}`
        disk = disk.afterCrash()
        const faults = {failpoints: this.#failpoints(disk), hasFailed: () => false, losesPowerAfter: false}
        const next = new ServerLife(disk, external, faultFree.seed + at + 1, faults)
        await next.run(operations, 'kill')
        next.end()
      }
      return null
    } catch (thrown) {
      return `${where}: ${thrown instanceof Error ? thrown.stack : String(thrown)}`
    }
  }

  #failpoints(disk: SimDisk, fault: SiteFault | null = null): SimFailpoints {
    return new SimFailpoints(fault, () => disk.crash(), this.hits)
  }
}
