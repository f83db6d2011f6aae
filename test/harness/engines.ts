import type {OpenReplicaEngine} from '../../src/engine/engine.js'
import {segmentEngines} from '../../src/engine/segment-engine.js'
import {type Clock, systemClock} from '../../src/env/clock.js'
import {type Disk, systemDisk} from '../../src/env/disk.js'
import {inlineRuntime} from './inline-runtime.js'

/** Opens real engines that have no threads, on any disk. */
export function inlineEngines(disk: Disk = systemDisk, clock: Clock = systemClock): OpenReplicaEngine {
  return segmentEngines(inlineRuntime({disk, clock}))
}

/** Opens a real engine on the real disk. */
export const openEngine = inlineEngines()
