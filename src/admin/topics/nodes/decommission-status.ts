/** The progress of emptying a server: the replicas that it still has, and the changes that move them away. */

import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {isUnderWay, type ReplicaChange} from '../../../entity/replica-change.js'
import {keyValuesUnder} from '../../../meta/reading.js'
import {readableRecord} from '../../session/records/records.js'
import type {Session} from '../../session/session.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import {heldBy} from '../../snapshot/replica-facts.js'
import {requireNode} from './registered.js'

export interface LeavingReplica {
  readonly partition: PartitionId
  readonly to: NodeId | null
  /** `stays`: no change moves the replica. */
  readonly state: ReplicaChange['state'] | 'stays'
  readonly step: string | null
  readonly waitsFor: string | null
}

/** Errors: NOT_FOUND for an id that was never assigned. A server that was emptied and then forgotten has an empty list. */
export async function decommissionStatus(session: Session, node: NodeId): Promise<LeavingReplica[]> {
  const [snapshot, changes] = await Promise.all([collectSnapshot(session), changesOf(session)])
  const held = heldBy(snapshot, node)
  const lastId = Number(snapshot.metadata.sequences.get('node')?.value ?? 0)
  if (held.length === 0 && node > lastId) await requireNode(await session.reading(), node)
  return held.map(({id: partition}) => {
    const change = changes.find(({partition_id: id, remove}) => id === partition && remove === node)
    if (change === undefined) return {partition, to: null, state: 'stays', step: null, waitsFor: null}
    const {add = null, state, step, waits_for, error} = change
    return {partition, to: add, state, step, waitsFor: error?.msg ?? (waits_for || null)}
  })
}

/**
 * Returns the partitions that are being moved away from a node, so that the masters can be asked to cancel the changes.
 * A change whose new replica has been promoted is completed anyway.
 */
export async function changesLeaving(session: Session, node: NodeId): Promise<PartitionId[]> {
  const changes = await changesOf(session)
  return changes.filter((change) => isUnderWay(change) && change.remove === node).map(({partition_id: id}) => id)
}

async function changesOf(session: Session): Promise<ReplicaChange[]> {
  const meta = await session.readAnew()
  const kvs = await keyValuesUnder(meta, meta.keys.replicaChangePrefix)
  return kvs.map((kv) => readableRecord(kv) as unknown as ReplicaChange)
}
