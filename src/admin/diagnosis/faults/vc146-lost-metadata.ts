import {elapsedText, firstExamples, texts} from '../../messages/message.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {metadataLoss} from '../../snapshot/replica-facts.js'
import {doctorCheck, keyEvidence, ofCluster, outage} from '../finding.js'

const say = texts({
  VC146:
    'servers have data of {count} {count|partition|partitions}, but there is no record of any space: {partitions}[ and {more} more]',
  'VC146.gone':
    'the records of {count} {count|partition|partitions}, which were there {age} ago, are gone: {partitions}[ and {more} more]',
  'health.unrecorded':
    'the metadata is lost: servers have data of {count} {count|partition|partitions}, but there is no record of any space; stop the partition servers, then restore a backup: {restore}',
  'health.recordsGone':
    'the metadata is lost: the records of {count} {count|partition|partitions}, which were there {age} ago, are gone; while the partition servers are stopped, restore a backup: {restore}',
})

const idsShownMax = 20

export const vc146 = doctorCheck({
  code: 'VC146',
  group: 'metadata',
  severity: 'critical',
  title: 'the records of all spaces are lost',
  explanation:
    'Servers have data, but there is no record of any space, for example because the directory of the master was lost. Stop the partition servers, restore a backup of the metadata, and start them again. Without a backup, VC109 tells how to recover each space from its servers. Create no space before: a new partition could get the id of an old one. If the spaces were deleted on purpose, mute this finding.',
  needs: ['metadata', 'nodes'],
  *check(snapshot) {
    const loss = metadataLoss(snapshot)
    if (loss === null) return
    const {partitions: ids, seenAtMs, restore} = loss
    const {examples: partitions, more} = firstExamples(ids, idsShownMax)
    const count = ids.length
    const age = seenAtMs === null ? null : elapsedText(snapshot.takenAtMs - seenAtMs)
    yield {
      subject: ofCluster,
      message:
        age === null ? say('VC146', {count, partitions, more}) : say('VC146.gone', {count, partitions, more, age}),
      health: outage(
        age === null ? say('health.unrecorded', {count, restore}) : say('health.recordsGone', {count, restore, age}),
      ),
      evidence: [keyEvidence(snapshot, snapshot.metadata.keys.spacePrefix, {records: 0})],
      next: whileStopped(loss),
    }
  },
})

export function whileStopped({restore}: {readonly restore: string}): string {
  return `${restore}  # with the partition servers stopped`
}

/** What has to be done before any other change if all metadata was lost; null if it was not. */
export function restoreFirst(snapshot: ClusterSnapshot): string | null {
  const loss = metadataLoss(snapshot)
  return loss === null ? null : whileStopped(loss)
}
