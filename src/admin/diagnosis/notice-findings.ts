import {isCurrent} from '../../entity/routine.js'
import type {Message} from '../messages/message.js'
import {readableAt} from '../session/records/metadata-reader.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {type Found, ofCluster, recordEvidence} from './finding.js'

/** Repeats a notice of the masters while it counts. */
export function noticeFindings(
  {metadata, takenAtMs}: ClusterSnapshot,
  name: string,
  say: (says: {desc: string; at: string}) => Message,
  next: string,
): Found[] {
  const record = readableAt(metadata, metadata.keys.notice(name))
  if (record === undefined || !isCurrent(record.value, takenAtMs)) return []
  const says = {desc: record.value.desc, at: new Date(record.value.atMs).toISOString()}
  return [{subject: ofCluster, message: say(says), evidence: [recordEvidence(record, says)], next}]
}
