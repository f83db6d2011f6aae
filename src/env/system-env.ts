import {systemClock} from './clock.js'
import {systemDisk} from './disk.js'
import type {Env} from './env.js'
import {noFailpoints} from './failpoints.js'
import type {Log} from './log.js'
import {systemNetwork} from './net/network.js'
import {systemMemory} from './process/machine-memory.js'
import {systemRandom} from './random.js'

/** The real environment, with the given log. */
export function systemEnv(log: Log): Env {
  const [memory, network] = [systemMemory, systemNetwork]
  return {clock: systemClock, random: systemRandom, disk: systemDisk, memory, network, log, failpoints: noFailpoints}
}
