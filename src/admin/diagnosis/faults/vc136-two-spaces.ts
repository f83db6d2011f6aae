import {texts} from '../../messages/message.js'
import {spaceName} from '../../snapshot/cluster-snapshot.js'
import {doctorCheck, ofPartition, recordEvidence} from '../finding.js'

const say = texts({VC136: 'listed by several spaces: {spaces}[; it belongs to {owner}]'})

export const vc136 = doctorCheck({
  code: 'VC136',
  group: 'metadata',
  severity: 'critical',
  title: 'partition belongs to two spaces',
  explanation:
    'A partition belongs to one space. If two records list it, one was copied by hand, or the id was assigned twice: see VC114. The record of the partition names its space. Export what the other space has in partitions of its own, then delete that space with --purge; this partition stays.',
  *check(snapshot) {
    for (const {id, listing, moreListings, record} of snapshot.partitions.values()) {
      if (listing === null || moreListings.length === 0) continue
      const spaces = [listing, ...moreListings].map(({space}) => space)
      const names = spaces.map(({value}) => spaceName(snapshot, value))
      const owner = names[spaces.findIndex(({value}) => value.id === record?.value.space_id)] ?? null
      yield {
        subject: ofPartition(id),
        message: say('VC136', {spaces: names, owner}),
        evidence: spaces.map((space) => recordEvidence(space, {partitions: [id]})),
        next: `vearchctl partitions show ${id}`,
      }
    }
  },
})
