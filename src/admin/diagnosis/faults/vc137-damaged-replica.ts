import {type Message, texts} from '../../messages/message.js'
import {intendedReplicas, type ObservedPartition, type ObservedReplica} from '../../snapshot/observed-partition.js'
import {damagedReplicas, hasOnlyOpenFiles, rescueCommand, soundReplicas} from '../../snapshot/replica-facts.js'
import {nodeState} from '../../snapshot/states/node-state.js'
import {doctorCheck, evidence, ofPartition} from '../finding.js'
import {replicaRemedy} from '../remedies/replica-commands.js'

const say = texts({
  VC137: 'node {node} cannot open its replica: the data on disk is damaged',
  'VC137.last':
    'node {node} cannot open its replica, and no intact replica was found[; {others|node|nodes} {others} may have one]',
  'VC137.open': 'the files of the replica on node {node} were deleted; it can be read until the server stops',
  'VC137.lastOpen':
    'do not stop or restart node {node}: it has the only copy, which can be read until it stops, because its files were deleted[; {others|node|nodes} {others} may have another]',
})

export const vc137 = doctorCheck({
  code: 'VC137',
  group: 'partitions',
  severity: 'warning',
  title: 'damaged replica',
  explanation:
    'No stored copy of the replica matches its checksums: the disk is faulty, or power failed. A vearchctl server copies the replica from another one by itself if one responds. The repair removes the replica and adds it again, copied from the leader; it is refused for the last copy. If somebody deleted the files under a running server, it still has them open: move the replica to another server before it stops. Check the disk with `vearchctl partitions disk --verify`.',
  needs: ['nodes'],
  restsOnAnswers: true,
  *check(snapshot) {
    for (const observed of snapshot.partitions.values()) {
      for (const replica of damagedReplicas(observed)) {
        const isLast = soundReplicas(observed).length === 0
        // VC143 tells what to do with the server.
        if (!isLast && nodeState(replica.node, snapshot) === 'damaged') continue
        yield {
          severity: isLast ? 'critical' : 'warning',
          subject: ofPartition(observed.id),
          message: messageOf(observed, replica, isLast),
          evidence: [evidence(replica.source, {error: replica.info.error ?? ''})],
          next:
            (observed.change === null ? rescueCommand(observed) : null) ??
            replicaRemedy(observed, replica, snapshot) ??
            (isLast ? `vearchctl why partition ${observed.id}` : `vearchctl repair VC137 ${observed.id}`),
        }
      }
    }
  },
})

function messageOf(observed: ObservedPartition, replica: ObservedReplica, isLast: boolean): Message {
  const {node} = replica
  const others = intendedReplicas(observed).filter((other) => other !== node)
  if (hasOnlyOpenFiles(replica)) return isLast ? say('VC137.lastOpen', {node, others}) : say('VC137.open', {node})
  return isLast ? say('VC137.last', {node, others}) : say('VC137', {node})
}
