import {texts} from '../../messages/message.js'
import {sourceOfRecord} from '../../snapshot/record.js'
import {isServing, running} from '../../snapshot/replica-facts.js'
import type {Check} from '../check.js'
import {evidence, ofPartition} from '../finding.js'

const say = texts({
  'VC105.title': 'partition record is missing',
  'VC105.explain':
    'Routers learn from this record which server leads the partition. Without it, they refuse writes and read from the replicas that the record of the space names; those of Vearch answer partition_not_exist to both. The data exists, so do not create the space again: put the record back.',
  VC105: 'the space lists it, but {key} does not exist[; data is on {nodes|node|nodes} {nodes}]',
})

export const vc105: Check = {
  code: 'VC105',
  group: 'partitions',
  severity: 'critical',
  title: say('VC105.title'),
  explanation: say('VC105.explain'),
  needs: ['metadata'],
  check({partitions, metadata}) {
    return [...partitions.values()].filter(isServing).flatMap((observed) => {
      if (observed.record !== null || observed.broken !== null) return []
      const {id, listing} = observed
      const holders = [...observed.replicas.values()].filter(
        ({onDisk, inServerRecord}) => onDisk !== null || inServerRecord,
      )
      const nodes = [...new Set([...running(observed), ...holders].map(({node}) => node))]
      return [
        {
          subject: ofPartition(id),
          message: say('VC105', {key: metadata.keys.partition(id), nodes}),
          evidence: [
            evidence(sourceOfRecord(listing.space), {partitions: [id], replicas: listing.partition.replicas ?? []}),
            ...running(observed).flatMap(({source, info}) =>
              source === null || info === null ? [] : [evidence(source, {has: id, doc_num: info.doc_num})],
            ),
          ],
          next: `vearchctl repair VC105 ${id}`,
        },
      ]
    })
  },
}
