import type {Observation, RunRecord} from '../observation.js'
import type {Checker, Finding} from './checker.js'
import {CommitChecker} from './commit.js'
import {CorruptionChecker} from './corruption.js'
import {DiagnosisChecker} from './diagnosis.js'
import {DiskRoomChecker} from './disk-room.js'
import {DurabilityChecker} from './durability.js'
import {IdsChecker} from './ids.js'
import {LinearizabilityChecker} from './linearizability.js'
import {LivenessChecker} from './liveness.js'
import {MetadataChecker} from './metadata.js'
import {OwnershipChecker} from './ownership.js'
import {RaftChecker} from './raft.js'
import {ReadsChecker} from './reads.js'
import {ReplicaStateChecker} from './replica-state.js'
import {SearchChecker} from './search.js'
import {VersionsChecker} from './versions.js'

/** All checkers of one run. P12 compares two runs; see `wall-clock.ts`. */
export class Checkers {
  readonly #checkers: readonly Checker[]
  readonly #observing: readonly Observing[]

  constructor(cluster: string) {
    this.#checkers = [
      new CommitChecker(),
      new DurabilityChecker(),
      new LinearizabilityChecker(),
      new ReadsChecker(),
      new ReplicaStateChecker(),
      new SearchChecker(),
      new VersionsChecker(),
      new IdsChecker(),
      new MetadataChecker(cluster),
      new OwnershipChecker(cluster),
      new RaftChecker(),
      new CorruptionChecker(),
      new LivenessChecker(),
      new DiskRoomChecker(),
      new DiagnosisChecker(),
    ]
    this.#observing = this.#checkers.filter(isObserving)
  }

  observe(observation: Observation): Finding[] {
    const found: Finding[] = []
    for (const checker of this.#observing) for (const finding of checker.observe(observation)) found.push(finding)
    return found
  }

  finish(record: RunRecord): Finding[] {
    return this.#checkers.flatMap((checker) => checker.finish?.(record) ?? [])
  }
}

type Observing = Required<Pick<Checker, 'observe'>>

function isObserving(checker: Checker): checker is Checker & Observing {
  return checker.observe !== undefined
}
