import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {spaceName} from '../../snapshot/cluster-snapshot.js'
import {doctorCheck, ofSpace, recordEvidence} from '../finding.js'

const say = texts({VC132: 'it has {has} {has|partition|partitions} instead of {wanted}'})

export const vc132 = doctorCheck({
  code: 'VC132',
  group: 'metadata',
  severity: 'critical',
  title: 'wrong number of partitions',
  explanation:
    'A space has partition_num partitions, or that many for each of its ranges if it has a partition rule. Another number means that a create, expand or drop stopped half-way.',
  *check(snapshot) {
    for (const space of snapshot.metadata.spaces.values()) {
      const {partitions, partition_num, partition_rule} = space.value
      const ranges = partition_rule?.ranges.length ?? 1
      if (partitions.length === partition_num * ranges) continue
      yield {
        subject: ofSpace(spaceName(snapshot, space.value)),
        message: say('VC132', {has: partitions.length, wanted: partition_num * ranges}),
        evidence: [recordEvidence(space, {partitions: partitions.length, partition_num, ranges})],
        next: shellCommand`vearchctl meta history ${space.key}`,
      }
    }
  },
})
