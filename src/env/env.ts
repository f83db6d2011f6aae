/**
 * The interface to the outside world. Code outside this folder does not access clocks, disks, this program's own
 * network protocols or randomness directly. It receives them as an `Env`, so that a simulation can replace them.
 */
import type {Clock} from './clock.js'
import type {Disk} from './disk.js'
import type {Failpoints} from './failpoints.js'
import type {Log} from './log.js'
import type {Network} from './net/network.js'
import type {MachineMemory} from './process/machine-memory.js'
import type {Random} from './random.js'

export interface Env {
  readonly clock: Clock
  readonly random: Random
  readonly disk: Disk
  readonly memory: MachineMemory
  readonly network: Network
  readonly log: Log
  readonly failpoints: Failpoints
}
