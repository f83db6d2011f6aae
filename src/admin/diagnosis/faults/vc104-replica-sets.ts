import type {NodeId} from '../../../entity/ids.js'
import {sameNodes} from '../../../entity/partition.js'
import {texts} from '../../messages/message.js'
import {intendedReplicas, isChanging, listedReplicas} from '../../snapshot/observed-partition.js'
import {hasReport, running, servingPartitions} from '../../snapshot/replica-facts.js'
import {doctorCheck, evidence, ofPartition, raftEvidence, recordEvidence} from '../finding.js'
import {awaitsRestart, membersRepair} from '../remedies/replica-commands.js'

const say = texts({
  VC104:
    'replicas differ: space record {space}, partition record {record}, raft {raft}, servers with data {running}[; missing on {missing}][; not expected on {extra}]',
})

export const vc104 = doctorCheck({
  code: 'VC104',
  group: 'partitions',
  severity: 'warning',
  title: 'metadata, raft and servers list different replicas',
  explanation:
    'The replicas of a partition are recorded in four places: the record of the space (placement), the record of the partition (routing), the raft group (the members that vote) and the servers (the data). They differ after a membership change that stopped half-way. The raft group is right; the other three are corrected to match it.',
  needs: ['metadata', 'nodes'],
  *check(snapshot) {
    for (const observed of servingPartitions(snapshot)) {
      const {record, listing, raft} = observed
      const settled = (nodes: readonly NodeId[]) => nodes.filter((node) => !isChanging(observed, node))
      const intended = settled(intendedReplicas(observed))
      const recorded = settled(record?.value.replicas ?? intended)
      const members = raft === null || raft.members.length === 0 ? intended : settled(raft.members)
      const holders = settled(running(observed).map(({node}) => node))
      // A replica that only awaits a restart is VC139.
      const isClosed = (node: NodeId) => listedReplicas(observed).some((one) => one.node === node && awaitsRestart(one))
      const missing = intended.filter((node) => hasReport(snapshot, node) && !holders.includes(node) && !isClosed(node))
      const extra = holders.filter((node) => !intended.includes(node))
      const agrees = sameNodes(intended, recorded) && sameNodes(intended, members)
      if (agrees && missing.length === 0 && extra.length === 0) continue
      yield {
        severity: missing.length > 0 ? 'critical' : 'warning',
        subject: ofPartition(observed.id),
        message: say('VC104', {space: intended, record: recorded, raft: members, running: holders, missing, extra}),
        evidence: [
          recordEvidence(listing.space, {replicas: intended}),
          ...(record === null ? [] : [recordEvidence(record, {replicas: recorded})]),
          ...raftEvidence(raft),
          ...running(observed).map(({source, node}) => evidence(source, {has: node})),
        ],
        next: membersRepair(observed) ?? `vearchctl partitions show ${observed.id}`,
      }
    }
  },
})
