import type {NodeId, PartitionId} from '../../entity/ids.js'
import {replicaStatus} from '../../entity/partition.js'
import {type PartitionInfo, PartitionStatus} from '../../entity/report.js'
import type {OpenPartition} from './partition-opening.js'
import {replicaStates} from './replica-report.js'

/** Describes an open partition for operators. With a `detailPath` the result includes it and the raft status. */
export function partitionInfo(
  id: PartitionId,
  {state, replica, confirmation}: Pick<OpenPartition, 'state' | 'replica' | 'confirmation'>,
  {diffMax, detailPath}: {readonly diffMax: number; readonly detailPath: string | null},
): PartitionInfo {
  const {documents, indexed, indexStatus, indexes, bytesOnDisk} = state.engine.status()
  const listed = state.space.partitions.find((partition) => partition.id === id)
  const report = replica.report()
  const {replicas, status} = replicaStates(report, diffMax)
  const raftStatus = replica.status()
  const applying = state.visibleIndex !== Number(raftStatus.Applied)
  const {leaderlessMs} = replica
  const unreachable = report.members.filter(({isSilent}) => isSilent).map(({node}) => node)
  const notes = Object.entries(indexes).flatMap(([name, {note}]) => (note === undefined ? [] : [[name, note]]))
  return {
    pid: id,
    name: listed?.name ?? '',
    doc_num: documents,
    size: bytesOnDisk,
    replica_num: replicas.length,
    ...(replica.isLeader ? {replica_status: replicaStatus(status)} : {}),
    ...(unreachable.length === 0 ? {} : {unreachable}),
    ...(detailPath === null ? {} : {path: detailPath, raft_status: raftStatus}),
    status: replica.isLeader ? PartitionStatus.readwrite : PartitionStatus.readonly,
    color: 'green',
    node_id: report.id,
    index_status: indexStatus,
    backup_status: 0,
    index_num: indexed,
    max_docid: state.nextDocid - 1,
    ...(replica.hasCaughtUp ? {} : {catching_up: true}),
    ...(confirmation.missing.length === 0 ? {} : {unconfirmed_by: confirmation.missing}),
    ...(leaderlessMs === null ? {} : {leaderless_ms: leaderlessMs}),
    ...(applying || detailPath !== null ? {applying} : {}),
    ...(notes.length === 0 ? {} : {index_notes: Object.fromEntries(notes)}),
    index_build_state: Object.fromEntries(Object.entries(indexes).map(([name, {state}]) => [name, state])),
  }
}

/** The report about a partition that is not open. */
export function invalidInfo(pid: PartitionId, node_id: NodeId, error: string): PartitionInfo {
  return {
    ...{pid, name: '', doc_num: 0, status: PartitionStatus.invalid, color: 'red', node_id},
    ...{index_status: 0, backup_status: 0, index_num: 0, max_docid: -1, error},
  }
}
