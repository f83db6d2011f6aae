import {texts} from '../../messages/message.js'
import {nodeReport} from '../../snapshot/cluster-snapshot.js'
import {intendedReplicas, isChanging} from '../../snapshot/observed-partition.js'
import {presentHolders} from '../../snapshot/replica-facts.js'
import {doctorCheck, evidence, ofPartition, recordEvidence} from '../finding.js'
import {membersRepair} from '../remedies/replica-commands.js'

const say = texts({
  VC110:
    'node {node} has its data, but the record lists {owners}; the next start of node {node} deletes that data[ (other copies: {safe})]',
  'VC110.lastCopy':
    'node {node} has the only known copy, but the record lists {owners}; the next start of node {node} deletes it',
  'VC110.quarantine':
    'node {node} has its data, but the record lists {owners}; the next start of node {node} moves that data to quarantine[ (other copies: {safe})]',
  'VC110.lastQuarantine':
    'node {node} has the only known copy, but the record lists {owners}; the next start of node {node} moves it to quarantine',
})

export const vc110 = doctorCheck({
  code: 'VC110',
  group: 'nodes',
  severity: 'critical',
  title: 'next start of a server would remove data',
  explanation:
    'When an original Vearch server starts, it deletes the directory of every partition whose record does not list that server. If the record is wrong, the data is lost. A vearchctl server moves the directory to quarantine, where it is kept for `ps.quarantine_days`. Correct the record, or move the directory away, before the server restarts.',
  needs: ['metadata', 'nodes', 'disks'],
  *check(snapshot) {
    for (const observed of snapshot.partitions.values()) {
      const {id, record, raft} = observed
      if (record === null) continue
      const owners = record.value.replicas ?? []
      const holders = presentHolders(observed, snapshot)
      const isCopy = (node: number) => holders.some((holder) => holder.node === node)
      const safe = intendedReplicas(observed).filter((node) => owners.includes(node) && isCopy(node))
      const isLast = safe.length === 0
      for (const {node, onDisk, info, source} of holders) {
        if (owners.includes(node) || isChanging(observed, node)) continue
        // Only a vearchctl server reports an identity. It quarantines the data that a Vearch server would delete.
        const isKept = nodeReport(snapshot, node)?.identity != null
        yield {
          severity: isKept && !isLast ? 'warning' : 'critical',
          subject: ofPartition(id),
          message: isLast
            ? say(isKept ? 'VC110.lastQuarantine' : 'VC110.lastCopy', {node, owners})
            : say(isKept ? 'VC110.quarantine' : 'VC110', {node, owners, safe}),
          evidence: [
            recordEvidence(record, {replicas: owners}),
            ...(onDisk === null ? [] : [evidence({from: 'disk', path: onDisk.path}, {bytes: onDisk.dataBytes})]),
            ...(info === null || source === null ? [] : [evidence(source, {has: id, doc_num: info.doc_num})]),
          ],
          next:
            (raft?.members.includes(node) ? membersRepair(observed) : null) ??
            `vearchctl partitions disk --node ${node}`,
        }
      }
    }
  },
})
