import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {spaceName} from '../../snapshot/cluster-snapshot.js'
import {doctorCheck, ofSpace, recordEvidence} from '../finding.js'

const say = texts({
  VC118:
    'partition {partition} starts at slot {slot}, but the previous one starts at {before}; documents go to the wrong partition',
  'VC118.gap': 'the first partition, {partition}, starts at slot {slot} instead of 0',
})

export const vc118 = doctorCheck({
  code: 'VC118',
  group: 'metadata',
  severity: 'critical',
  title: 'slots of a space have gaps or overlaps',
  explanation:
    'A document belongs to the last partition whose first slot is not above the slot of the document. If the order is wrong, some documents cannot be found. Restore the record of the space from a backup.',
  *check(snapshot) {
    for (const space of snapshot.metadata.spaces.values()) {
      const {partitions, partition_rule} = space.value
      // With a range rule, documents are routed by range and order, and the slots are not used.
      if (partition_rule !== undefined || partitions.length === 0) continue
      const slots = partitions.map(({partition_slot}) => partition_slot)
      const wrong = slots.findIndex((slot, at) => (at === 0 ? slot !== 0 : slot <= (slots[at - 1] ?? 0)))
      const partition = partitions[wrong]
      if (partition === undefined) continue
      const {id, partition_slot: slot} = partition
      const before = wrong === 0 ? null : (slots[wrong - 1] ?? null)
      yield {
        subject: ofSpace(spaceName(snapshot, space.value)),
        message: wrong === 0 ? say('VC118.gap', {partition: id, slot}) : say('VC118', {partition: id, slot, before}),
        evidence: [recordEvidence(space, {partition: id, partition_slot: slot, before})],
        next: shellCommand`vearchctl meta history ${space.key}`,
      }
    }
  },
})
