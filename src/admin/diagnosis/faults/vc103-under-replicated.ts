import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {texts} from '../../messages/message.js'
import {intendedReplicas} from '../../snapshot/observed-partition.js'
import {servingPartitions} from '../../snapshot/replica-facts.js'
import {type Absence, absenceOf, contactWith} from '../../snapshot/states/node-state.js'
import {doctorCheck, ofPartition, recordEvidence} from '../finding.js'
import {Candidates} from '../placement/candidates.js'
import {leadAloneCommand, membersRepair} from '../remedies/replica-commands.js'
import {returnCommand, startCommand} from '../remedies/server-commands.js'

const say = texts({
  VC103:
    '{live} of {wanted} {wanted|replica|replicas} up[; {dead|node|nodes} {dead} {dead|is|are} down][; {leaseless|node|nodes} {leaseless} {leaseless|runs|run} without a lease][; {silent|node|nodes} {silent} {silent|does|do} not respond: down, cut off or frozen][; no answer from {unanswered|node|nodes} {unanswered}]',
})

export const vc103 = doctorCheck({
  code: 'VC103',
  group: 'partitions',
  severity: 'warning',
  title: 'fewer replicas up than required',
  explanation:
    'Fewer replicas are up than the space requires. Losing another one may make the partition unavailable or lose data. Start the servers again, or rebuild their replicas on other servers with `vearchctl node replace`.',
  *check(snapshot) {
    const candidates = new Candidates(snapshot)
    for (const observed of servingPartitions(snapshot)) {
      const {space} = observed.listing
      const replicas = intendedReplicas(observed)
      const dead = replicas.filter((node) => contactWith(node, snapshot) === 'down')
      const withAbsence = (absence: Absence) => dead.filter((node) => absenceOf(node, snapshot) === absence)
      const [silent, leaseless] = [withAbsence('unresponsive'), withAbsence('withoutLease')]
      const down = dead.filter((node) => ![...silent, ...leaseless].includes(node))
      const live = replicas.length - dead.length
      const wanted = space.value.replica_num
      const lost = dead.find((node) => startCommand(node, snapshot) !== null) ?? dead[0]
      // Without any replica there is no leader, which is VC101.
      if (live === 0 && lost !== undefined) continue
      if (live >= wanted || (lost === undefined && observed.change?.add !== undefined)) continue
      // These alone are no finding, because a busy machine explains them. They are not known to be up either.
      const unanswered = replicas.filter((node) => ['late', 'unreachable'].includes(contactWith(node, snapshot)))
      yield {
        subject: ofPartition(observed.id),
        message: say('VC103', {live: live - unanswered.length, wanted, dead: down, leaseless, silent, unanswered}),
        evidence: [recordEvidence(space, {replica_num: wanted, replicas})],
        next:
          lost === undefined
            ? (membersRepair(observed) ?? addition(observed.id, candidates.forReplica(observed)))
            : (leadAloneCommand(observed, snapshot) ?? returnCommand(lost, snapshot)),
        causes: (explain) => explain(replicas),
      }
    }
  },
})

function addition(partition: PartitionId, [target]: readonly NodeId[]): string {
  return target === undefined ? 'vearchctl node list' : `vearchctl partitions add-replica ${partition} --to ${target}`
}
