/**
 * Finds replicas that were removed from their group while their server was down or cut off, so that the change ended
 * without the server. Such a replica does not learn of its removal, because the group no longer contacts it. It is
 * quarantined here once its server is back, as the change would have done. A server that restarts checks its own
 * replicas.
 *
 * The servers' reports and the view only yield candidates. To confirm one, first the change and then the members are read from the
 * store, in this order, and the group is asked. If a later change has created the replica anew, its server refuses to retire it
 * (`retireReplica`).
 */
import {isUnderWay} from '../../entity/replica-change.js'
import {identityOf} from '../../entity/space.js'
import {toCodedError} from '../../errors/coded-error.js'
import {members} from '../../raft/membership.js'
import type {Call, Dependencies} from '../dependencies.js'
import {callServer, onEach, type ReplicaPlace} from '../servers/partition-servers.js'
import {observeGroup} from './observe-group.js'

/** The time between two checks. Stray replicas are rare, and there is no hurry. */
const paceMs = 2_000
const retireTimeoutMs = 30_000

export class StrayReplicas {
  #checkedAtMs = Number.NEGATIVE_INFINITY

  constructor(private readonly dependencies: Dependencies) {}

  async retireAll(call: Call): Promise<void> {
    const {clock, log} = this.dependencies
    if (clock.nowMs() - this.#checkedAtMs < paceMs) return
    this.#checkedAtMs = clock.nowMs()
    await onEach(this.#suspects(), async ({partition, node}) => {
      try {
        const directory = await this.#retire({partition, node}, call)
        if (directory !== null) log.info('master.stray.retired', {partition, node, directory})
      } catch (thrown) {
        log.warn('master.stray.kept', {partition, node, error: toCodedError(thrown).message})
      }
    })
  }

  /** A partition whose members have never changed has no stray replicas. */
  #suspects(): ReplicaPlace[] {
    const {view} = this.dependencies
    return [...view.servers.values()].flatMap(({name: node, p_ids: held = []}) =>
      held.flatMap((partition) => {
        const change = view.replicaChanges.get(partition)
        if (change === undefined || isUnderWay(change)) return []
        const record = view.spaces.get(change.space_id)?.partitions.find(({id}) => id === partition)
        return record?.replicas === undefined || record.replicas.includes(node) ? [] : {partition, node}
      }),
    )
  }

  /** Returns the directory where the replica is now, or null if it is not a stray replica or is gone. */
  async #retire({partition: partitionId, node}: ReplicaPlace, call: Call): Promise<string | null> {
    const {dependencies} = this
    const change = (await dependencies.repository.replicaChange(partitionId, call))?.value
    if (change === undefined || isUnderWay(change)) return null
    const space = await dependencies.repository.space(change.db_id, change.space_id, call)
    const record = space?.value.partitions.find(({id}) => id === partitionId)
    if (space === null || record?.replicas === undefined || record.replicas.includes(node)) return null
    const {leader} = await observeGroup(dependencies, space.value, record, [node], call)
    if (leader === null || members(leader.membership).includes(node)) return null
    const reason = `since replica change ${change.id} (${change.reason}), the replicas of the partition are on nodes ${leader.membership.voters.join(', ')}`
    const request = {partitionId, owner: identityOf(space.value), change: change.id, reason}
    return (await callServer(dependencies, node, 'retireReplica', request, call, retireTimeoutMs)).directory
  }
}
