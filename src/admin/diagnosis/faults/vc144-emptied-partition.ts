import {texts} from '../../messages/message.js'
import {isVearch} from '../../session/product/product.js'
import {emptiedPartitions, running} from '../../snapshot/replica-facts.js'
import {countAndExamples, degradation, doctorCheck, evidence, ofPartition} from '../finding.js'

const say = texts({
  VC144: 'it has no documents, and its neighbours have {average} on average: its own were lost or deleted',
  'VC144.vearch':
    'it has no documents, and its neighbours have {average} on average: its own were lost or deleted, or it was added later, and Vearch moves no documents to a new partition',
  'health.emptied': '{count} {count|partition has|partitions have} lost all documents: {examples}[ and {more} more]',
})

export const vc144 = doctorCheck({
  code: 'VC144',
  group: 'partitions',
  severity: 'warning',
  title: 'partition without documents',
  explanation:
    'Documents are spread evenly over the partitions of a space, so one that has none while the others have many has lost them, for example when its only copy was lost and it began anew. `vearchctl why partition` names copies that servers still have. Without one, restore a backup of the space or load the documents again. If they were deleted on purpose, mute the finding. A partition is compared with the others of its space, or of its range. So the check does not see that the only partition there has lost its documents, which looks like a new space; `vearchctl why partition` does, as long as a server has a copy in quarantine.',
  needs: ['nodes'],
  isInHealth: true,
  restsOnAnswers: true,
  *check(snapshot) {
    const emptied = emptiedPartitions(snapshot)
    if (emptied.size === 0) return
    const health = degradation(say('health.emptied', countAndExamples([...emptied.keys()])))
    for (const observed of snapshot.partitions.values()) {
      const {id} = observed
      const average = emptied.get(id)
      if (average === undefined) continue
      const reports = running(observed).map(({info, source}) => evidence(source, {doc_num: info.doc_num}))
      const next = `vearchctl why partition ${id}`
      const message = say(isVearch(snapshot.metadata) ? 'VC144.vearch' : 'VC144', {average})
      yield {subject: ofPartition(id), message, evidence: reports, next, health}
    }
  },
})
