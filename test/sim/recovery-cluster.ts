import type {PartitionId} from '../../src/entity/ids.js'
import type {HistoryRecorder} from '../check/recorder.js'
import {Client} from './client.js'
import type {Cluster} from './cluster.js'
import {documentOf} from './document.js'
import type {Injector} from './injector.js'
import type {RecoveryCluster, ReplicaProgress} from './majority-recovery.js'
import type {Observation} from './observation.js'
import type {PlaceName} from './plan.js'
import type {WorkloadSpace} from './workload.js'

/** The limit of one write. The caller repeats the write until its own limit is reached. */
const writeTimeoutMs = 1_000

/** The simulated cluster, as `majority-recovery.ts` controls and observes it. */
export class SimRecoveryCluster implements RecoveryCluster {
  readonly clock
  #stopped: readonly PlaceName[] = []
  #writes = 0

  constructor(
    private readonly cluster: Cluster,
    private readonly injector: Injector,
    /** `ps.heartbeat_interval`. A follower waits two to four of these intervals before it starts an election. */
    private readonly heartbeatMs: number,
    private readonly recorder: HistoryRecorder,
    readonly report: (observation: Observation) => void,
  ) {
    this.clock = cluster.clientClock
  }

  get electionMsMax(): number {
    return 4 * this.heartbeatMs
  }

  get groups(): readonly PartitionId[] {
    return this.cluster.groups
  }

  get places(): readonly PlaceName[] {
    return [...this.cluster.supervisors.keys()]
  }

  voters(group: PartitionId): {readonly intact: readonly PlaceName[]; readonly all: number} {
    const places = this.cluster.replicas(group).map(({place}) => place)
    return {intact: places.filter((place) => !this.injector.damaged.has(place)), all: places.length}
  }

  stopAllExcept(core: ReadonlySet<PlaceName>): void {
    this.injector.endAll()
    this.#stopped = this.places.filter((place) => !core.has(place))
    for (const place of this.#stopped) this.cluster.supervisor(place).crash()
  }

  /** Restarts the nodes that `stopAllExcept` has stopped. */
  restartAll(): void {
    for (const place of this.#stopped) this.cluster.supervisor(place).release()
    this.#stopped = []
  }

  isUp(place: PlaceName): boolean {
    return this.cluster.supervisor(place).isUp
  }

  replicas(group: PartitionId): readonly ReplicaProgress[] {
    const members = this.cluster.members(group)
    return this.cluster.replicas(group).map(({place, node}) => {
      const partition = members.find((member) => member.node === node)?.partition
      if (partition === undefined) return {place, applied: null, commit: 0, isLeader: false}
      const {Commit: commit = 0} = partition.info(true).raft_status ?? {}
      return {place, applied: partition.appliedIndex, commit, isLeader: partition.isLeader}
    })
  }

  async write(group: PartitionId, router: PlaceName): Promise<boolean> {
    const space = this.cluster.workloadSpaces.find(({groups}) => groups.includes(group))
    if (space === undefined) return false
    const send = this.cluster.sender(Number(router.split('/')[1]) - 1)
    const client = new Client(send, space.address, writeTimeoutMs, () => {})
    this.#writes += 1
    // The value determines the fields of the document, so another text would change every run.
    const [id, value] = [idIn(space, group), `second act ${this.#writes}`]
    const key = {spaceId: space.id, id}
    const call = this.recorder.invoke({client: value, key, kind: 'upsert', value})
    const [{outcome} = {outcome: 'unknown' as const}] = await client.upsert([documentOf(id, value)])
    call[outcome]()
    return outcome === 'ok'
  }
}

/** Returns the id of a document in this group that the workload does not use. */
function idIn(space: WorkloadSpace, group: PartitionId): string {
  for (let at = 0; ; at += 1) if (space.group(`s${at}`) === group) return `s${at}`
}
