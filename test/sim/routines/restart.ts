/**
 * P19: masters carry a rolling restart to its end, also their own. They ask one process at a time, and none while a server is down.
 *
 * The routine only writes the record, as `node restart --all` does, and starts the processes again that stop on request.
 */
import {clusterProcesses} from '../../../src/admin/topics/restart/cluster-processes.js'
import type {RollingRestart} from '../../../src/entity/routine.js'
import {CodedError} from '../../../src/errors/coded-error.js'
import {Keys} from '../../../src/meta/keys.js'
import {absent, putRecord} from '../../../src/meta/repository.js'
import {clusterName} from '../cluster.js'
import {type OperatorParts, snapshotTaker} from '../operator.js'
import type {PlaceName} from '../plan.js'
import type {Process} from '../process.js'
import {type Routine, type RoutineParts, within} from './routine.js'

const key = new Keys(clusterName).restart
const restartMs = 240_000
/** Longer than the lease of a server. */
const downMs = 20_000

export class RestartRoutine implements Routine {
  readonly #operator: OperatorParts
  readonly #snapshot: ReturnType<typeof snapshotTaker>
  /** The processes that were asked to restart, in their order. */
  readonly #asked: {readonly place: PlaceName; readonly process: Process | null}[] = []

  constructor(private readonly parts: RoutineParts) {
    this.#operator = parts.cluster.operatorParts()
    this.#snapshot = snapshotTaker(this.#operator, parts.random.fork('snapshots'))
  }

  async prepare(): Promise<void> {
    this.parts.cluster.onRestartAsked = (place) => this.#restart(place)
  }

  async step(): Promise<void> {
    await this.parts.clock.sleep(1_000)
    if (!this.#isRunning) await this.#begin()
  }

  async check(): Promise<void> {
    const {cluster, clock, random, broken} = this.parts
    if (!(await this.#ends())) return
    const supervisors = [...cluster.supervisors.values()]
    await within(clock, restartMs, () => supervisors.every(({isUp}) => isUp))
    const [before, askedBefore] = [supervisors.map(({host}) => host.process), this.#asked.length]
    const server = cluster.supervisor(random.pick(cluster.groups.flatMap((group) => cluster.members(group))).place)
    server.crash()
    await clock.sleep(downMs / 2)
    while (!this.#isRunning) await this.step()
    await clock.sleep(downMs / 2)
    if (this.#asked.length > askedBefore)
      return broken('a process was asked while a server was down', server.host.place)
    server.release()
    if (!(await this.#ends())) return
    const places = this.#asked.slice(askedBefore).map(({place}) => place)
    if (new Set(places).size < places.length) broken('a process was restarted twice', places.join(', '))
    const left = supervisors.find(({host}, at) => host.process === before[at])
    if (left !== undefined) broken('a process was not restarted', left.host.place)
  }

  get #isRunning(): boolean {
    return this.parts.cluster.etcd.etcd.get(key) !== null
  }

  async #ends(): Promise<boolean> {
    const hasEnded = await within(this.parts.clock, restartMs, () => !this.#isRunning)
    if (!hasEnded) this.parts.broken('a restart did not end', `the last turn was that of ${this.#asked.at(-1)?.place}`)
    return hasEnded
  }

  /** Does nothing if the metadata cannot be reached. */
  async #begin(): Promise<void> {
    try {
      const steps = clusterProcesses(await this.#snapshot()).map(({name, instance}) => ({name, instance}))
      const sinceMs = this.parts.clock.wallMs()
      const record: RollingRestart = {
        version: null,
        steps,
        at: -1,
        asked: null,
        forced: [],
        sinceMs,
        changedMs: sinceMs,
      }
      await this.#operator.store.transact({compare: [absent(key)], then: [putRecord(key, record)]}, {timeoutMs: 2_000})
    } catch (thrown) {
      if (!(thrown instanceof CodedError)) throw thrown
    }
  }

  #restart(place: PlaceName): void {
    const {cluster, clock, random, broken} = this.parts
    const last = this.#asked.at(-1)
    if (last !== undefined && cluster.supervisor(last.place).host.process === last.process)
      broken('two processes were stopped together', `${last.place} and ${place}`)
    const supervisor = cluster.supervisor(place)
    this.#asked.push({place, process: supervisor.host.process})
    supervisor.stop()
    clock.after(random.pick([100, 1_000, 5_000]), () => supervisor.release())
  }
}
