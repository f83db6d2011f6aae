import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {firstExamples, texts} from '../../messages/message.js'
import {olderMetadata} from '../../snapshot/older-metadata.js'
import {isOnServer, lostSpaces, unrecordedPartitions} from '../../snapshot/replica-facts.js'
import {doctorCheck} from '../doctor/check.js'
import {evidence, ofNode} from '../doctor/finding.js'
import {restoreFirst} from './vc146-lost-metadata.js'

const say = texts({
  VC109:
    '{count} {count|partition has|partitions have} no metadata record; clean_task would delete the data: {partitions}[ and {more} more][; `{action}` deleted the records at {at}]',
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
      for (const {node} of [...replicas.values()].filter(isOnServer)) {
        const ids = unknown.get(node)
        if (ids === undefined) unknown.set(node, [id])
        else ids.push(id)
      }
    }
    return [...unknown].map(([node, ids]) => {
      const {examples: partitions, more} = firstExamples(ids, idsShownMax)
      const [deletion = null] = ids.flatMap((id) => deletions?.get(metadata.keys.partition(id)) ?? [])
      const {action = null, at = null} = deletion ?? {}
      return {
        subject: ofNode(node),
        message: say('VC109', {count: ids.length, partitions, more, action, at}),
        evidence: [
          evidence(
            {from: 'metadata', key: metadata.keys.server(node), revision: metadata.servers.get(node)?.modRevision ?? 0},
            {p_ids: partitions, without: metadata.keys.partitionPrefix},
          ),
        ],
        next:
          deletion !== null
            ? `vearchctl meta undo ${deletion.txn}`
            : (first ?? (ids.every(isListed) ? 'vearchctl repair VC105' : `vearchctl partitions disk --node ${node}`)),
      }
    })
  },
})
