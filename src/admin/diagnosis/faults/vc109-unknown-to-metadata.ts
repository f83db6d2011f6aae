import {isDeletion} from '../../../entity/deletion.js'
import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {addTo} from '../../../entity/maps.js'
import {everyPartition} from '../../../entity/partition-change.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {firstExamples, texts} from '../../messages/message.js'
import {type ClusterSnapshot, spaceName} from '../../snapshot/cluster-snapshot.js'
import {isForgotten, olderMetadata} from '../../snapshot/older-metadata.js'
import {isOnServer, lostSpaces, metadataLoss, unrecordedPartitions} from '../../snapshot/replica-facts.js'
import {type StoredSpace, storedSpaces} from '../../snapshot/stored-spaces.js'
import {doctorCheck, evidence, type Found, keyEvidence, ofNode, ofSpace, recordEvidence} from '../finding.js'
import {restoreFirst} from './vc146-lost-metadata.js'

const say = texts({
  VC109:
    '{count} {count|partition has|partitions have} no metadata record; clean_task would delete the data: {partitions}[ and {more} more][; `{action}` deleted the records at {at}]',
  'VC109.closed':
    'it keeps the data of {count} {count|partition|partitions} that no record names, closed: {examples}[ and {more} more]; if the metadata went back in time, restore a newer backup of it',
  'VC109.space':
    'servers have its data, but the metadata has no record of it[, nor of its db {db}][; replicas of {lacking|partition|partitions} {lacking} not found]',
})

/** The number of ids that the message names for each node; it also states their total. */
const idsShownMax = 20

export const vc109 = doctorCheck({
  code: 'VC109',
  group: 'metadata',
  severity: 'critical',
  title: 'server has partitions that are not in the metadata',
  explanation:
    'Vearch’s clean_task deletes the data of partitions without a record, immediately and on every server. If you need the data, restore the record (see VC105) before anyone runs clean_task. A whole space can be recovered from its servers, with `vearchctl meta recover --as`. If they were lost when an older backup was restored, `vearchctl meta undo` undoes that on the machine where it was done.',
  needs: ['metadata', 'nodes'],
  isInHealth: false,
  check(snapshot) {
    const {partitions, metadata, deletions} = snapshot
    const [damaged] = lostSpaces(snapshot).filter(({isDamaged}) => isDamaged)
    const first =
      restoreFirst(snapshot) ?? (damaged === undefined ? null : shellCommand`vearchctl meta recover ${damaged.key}`)
    const isListed = (id: PartitionId) => partitions.get(id)?.listing != null
    const unknown = new Map<NodeId, PartitionId[]>()
    const spaces = forgottenSpaces(snapshot)
    const explained = new Set([...(olderMetadata(snapshot)?.partitions ?? []), ...spaces.flatMap(partitionIdsOf)])
    // An undeleted partition gets its record from its first leader.
    const returning = new Set(metadata.others.flatMap(({value}) => (isDeletion(value) ? (value.returning ?? []) : [])))
    for (const {id, replicas} of unrecordedPartitions(snapshot)) {
      // That is VC153, or the finding about its space.
      if (explained.has(id) || (returning.has(id) && isListed(id))) continue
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
            : (first ??
              (ids.every(isListed) ? recordRemedy(ids, snapshot) : `vearchctl partitions disk --node ${node}`)),
      }
    })
    return [
      ...spaces.map((space) => spaceFinding(snapshot, space)),
      ...open,
      ...(first === null ? closedReplicas(snapshot, explained) : []),
    ]
  },
})

const partitionIdsOf = ({space, former}: StoredSpace) => [
  ...everyPartition(space).map(({id}) => id),
  ...former.map(({partition}) => partition),
]

/** The spaces that only servers know. If this machine has their records, VC146, VC153 or an undo is the better way back. */
function forgottenSpaces(snapshot: ClusterSnapshot): StoredSpace[] {
  const {partitions, former, deletions, metadata} = snapshot
  const hasRestore = (metadataLoss(snapshot) ?? olderMetadata(snapshot)) !== null
  const isLost = (id: PartitionId) =>
    (!partitions.has(id) || isForgotten(partitions.get(id))) &&
    !(hasRestore && former?.partitions.includes(id)) &&
    !deletions?.has(metadata.keys.partition(id))
  return storedSpaces(snapshot).filter((one) => !metadata.spaces.has(one.space.id) && partitionIdsOf(one).every(isLost))
}

function spaceFinding(snapshot: ClusterSnapshot, {space, lacking}: StoredSpace): Found {
  const {keys, dbs} = snapshot.metadata
  const [key, db] = [keys.space(space.db_id, space.id), dbs.get(space.db_id)?.value.name]
  const recover = shellCommand`vearchctl meta recover ${key} --as ${`${db ?? 'DB'}/${space.name}`}`
  return {
    // If replicas are missing, this may be the remains of a space that was deleted while a server was down.
    severity: lacking.length === 0 ? 'critical' : 'warning',
    subject: ofSpace(spaceName(snapshot, space)),
    message: say('VC109.space', {db: db === undefined ? space.db_id : null, lacking}),
    evidence: [keyEvidence(snapshot, key, {partitions: space.partitions.map(({id}) => id)})],
    next: db === undefined ? `${recover}  # replace DB with the name of its db` : recover,
  }
}

/** The repair takes each record from the partition's leader. */
function recordRemedy(ids: readonly PartitionId[], {partitions}: ClusterSnapshot): string {
  const leaderless = ids.find((id) => partitions.get(id)?.raft?.leader == null)
  return leaderless === undefined ? 'vearchctl repair VC105' : `vearchctl why partition ${leaderless}`
}

/** A server that starts does not open what has no record. `explained` are the partitions of other findings. */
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
