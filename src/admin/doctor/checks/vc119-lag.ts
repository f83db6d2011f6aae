import {texts} from '../../messages/message.js'
import {partitionHealth, replayOf} from '../../partitions/partition-health.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {isChanging, type ObservedPartition} from '../../snapshot/observed-partition.js'
import type {Check} from '../check.js'
import {evidence, type Found, ofPartition} from '../finding.js'

const say = texts({
  'VC119.title': 'replica far behind its leader',
  'VC119.explain':
    'A replica that is this far behind does not serve reads and cannot take over if the leader fails. It may be rebuilding, short of disk or network bandwidth, or stuck. Check whether the lag shrinks within a minute.',
  VC119: 'node {node} is {lag} log {lag|entry|entries} behind (limit: {allowed})',
  'VC119.replaying': 'wait until node {node} has applied its log: entry {applied} of {commit}',
})

export const vc119: Check = {
  code: 'VC119',
  group: 'partitions',
  severity: 'warning',
  title: say('VC119.title'),
  explanation: say('VC119.explain'),
  needs: ['nodes'],
  restsOnAnswers: true,
  check(snapshot) {
    const {partitions, settings} = snapshot
    const lagging = [...partitions.values()].flatMap((observed) => {
      const {raft} = observed
      if (raft === null) return []
      const commit = Number(raft.status.Commit)
      return Object.entries(raft.status.Replicas ?? {}).flatMap(([node, {Match}]) => {
        const lag = commit - Number(Match)
        // A new replica has to catch up first.
        if (lag <= settings.raftDiffCount || observed.change?.add === Number(node)) return []
        return [
          {
            subject: ofPartition(observed.id),
            message: say('VC119', {node, lag, allowed: settings.raftDiffCount}),
            evidence: [
              evidence(
                {from: 'node', node: raft.by, question: 'raft_status'},
                {Commit: commit, node, Match: Number(Match)},
              ),
            ],
            next: `vearchctl partitions show ${observed.id}`,
          },
        ]
      })
    })
    return [...lagging, ...[...partitions.values()].flatMap((observed) => replaying(observed, snapshot))]
  },
}

function replaying(observed: ObservedPartition, snapshot: ClusterSnapshot): Found[] {
  return [...observed.replicas.values()].flatMap(({node, info, source}): Found[] => {
    const replay = replayOf(info)
    if (replay === null || source === null || isChanging(observed, node)) return []
    return [
      {
        ...(partitionHealth(observed, snapshot).readable === false ? {severity: 'critical'} : {}),
        subject: ofPartition(observed.id),
        message: say('VC119.replaying', {node, ...replay}),
        evidence: [evidence(source, {Applied: replay.applied, Commit: replay.commit})],
        next: `vearchctl partitions show ${observed.id}`,
      },
    ]
  })
}
