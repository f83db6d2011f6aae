import {texts} from '../../messages/message.js'
import {emptiedPartitions, running} from '../../snapshot/replica-facts.js'
import type {Check} from '../check.js'
import {evidence, type Found, ofPartition} from '../finding.js'

const say = texts({
  'VC144.title': 'partition without documents',
  'VC144.explain':
    'Documents are spread evenly over the partitions of a space, so one that has none while the others have many has lost them, for example when its only copy was lost and it began anew. `vearchctl why partition` names copies that servers still have. Without one, restore a backup of the space or load the documents again. If they were deleted on purpose, mute the finding. A partition is compared with the others of its space, or of its range. So the check does not see that the only partition there has lost its documents, which looks like a new space; `vearchctl why partition` does, as long as a server has a copy in quarantine.',
  VC144: 'it has no documents, and its neighbours have {average} on average: its own were lost or deleted',
})

export const vc144: Check = {
  code: 'VC144',
  group: 'partitions',
  severity: 'warning',
  title: say('VC144.title'),
  explanation: say('VC144.explain'),
  needs: ['nodes'],
  restsOnAnswers: true,
  check(snapshot) {
    const emptied = emptiedPartitions(snapshot)
    return [...snapshot.partitions.values()].flatMap((observed): Found[] => {
      const {id} = observed
      const average = emptied.get(id)
      if (average === undefined) return []
      const reports = running(observed).flatMap(({info, source}) =>
        info === null || source === null ? [] : [evidence(source, {doc_num: info.doc_num})],
      )
      const next = `vearchctl why partition ${id}`
      return [{subject: ofPartition(id), message: say('VC144', {average}), evidence: reports, next}]
    })
  },
}
