/** Adds or removes one replica of every partition of a space. */
import type {Db} from '../../entity/db.js'
import type {NodeId} from '../../entity/ids.js'
import type {Partition} from '../../entity/partition.js'
import type {Space} from '../../entity/space.js'
import {CodedError, paramError, refused} from '../../errors/coded-error.js'
import {amend, replacing} from '../amend.js'
import {type Call, type Dependencies, findDb, findSpace, rereadSpace} from '../dependencies.js'
import {requireSettled} from '../repartition/partition-changes.js'
import {type AntiAffinity, eligibilityIn, labelsOf, placeOne, replicasPerServer} from '../spaces/placement.js'
import type {ReplicaChanges} from './replica-changes.js'
import type {WantedChange} from './replica-guards.js'
import {withOtherReplicaCount} from './space-replicas.js'

export class ReplicaNumbers {
  constructor(
    private readonly dependencies: Dependencies,
    private readonly changes: ReplicaChanges,
    private readonly antiAffinity: AntiAffinity,
  ) {}

  /**
   * Resolves when every partition has the new number of replicas. If an earlier call was left unfinished, a repeated
   * call continues with the partitions that still differ. Errors: those of `ReplicaChanges`;
   * MASTER_PS_NOT_ENOUGH_SELECT; GUARD_FAILED for the last replica, and while the space gets new partitions.
   */
  async step(dbName: string, spaceName: string, by: 1 | -1, call: Call): Promise<void> {
    const db = await findDb(this.dependencies, dbName, call)
    const {value: space} = await findSpace(this.dependencies, db, spaceName, call)
    requireSettled(space)
    const goal = space.replica_num + by
    if (goal < 1) throw refused(`space:[${spaceName}] has only one replica left; to remove it, delete the space`)
    const wanted = by === 1 ? this.#additions(space, db.value, goal) : this.#removals(space, goal)
    await this.changes.carryOut(wanted, {reason: 'change_replicas', replica_num: goal}, call)
    await this.#recordNumber(space, goal, call)
  }

  #additions(space: Space, db: Db, goal: number): WantedChange[] {
    const {view} = this.dependencies
    const load = replicasPerServer(view)
    const pool = eligibilityIn(view, db, space.resource_name)
    const labelOf = labelsOf(view, this.antiAffinity)
    return space.partitions
      .filter(({replicas = []}) => replicas.length < goal)
      .map(({id, replicas: holders = []}) => {
        const add = placeOne([...view.servers.values()], load, {...pool, holders, labelOf})
        if (add === null) {
          const detail = `no server can take one more replica of partition:[${id}], need ${goal} replicas; start more servers`
          throw new CodedError('MASTER_PS_NOT_ENOUGH_SELECT', detail, {retryable: true})
        }
        load.set(add, (load.get(add) ?? 0) + 1)
        return {partition: id, add}
      })
  }

  /** Prefers a replica that is not alive, then one that does not lead, then one on the server with the most replicas. */
  #removals(space: Space, goal: number): WantedChange[] {
    const {view} = this.dependencies
    const load = replicasPerServer(view)
    const rank = ({id}: Partition, node: NodeId) =>
      !view.servers.has(node) ? 0 : view.partitions.get(id)?.leader_name === node ? 2 : 1
    return space.partitions
      .filter(({replicas = []}) => replicas.length > goal)
      .map((partition) => {
        const [remove] = [...(partition.replicas ?? [])].sort(
          (a, b) => rank(partition, a) - rank(partition, b) || (load.get(b) ?? 0) - (load.get(a) ?? 0),
        )
        if (remove === undefined) throw paramError(`partition:[${partition.id}] has no replica`)
        load.set(remove, (load.get(remove) ?? 1) - 1)
        return {partition: partition.id, remove}
      })
  }

  /**
   * Writes the new number of replicas. The last change that ended has already done so, unless there was no change to
   * make.
   */
  async #recordNumber(space: Space, goal: number, call: Call): Promise<void> {
    await amend(this.dependencies.repository.store, call, async () => {
      const stored = await rereadSpace(this.dependencies, space, call)
      if (stored.value.replica_num === goal) return {transaction: null, result: null}
      const ids = withOtherReplicaCount(stored.value, goal)
      if (ids.length > 0) throw refused(`partitions [${ids}] do not have ${goal} replicas yet; send the request again`)
      return replacing(stored, {...stored.value, replica_num: goal, version: stored.value.version + 1})
    })
  }
}
