import type {NodeId} from '../../../entity/ids.js'
import {texts} from '../../messages/message.js'
import {membersRepair} from '../../partitions/members-repair.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {intendedReplicas, isChanging} from '../../snapshot/observed-partition.js'
import {holdersOf} from '../../snapshot/replica-facts.js'
import type {Check} from '../check.js'
import {type Evidence, evidence, ofPartition, recordEvidence} from '../finding.js'

const say = texts({
  'VC110.title': 'next start of a server would remove data',
  'VC110.explain':
    'When an original Vearch server starts, it deletes the directory of every partition whose record does not list that server. If the record is wrong, the data is lost. A vearchctl server moves the directory to quarantine, where it is kept for `ps.quarantine_days`. Correct the record, or move the directory away, before the server restarts.',
  VC110:
    'node {node} has its data, but the record lists {owners}; the next start of node {node} deletes that data[ (other copies: {safe})]',
  'VC110.lastCopy':
    'node {node} has the only known copy, but the record lists {owners}; the next start of node {node} deletes it',
  'VC110.quarantine':
    'node {node} has its data, but the record lists {owners}; the next start of node {node} moves that data to quarantine[ (other copies: {safe})]',
  'VC110.lastQuarantine':
    'node {node} has the only known copy, but the record lists {owners}; the next start of node {node} moves it to quarantine',
})

export const vc110: Check = {
  code: 'VC110',
  group: 'nodes',
  severity: 'critical',
  title: say('VC110.title'),
  explanation: say('VC110.explain'),
  needs: ['metadata', 'nodes', 'disks'],
  check(snapshot) {
    return [...snapshot.partitions.values()].flatMap((observed) => {
      const {id, record} = observed
      if (record === null) return []
      const owners = record.value.replicas ?? []
      const holders = holdersOf(observed)
      const isCopy = (node: number) => holders.some((holder) => holder.node === node)
      const isMember = (node: NodeId) => observed.raft?.members.includes(node) === true
      const safe = intendedReplicas(observed).filter((node) => owners.includes(node) && isCopy(node))
      return holders
        .filter(({node}) => !owners.includes(node) && !isChanging(observed, node))
        .map(({node, onDisk, info, source}) => {
          const found: Evidence[] = [
            ...(onDisk === null ? [] : [evidence({from: 'disk', path: onDisk.path}, {bytes: onDisk.dataBytes})]),
            ...(info === null || source === null ? [] : [evidence(source, {has: id, doc_num: info.doc_num})]),
          ]
          const isLast = safe.length === 0
          const isKept = keepsUnlisted(snapshot, node)
          return {
            severity: isKept && !isLast ? ('warning' as const) : ('critical' as const),
            subject: ofPartition(id),
            message: isLast
              ? say(isKept ? 'VC110.lastQuarantine' : 'VC110.lastCopy', {node, owners})
              : say(isKept ? 'VC110.quarantine' : 'VC110', {node, owners, safe}),
            evidence: [recordEvidence(record, {replicas: owners}), ...found],
            next: (isMember(node) ? membersRepair(observed) : null) ?? `vearchctl partitions disk --node ${node}`,
          }
        })
    })
  },
}

/** A server that answers for itself is one of this program, which quarantines what an original Vearch server deletes. */
function keepsUnlisted({nodes}: ClusterSnapshot, node: NodeId): boolean {
  const answer = nodes.get(node)
  return answer?.answered === true && answer.value.identity !== null
}
