/** Explains the purpose of a metadata key, who writes it, and whether its record is valid. */

import {shellCommand} from '../../../entity/shell-word.js'
import type {ParsedKey} from '../../../meta/keys.js'
import {texts} from '../../messages/message.js'
import {readableAt} from '../../session/records/metadata-reader.js'
import {purposeOf} from '../../session/records/record-kinds.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {type Cause, cause, keyEvidence, recordEvidence} from '../finding.js'
import {nodeCause} from './why-node.js'
import {whyPartition} from './why-partition.js'

const say = texts({
  'why.key.present': 'the key exists: created at revision {created}, last changed at revision {changed}',
  'why.key.absent': 'the key does not exist at revision {revision}',
  'why.key.broken': 'the value cannot be read: {reason}',
})

export function whyKey(snapshot: ClusterSnapshot, key: string): Cause {
  const {metadata} = snapshot
  const parsed = metadata.keys.parse(key)
  return cause(purposeOf(parsed), {because: [presence(snapshot, key), ...behind(snapshot, parsed)]})
}

function presence({metadata}: ClusterSnapshot, key: string): Cause {
  const {revision} = metadata
  const broken = metadata.broken.get(key)
  if (broken !== undefined) {
    const says = [recordEvidence(broken, {bytes: broken.value.length})]
    return cause(say('why.key.broken', {reason: broken.reason}), {
      evidence: says,
      next: shellCommand`vearchctl meta history ${key}`,
    })
  }
  const known = readableAt(metadata, key)
  if (known === undefined) {
    return cause(say('why.key.absent', {revision}), {evidence: [keyEvidence({metadata}, key, {record: null})]})
  }
  const {createRevision: created, modRevision: changed, lease} = known
  return cause(say('why.key.present', {created, changed}), {evidence: [recordEvidence(known, {lease})]})
}

/** Explains the node or the partition that the key is about. */
function behind(snapshot: ClusterSnapshot, parsed: ParsedKey): Cause[] {
  if (parsed.kind === 'server' || parsed.kind === 'failServer') return [nodeCause(snapshot, parsed.id)]
  return parsed.kind === 'partition' ? [whyPartition(snapshot, parsed.id)] : []
}
