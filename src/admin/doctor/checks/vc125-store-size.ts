import {isQuotaReached, storeErrors, storeUse} from '../../health/conditions.js'
import {hasExternalStore} from '../../masters/store-fault.js'
import {percent, texts} from '../../messages/message.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import type {Check} from '../check.js'
import {evidence, type Found, ofCluster} from '../finding.js'

const say = texts({
  'VC125.title': 'etcd is large, fragmented or has errors',
  'VC125.explain':
    'etcd keeps history until it is compacted, and does not free disk space until it is defragmented. At its quota etcd raises an alarm and refuses every write: no failover, no new spaces.',
  VC125:
    '{used} of the quota is used ({bytes} bytes); when it is full, etcd refuses all writes. Compact it, then defragment it',
  'VC125.errors': 'etcd member reports: {errors}',
  'VC125.silent': 'its etcd member does not respond: {errors}',
  'VC125.full':
    'etcd has reached its quota and refuses every change ({errors}): compact it, defragment it, then clear the alarm',
  'VC125.loose': 'fragmented: the file has {bytes} bytes for {live} bytes of records',
})

const warnFrom = 0.5
const criticalFrom = 0.8
/**
 * The file is worth a defragmentation if it is larger than `fragmentedBytesMin` and than this many times its content.
 */
const fragmentedFactor = 10
const fragmentedBytesMin = 256 * 1024 * 1024

export const vc125: Check = {
  code: 'VC125',
  group: 'resources',
  severity: 'warning',
  title: say('VC125.title'),
  explanation: say('VC125.explain'),
  needs: ['store', 'masters'],
  restsOnAnswers: true,
  check(snapshot) {
    return [...memberErrors(snapshot), ...size(snapshot)]
  },
}

function memberErrors(snapshot: ClusterSnapshot): Found[] {
  const isFull = isQuotaReached(snapshot)
  return storeErrors(snapshot).map(({member, master, errors, isSilent, source}) => ({
    // The other members go on without one that does not answer.
    severity: isSilent ? 'warning' : 'critical',
    subject: hasExternalStore(snapshot) ? ofCluster : {kind: 'master', name: master ?? member},
    message: isSilent ? say('VC125.silent', {errors}) : say(isFull ? 'VC125.full' : 'VC125.errors', {errors}),
    evidence: [evidence(source, {member_id: member, errors})],
    next: `vearchctl master etcd ${isSilent ? 'status' : isFull ? 'compact --reclaim' : 'alarm'}`,
  }))
}

function size({store, metadata}: Pick<ClusterSnapshot, 'store' | 'metadata'>): Found[] {
  const use = storeUse({store})
  if (use === null) return []
  const {usedBytes: dbBytes, quotaBytes, share} = use
  const found = (severity: 'critical' | 'warning' | 'note', message: Found['message'], next: string): Found[] => [
    {
      severity,
      subject: ofCluster,
      message,
      evidence: [evidence(store.source, {dbSize: dbBytes, live: metadata.bytes, quota: quotaBytes})],
      next,
    },
  ]
  if (share >= warnFrom) {
    const message = say('VC125', {used: percent(share), bytes: dbBytes})
    return found(share >= criticalFrom ? 'critical' : 'warning', message, 'vearchctl master etcd compact --reclaim')
  }
  const isFragmented = dbBytes > fragmentedBytesMin && dbBytes > metadata.bytes * fragmentedFactor
  return isFragmented
    ? found('note', say('VC125.loose', {bytes: dbBytes, live: metadata.bytes}), 'vearchctl master etcd defrag')
    : []
}
