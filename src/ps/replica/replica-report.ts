/** The reports of a raft member to nodes outside its group: its own state and the progress of the others. */
import type {Config} from '../../config/config.js'
import type {NodeId} from '../../entity/ids.js'
import {type Partition, ReplicaState} from '../../entity/partition.js'
import type {RaftReport} from '../../raft/status.js'
import type {ReplicaReport} from '../../rpc/ps-messages.js'

/** A member counts as behind if it lags by at least `diffMax` entries, the setting `ps.raft_diff_count`. */
export function replicaReport(
  {id, term, leader, commit, commitTerm, membership, members}: RaftReport,
  diffMax: number,
): ReplicaReport {
  return {
    node: id,
    term,
    leader,
    commit,
    commitTerm,
    membership,
    members: members.map(({node, match, mode}) => ({
      node,
      match,
      isCaughtUp: mode === 'replicate' && commit - match < diffMax,
    })),
  }
}

/** Returns the voters of a leader's group, and which of them keep up. Learners do not count as replicas yet. */
export function replicaStates(
  {id, commit, membership, members}: RaftReport,
  diffMax: number,
): Required<Pick<Partition, 'replicas' | 'status'>> {
  const match = new Map(members.map((member) => [member.node, member.match]))
  const stateOf = (node: NodeId) => {
    const lag = node === id ? 0 : commit - (match.get(node) ?? 0)
    return lag < diffMax ? ReplicaState.ok : ReplicaState.notReady
  }
  return {
    replicas: membership.voters,
    status: Object.fromEntries(membership.voters.map((node) => [String(node), stateOf(node)])),
  }
}

/** Returns a partition's record as its leader reports it to the master; `listed` is the partition in its space. */
export function leaderRecord(
  listed: Partition,
  report: RaftReport,
  {global, ps}: Config,
  resourceExhausted: boolean,
): Partition {
  const {replicas, status} = replicaStates(report, ps.raft_diff_count)
  return {
    ...listed,
    replicas,
    ...(global.raft_consistent ? {status} : {}),
    leader_name: report.id,
    term: report.term,
    resourceExhausted,
  }
}
