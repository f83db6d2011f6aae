/**
 * Opens engines in engine processes, which start with their first engine and end some time after their last.
 *
 * All engines share one process. If that crashes, those that had a call under way move to a second one, so that data or
 * requests which crash zvec again and again cost the other partitions one restart only.
 */
import {resolve} from 'node:path'
import type {Space} from '../entity/space.js'
import type {Timer} from '../env/clock.js'
import type {Env} from '../env/env.js'
import {type EngineLoss, EngineProcess} from './engine-process.js'
import {RemoteEngine} from './remote-engine.js'

/** A process without engines waits this long for another one. Its end returns all of its memory. */
const idleMs = 5_000

type Group = 'shared' | 'suspect'

interface Running {
  readonly process: EngineProcess
  /** The directory of each engine that is open or being opened, by its number. */
  readonly directories: Map<number, string>
  idle: Timer | null
}

export class RemoteEngines {
  readonly #running = new Map<Group, Running>()
  readonly #suspects = new Set<string>()
  #lastNumber = 0
  #crashes = 0

  constructor(private readonly env: Pick<Env, 'clock' | 'log'>) {}

  /** The ids of the running processes; that of the shared one comes first. */
  get pids(): readonly number[] {
    return (['shared', 'suspect'] as const).flatMap((group) => this.#running.get(group)?.process.pid ?? [])
  }

  /** How often a process has ended while it had engines. */
  get crashes(): number {
    return this.#crashes
  }

  /** As `OpenReplicaEngine`. Errors: also those of `EngineProcess.call`. */
  readonly open = async (path: string, space: Space): Promise<RemoteEngine> => {
    const directory = resolve(path)
    const group = this.#suspects.has(directory) ? 'suspect' : 'shared'
    const running = this.#running.get(group) ?? this.#start(group)
    const {process, directories} = running
    const number = ++this.#lastNumber
    running.idle?.cancel()
    directories.set(number, directory)
    const release = () => {
      if (process.failure !== null) return
      directories.delete(number)
      if (directories.size === 0) running.idle = this.env.clock.after(idleMs, () => this.#end(group, running))
    }
    try {
      await process.call('open', number, [directory, space])
      const status = await process.call('status', number, null)
      return new RemoteEngine(process, number, status, release)
    } catch (thrown) {
      release()
      throw thrown
    }
  }

  /** Ends all processes. Engines that are still open fail. */
  async stop(): Promise<void> {
    await Promise.all([...this.#running].map(([group, running]) => this.#end(group, running)))
  }

  #start(group: Group): Running {
    const running: Running = {process: new EngineProcess(this.env.clock), directories: new Map(), idle: null}
    this.#running.set(group, running)
    this.env.log.info('engine.process.started', {enginePid: running.process.pid, group})
    void running.process.ended.then((loss) => this.#lost(group, running, loss))
    return running
  }

  async #end(group: Group, running: Running): Promise<void> {
    if (this.#running.get(group) !== running) return
    this.#running.delete(group)
    running.process.kill('stopped by its server')
    await running.process.ended
  }

  #lost(group: Group, running: Running, {cause, output, busy}: EngineLoss): void {
    if (this.#running.get(group) !== running) return
    this.#running.delete(group)
    this.#crashes++
    const suspects = [...busy].flatMap((number) => running.directories.get(number) ?? [])
    for (const directory of suspects) this.#suspects.add(directory)
    this.env.log.error('engine.process.lost', {enginePid: running.process.pid, cause, output, busy: suspects})
  }
}
