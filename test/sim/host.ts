/**
 * A host of the cluster: its address, clock, disk and failpoints, and the process that runs on it now. The host and its
 * place in the cluster stay the same when its process ends or its disk is wiped.
 */
import type {Env} from '../../src/env/env.js'
import type {Log, LogFields} from '../../src/env/log.js'
import type {Tear} from '../harness/sim-disk.js'
import {HostClock} from './clock.js'
import {HostDisk} from './disk.js'
import {HostFailpoints} from './failpoints.js'
import type {NetworkHost, SimNetwork} from './network.js'
import type {PlaceName} from './plan.js'
import type {Prng} from './prng.js'
import {Process} from './process.js'
import type {World} from './world.js'

const memoryBytes = 16 * 1024 ** 3
const memory: Env['memory'] = {
  totalBytes: () => memoryBytes,
  room: async () => ({total: memoryBytes, free: memoryBytes / 2}),
  ownBytes: () => memoryBytes / 2,
}

export interface HostSettings {
  readonly place: PlaceName
  readonly ip: string
  readonly rate: number
  readonly startWallMs: number
  readonly diskMeanUs: number
  readonly crashFaultShare: number
}

export class SimHost implements NetworkHost {
  readonly place: PlaceName
  readonly ip: string
  readonly clock: HostClock
  readonly disk: HostDisk
  readonly failpoints: HostFailpoints
  hasPower = true
  /** The effects of faults on the process that runs here. */
  slowApplyUs = 0
  checkpointFaults = 0
  #pauses = 0
  /** The last process that was started. It may have ended. Null before the first start. */
  process: Process | null = null
  readonly #random: Prng
  #runs = 0

  constructor(
    private readonly world: World,
    private readonly network: SimNetwork,
    /** A positive number that no other host has. */
    private readonly number: number,
    {place, ip, rate, startWallMs, diskMeanUs, crashFaultShare}: HostSettings,
    /** Called for each event that a process on this host logs. */
    private readonly onLine: (event: string, fields: LogFields) => void,
  ) {
    this.place = place
    this.ip = ip
    this.#random = world.random.fork(place)
    this.clock = new HostClock(world, rate, startWallMs)
    this.disk = new HostDisk(this.#random.fork('disk'), diskMeanUs, crashFaultShare)
    this.failpoints = new HostFailpoints(this.#random.fork('failpoints'))
    network.add(this)
  }

  get isUp(): boolean {
    return this.hasPower
  }

  get mayWriteEngines(): boolean {
    return this.disk.mayWriteEngines(this.world.nowMs)
  }

  get isRunning(): boolean {
    return this.process?.isAlive ?? false
  }

  /** Starts a new process, and creates its environment. */
  startProcess(): {readonly process: Process; readonly env: Env} {
    this.hasPower = true
    this.#runs += 1
    const process = new Process(this.world, this.number * 1_000 + this.#runs, `${this.place}.${this.#runs}`)
    this.process = process
    if (this.#pauses > 0) process.pause()
    const env: Env = {
      clock: this.clock.of(process),
      random: this.#random.fork(`run/${this.#runs}`),
      disk: this.disk.of(process),
      memory,
      network: this.network.of(process, this.ip),
      log: this.#log(process, {}),
      failpoints: this.failpoints,
    }
    return {process, env}
  }

  pause(): void {
    this.#pauses += 1
    this.process?.pause()
  }

  resume(): void {
    this.#pauses -= 1
    if (this.#pauses === 0) this.process?.resume()
  }

  /** Ends the process and cuts the power, so that unsynced data may be lost. */
  crash(tear: Tear): void {
    this.hasPower = false
    this.process?.end()
    this.disk.losePower(tear)
  }

  #log(process: Process, fields: LogFields): Log {
    const line = (event: string, more: LogFields = {}): void => {
      if (!process.isAlive) return
      const given = {...fields, ...more}
      this.world.trace.log(this.world.nowMs, this.place, event, given)
      this.onLine(event, given)
    }
    const none = () => {}
    return {
      trace: none,
      debug: none,
      info: line,
      warn: line,
      error: line,
      child: (more) => this.#log(process, {...fields, ...more}),
    }
  }
}
