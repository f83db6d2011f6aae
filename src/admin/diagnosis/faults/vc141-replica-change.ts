import {texts} from '../../messages/message.js'
import {votingReplicas} from '../../snapshot/observed-partition.js'
import {doctorCheck, keyEvidence, ofPartition} from '../finding.js'

const say = texts({
  VC141: 'is moving from node {from} to node {to}[; it waits for {waits}]',
  'VC141.add': 'gets a replica on node {to}[; it waits for {waits}]',
  'VC141.remove': 'gives up its replica on node {from}[; it waits for {waits}]',
})

export const vc141 = doctorCheck({
  code: 'VC141',
  group: 'partitions',
  severity: 'note',
  title: 'replicas of a partition are changing',
  explanation:
    'A master is moving, adding or removing a replica, for example for `vearchctl partitions move`. Until it has finished, the records, the raft group and the servers list different replicas, which is no fault. The partition can be written and read. A change to a server that is down waits until that returns, or until it is cancelled.',
  *check({partitions, metadata}) {
    for (const observed of partitions.values()) {
      const {id, change} = observed
      if (change === null) continue
      const {add: to = null, remove: from = null, step, waits_for: waits = ''} = change
      const message =
        from === null
          ? say('VC141.add', {to, waits})
          : to === null
            ? say('VC141.remove', {from, waits})
            : say('VC141', {from, to, waits})
      const isTargetDown = to !== null && !metadata.servers.has(to) && !votingReplicas(observed).includes(to)
      const isStuck = isTargetDown && change.state === 'running'
      yield {
        severity: isStuck ? 'warning' : 'note',
        subject: ofPartition(id),
        message,
        evidence: [keyEvidence({metadata}, metadata.keys.replicaChange(id), {add: to, remove: from, step})],
        next: isStuck ? `vearchctl tasks cancel move:${id}` : `vearchctl partitions show ${id}`,
      }
    }
  },
})
