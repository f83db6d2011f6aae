import {texts} from '../../messages/message.js'
import {holdersOf, running, servingPartitions} from '../../snapshot/replica-facts.js'
import {doctorCheck, evidence, ofPartition, recordEvidence} from '../finding.js'

const say = texts({VC105: 'the space lists it, but {key} does not exist[; data is on {nodes|node|nodes} {nodes}]'})

export const vc105 = doctorCheck({
  code: 'VC105',
  group: 'partitions',
  severity: 'critical',
  title: 'partition record is missing',
  explanation:
    'Routers learn from this record which server leads the partition. Without it, they refuse writes and read from the replicas that the record of the space names; those of Vearch answer partition_not_exist to both. The data exists, so do not create the space again: put the record back.',
  isInHealth: false,
  *check(snapshot) {
    for (const observed of servingPartitions(snapshot)) {
      if (observed.record !== null || observed.broken !== null) continue
      const {id, listing, raft} = observed
      const nodes = [...new Set([...running(observed), ...holdersOf(observed)].map(({node}) => node))]
      yield {
        subject: ofPartition(id),
        message: say('VC105', {key: snapshot.metadata.keys.partition(id), nodes}),
        evidence: [
          recordEvidence(listing.space, {partitions: [id], replicas: listing.partition.replicas ?? []}),
          ...running(observed).map(({source, info}) => evidence(source, {has: id, doc_num: info.doc_num})),
        ],
        // The repair takes the record from the leader.
        next: raft?.leader == null ? `vearchctl why partition ${id}` : `vearchctl repair VC105 ${id}`,
      }
    }
  },
})
