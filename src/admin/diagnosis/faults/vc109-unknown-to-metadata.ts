import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {addTo} from '../../../entity/maps.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {firstExamples, texts} from '../../messages/message.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {isForgotten, olderMetadata} from '../../snapshot/older-metadata.js'
import {isOnServer, lostSpaces, unrecordedPartitions} from '../../snapshot/replica-facts.js'
import {doctorCheck, evidence, type Found, ofNode, recordEvidence} from '../finding.js'
import {restoreFirst} from './vc146-lost-metadata.js'

const say = texts({
  VC109:
    '{count} {count|partition has|partitions have} no metadata record; clean_task would delete the data: {partitions}[ and {more} more][; `{action}` deleted the records at {at}]',
  'VC109.closed':
    'it keeps the data of {count} {count|partition|partitions} that no record names, closed: {examples}[ and {more} more]; if the metadata went back in time, restore a newer backup of it',
})

/** The number of ids that the message names for each node; it also states their total. */
const idsShownMax = 20

export const vc109 = doctorCheck({
  code: 'VC109',
  group: 'metadata',
  severity: 'critical',
  title: 'server has partitions that are not in the metadata',
  explanation:
    'Vearch’s clean_task deletes the data of partitions without a record, immediately and on every server. If you need the data, restore the record (see VC105) before anyone runs clean_task. If they were lost when an older backup was restored, `vearchctl meta undo` undoes that on the machine where it was done.',
  needs: ['metadata', 'nodes'],
  isInHealth: false,
  check(snapshot) {
    const {partitions, metadata, deletions} = snapshot
    const [damaged] = lostSpaces(snapshot).filter(({isDamaged}) => isDamaged)
    const first =
      restoreFirst(snapshot) ?? (damaged === undefined ? null : shellCommand`vearchctl meta recover ${damaged.key}`)
    const isListed = (id: PartitionId) => partitions.get(id)?.listing != null
    const unknown = new Map<NodeId, PartitionId[]>()
    const newer = new Set(olderMetadata(snapshot)?.partitions)
    for (const {id, replicas} of unrecordedPartitions(snapshot)) {
      // That is VC153.
      if (newer.has(id)) continue
      for (const {node} of [...replicas.values()].filter((replica) => isOnServer(replica, snapshot))) {
        addTo(unknown, node, id)
      }
    }
    const open = [...unknown].map(([node, ids]) => {
      const {examples: partitions, more} = firstExamples(ids, idsShownMax)
      const [deletion = null] = ids.flatMap((id) => deletions?.get(metadata.keys.partition(id)) ?? [])
      const {action = null, at = null} = deletion ?? {}
      const record = {key: metadata.keys.server(node), modRevision: metadata.servers.get(node)?.modRevision ?? 0}
      return {
        subject: ofNode(node),
        message: say('VC109', {count: ids.length, partitions, more, action, at}),
        evidence: [recordEvidence(record, {p_ids: partitions, without: metadata.keys.partitionPrefix})],
        next:
          deletion !== null
            ? `vearchctl meta undo ${deletion.txn}`
            : (first ?? (ids.every(isListed) ? 'vearchctl repair VC105' : `vearchctl partitions disk --node ${node}`)),
      }
    })
    return [...open, ...(first === null ? closedReplicas(snapshot, newer) : [])]
  },
})

/** A server that starts does not open what has no record. `explained` are the partitions of VC153. */
function* closedReplicas({nodes, partitions}: ClusterSnapshot, explained: ReadonlySet<PartitionId>): Iterable<Found> {
  for (const [node, answer] of nodes) {
    const closed = answer.answered ? (answer.value.unopened ?? []).filter(({needs_restart}) => needs_restart) : []
    const ids = closed
      .map(({partition_id: id}) => id)
      .filter((id) => !explained.has(id) && isForgotten(partitions.get(id)))
    if (ids.length === 0) continue
    const shown = firstExamples(ids, idsShownMax)
    yield {
      severity: 'note',
      subject: ofNode(node),
      message: say('VC109.closed', {count: ids.length, ...shown}),
      evidence: [evidence(answer.source, {unopened: shown.examples})],
      next: `vearchctl partitions disk --node ${node}`,
    }
  }
}
