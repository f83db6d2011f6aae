import type {NodeId} from '../../../entity/ids.js'
import {sameNodes} from '../../../entity/partition.js'
import {texts} from '../../messages/message.js'
import {membersRepair} from '../../partitions/members-repair.js'
import {awaitsRestart} from '../../partitions/replica-remedy.js'
import {intendedReplicas, isChanging} from '../../snapshot/observed-partition.js'
import {sourceOfRecord} from '../../snapshot/record.js'
import {hasReport, isServing, running} from '../../snapshot/replica-facts.js'
import type {Check} from '../check.js'
import {type Evidence, evidence, ofPartition, raftEvidence, recordEvidence} from '../finding.js'

const say = texts({
  'VC104.title': 'metadata, raft and servers list different replicas',
  'VC104.explain':
    'The replicas of a partition are recorded in four places: the record of the space (placement), the record of the partition (routing), the raft group (the members that vote) and the servers (the data). They differ after a membership change that stopped half-way. The raft group is right; the other three are corrected to match it.',
  VC104:
    'replicas differ: space record {space}, partition record {record}, raft {raft}, servers with data {running}[; missing on {missing}][; not expected on {extra}]',
})

export const vc104: Check = {
  code: 'VC104',
  group: 'partitions',
  severity: 'warning',
  title: say('VC104.title'),
  explanation: say('VC104.explain'),
  needs: ['metadata', 'nodes'],
  check(snapshot) {
    return [...snapshot.partitions.values()].filter(isServing).flatMap((observed) => {
      const {record, listing} = observed
      const settled = (nodes: readonly NodeId[]) => nodes.filter((node) => !isChanging(observed, node))
      const intended = settled(intendedReplicas(observed))
      const recorded = settled(record?.value.replicas ?? intended)
      const {raft} = observed
      const members = raft === null || raft.members.length === 0 ? intended : settled(raft.members)
      const holders = settled(running(observed).map(({node}) => node))
      // A replica that only awaits a restart is VC139.
      const isClosed = (node: NodeId) => {
        const replica = observed.replicas.get(node)
        return replica !== undefined && awaitsRestart(replica)
      }
      const missing = intended.filter((node) => hasReport(snapshot, node) && !holders.includes(node) && !isClosed(node))
      const extra = holders.filter((node) => !intended.includes(node))
      const agrees = sameNodes(intended, recorded) && sameNodes(intended, members)
      if (agrees && missing.length === 0 && extra.length === 0) return []
      const reports: Evidence[] = [...observed.replicas.values()].flatMap(({source, node}) =>
        source === null ? [] : [evidence(source, {has: node})],
      )
      return [
        {
          severity: missing.length > 0 ? ('critical' as const) : ('warning' as const),
          subject: ofPartition(observed.id),
          message: say('VC104', {
            space: intended,
            record: recorded,
            raft: members,
            running: holders,
            missing,
            extra,
          }),
          evidence: [
            evidence(sourceOfRecord(listing.space), {replicas: intended}),
            ...(record === null ? [] : [recordEvidence(record, {replicas: recorded})]),
            ...raftEvidence(raft),
            ...reports,
          ],
          next: membersRepair(observed) ?? `vearchctl partitions show ${observed.id}`,
        },
      ]
    })
  },
}
