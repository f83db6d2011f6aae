import type {PartitionInfo} from '../../../entity/report.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {areRecordsOld, spaceName} from '../../snapshot/cluster-snapshot.js'
import {leaderOf, type ObservedPartition} from '../../snapshot/observed-partition.js'
import {running} from '../../snapshot/replica-facts.js'
import {degradation, doctorCheck, evidence, ofPartition} from '../finding.js'

const say = texts({
  VC124: 'node {node}: index build failed for {indexes}',
  'VC124.dropped':
    'node {node} lacks the index {index}: a change is under way or is being reverted; if this stays, repeat the drop',
  'health.indexLost': 'partitions lack an index of their space: vearchctl doctor VC124',
  'VC124.unbuilt': 'node {node}: {docs} documents without an index; every search scans all of them',
})

const lost = degradation(say('health.indexLost'))

/** Vearch's training threshold. With fewer documents, an index is rightly not built yet. */
const documentsMin = 10_000

export const vc124 = doctorCheck({
  code: 'VC124',
  group: 'partitions',
  severity: 'warning',
  title: 'index missing or failed',
  explanation:
    'Without an index, a search compares every vector. The log of the server says why a build failed. Remove the cause, then send POST /index/rebuild with db_name and space_name to a router.',
  needs: ['nodes'],
  isInHealth: true,
  restsOnAnswers: true,
  *check(snapshot) {
    for (const observed of snapshot.partitions.values()) {
      for (const {node, info, source, isOfVearch} of running(observed)) {
        const about = {subject: ofPartition(observed.id), next: `vearchctl partitions show ${observed.id}`}
        const broken = Object.entries(info.index_build_state ?? {}).filter(([, state]) => state === 'FAILED')
        if (broken.length > 0) {
          const indexes = broken.map(([name]) => name)
          const says = [evidence(source, {FAILED: indexes})]
          yield {...about, message: say('VC124', {node, indexes}), evidence: says, next: `vearchctl node logs ${node}`}
          continue
        }
        const isComparable = node === leaderOf(observed) && !isOfVearch && !areRecordsOld(snapshot)
        const index = isComparable ? droppedIndex(observed, info) : undefined
        if (index !== undefined && observed.listing !== null) {
          const space = spaceName(snapshot, observed.listing.space.value)
          yield {
            subject: about.subject,
            message: say('VC124.dropped', {node, index}),
            evidence: [evidence(source, {missing: index})],
            next: shellCommand`vearchctl space index drop ${space} ${index}`,
            health: lost,
          }
          continue
        }
        if (info.index_status !== 0 || info.doc_num < documentsMin) continue
        const message = say('VC124.unbuilt', {node, docs: info.doc_num})
        const says = evidence(source, {doc_num: info.doc_num, index_num: info.index_num, index_status: 0})
        yield {...about, severity: 'note', message, evidence: [says]}
      }
    }
  },
})

/** The name of an index that the space lists and the replica lacks. That of an added field comes with the next call of a router. */
function droppedIndex({listing}: ObservedPartition, {index_build_state: states, catching_up}: PartitionInfo) {
  if (states === undefined || catching_up) return undefined
  const {indexes = [], field_changes: changes} = listing?.space.value ?? {}
  return indexes.find(({name, field_name = ''}) => name && !(name in states) && !changes?.added[field_name])?.name
}
