import {texts} from '../../messages/message.js'
import {isolatedMembers} from '../../snapshot/replica-facts.js'
import {notFollowing, partitionsWith} from '../../snapshot/states/symptoms.js'
import {doctorCheck, evidence, ofPartition} from '../finding.js'
import {blockedReplicaCommand} from '../remedies/replica-commands.js'

const say = texts({
  VC155: 'node {node} has stopped following: it has stored the log up to entry {match} of {commit}',
  'VC155.checkpoint': 'node {node} is too far behind for the log, and gets a checkpoint from the leader',
})

export const vc155 = doctorCheck({
  code: 'VC155',
  group: 'partitions',
  severity: 'warning',
  title: 'replica that has stopped following',
  explanation:
    'The replica has stored no new entry for 10 seconds although its leader has some. It cannot take over, and reads from it may return old data. Its disk may be full or may hang, or the port for entries, ps.raft_replicate_port, may be blocked. A replica that gets a checkpoint follows again by itself.',
  needs: ['nodes'],
  restsOnAnswers: true,
  *check(snapshot) {
    for (const observed of partitionsWith(snapshot, (info) => info.not_following)) {
      const {id, raft} = observed
      for (const node of notFollowing(observed)) {
        const progress = raft?.status.Replicas[node]
        // That is VC148.
        if (raft === null || progress === undefined || isolatedMembers(observed).includes(node)) continue
        const [match, commit] = [Number(progress.Match), Number(raft.status.Commit)]
        yield {
          subject: ofPartition(id),
          message: progress.Snapshoting ? say('VC155.checkpoint', {node}) : say('VC155', {node, match, commit}),
          evidence: [
            evidence({from: 'node', node: raft.by, question: 'raft_status'}, {node, Match: match, Commit: commit}),
          ],
          next: blockedReplicaCommand(observed, snapshot) ?? `vearchctl node logs ${node}`,
        }
      }
    }
  },
})
