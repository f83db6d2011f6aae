/** The routines, and what each of them needs of a run. */
import type {PromiseName} from '../checkers/checker.js'
import type {FaultKind} from '../plan.js'
import {Prng} from '../prng.js'
import type {RunConfig} from '../run-config.js'

export const routinePromises = {
  backups: 'P16',
  scrub: 'P17',
  keys: 'P18',
  restart: 'P19',
} as const satisfies Record<string, PromiseName>

export type RoutineName = keyof typeof routinePromises

/** Restores and expiry go by the wall clock, and older metadata would bring back schedules and revoked keys. */
const neverDrawn: readonly string[] = ['wall-jump', 'drift', 'etcd-rewind'] satisfies FaultKind[]
/** Only one server may lose data, which a scrub must be able to heal; and a restart would wait for it for ever. */
const losingData: readonly string[] = ['wipe', 'bit-rot'] satisfies FaultKind[]
/** Every run has these, beside the faults that its seed draws. */
const always = {crash: 6, kill: 4, isolate: 3, 'sync-error': 1} as const

/** Returns the same run if there is no name. Throws if it is not that of a routine. */
export function withRoutine(drawn: RunConfig, name: string | undefined): RunConfig {
  if (name === undefined) return drawn
  if (!Object.hasOwn(routinePromises, name))
    throw new Error(`there is no routine '${name}', only ${Object.keys(routinePromises).join(', ')}`)
  const random = new Prng(drawn.seed).fork('routine')
  const isDrawn = ([kind]: [string, number]) =>
    !neverDrawn.includes(kind) && !(['scrub', 'restart'].includes(name) && losingData.includes(kind))
  const {cluster, workload} = drawn
  return {
    ...drawn,
    routine: name as RoutineName,
    cluster: {
      ...cluster,
      masters: Math.max(2, cluster.masters),
      servers: random.pick([3, 4]),
      spaces: [{partitions: random.between(1, 3), replicas: 3}],
    },
    driftPermille: 0,
    clockSkewMs: random.pick([0, 0, 1_000]),
    workload: {...workload, opsPerSecond: Math.min(20, workload.opsPerSecond)},
    faultRates: {...always, ...Object.fromEntries(Object.entries(drawn.faultRates).filter(isDrawn))},
  }
}
