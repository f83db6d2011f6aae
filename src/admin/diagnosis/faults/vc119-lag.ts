import {texts} from '../../messages/message.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {isChanging} from '../../snapshot/observed-partition.js'
import {running} from '../../snapshot/replica-facts.js'
import {lags, partitionHealth, replayOf} from '../../snapshot/states/partition-health.js'
import {doctorCheck, evidence, type Found, ofPartition} from '../finding.js'

const say = texts({
  VC119: 'node {node} is {lag} log {lag|entry|entries} behind (limit: {allowed})',
  'VC119.replaying': 'wait until node {node} has applied its log: entry {applied} of {commit}',
})

export const vc119 = doctorCheck({
  code: 'VC119',
  group: 'partitions',
  severity: 'warning',
  title: 'replica far behind its leader',
  explanation:
    'A replica that is this far behind does not serve reads and cannot take over if the leader fails. It may be rebuilding, short of disk or network bandwidth, or stuck. Check whether the lag shrinks within a minute.',
  needs: ['nodes'],
  restsOnAnswers: true,
  check: (snapshot) => [...lagging(snapshot), ...replaying(snapshot)],
})

function* lagging({partitions, settings}: ClusterSnapshot): Iterable<Found> {
  for (const observed of partitions.values()) {
    const {id, raft, change} = observed
    if (raft === null) continue
    const commit = Number(raft.status.Commit)
    for (const {node, lag} of lags(observed)) {
      // A new replica has to catch up first.
      if (lag <= settings.raftDiffCount || change?.add === node) continue
      const Match = Number(raft.status.Replicas?.[node]?.Match)
      const source = {from: 'node', node: raft.by, question: 'raft_status'} as const
      yield {
        subject: ofPartition(id),
        message: say('VC119', {node, lag, allowed: settings.raftDiffCount}),
        evidence: [evidence(source, {Commit: commit, node: String(node), Match})],
        next: `vearchctl partitions show ${id}`,
      }
    }
  }
}

function* replaying(snapshot: ClusterSnapshot): Iterable<Found> {
  for (const observed of snapshot.partitions.values()) {
    for (const {node, info, source} of running(observed)) {
      const replay = replayOf(info)
      if (replay === null || isChanging(observed, node)) continue
      yield {
        severity: partitionHealth(observed, snapshot).readable === false ? 'critical' : 'warning',
        subject: ofPartition(observed.id),
        message: say('VC119.replaying', {node, ...replay}),
        evidence: [evidence(source, {Applied: replay.applied, Commit: replay.commit})],
        next: `vearchctl partitions show ${observed.id}`,
      }
    }
  }
}
