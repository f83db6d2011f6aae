import {percent, texts} from '../../messages/message.js'
import {reportsAmong} from '../../snapshot/cluster-snapshot.js'
import {isQuotaReached, storeErrors} from '../../snapshot/states/conditions.js'
import {degradation, doctorCheck, evidence, ofCluster, ofMaster} from '../finding.js'
import {hasExternalStore} from '../store-fault.js'

const say = texts({
  VC125:
    '{used} of the quota is used ({bytes} bytes); when it is full, etcd refuses all writes. Compact it, then defragment it',
  'VC125.errors': 'etcd member reports: {errors}',
  'VC125.silent': 'its etcd member does not respond: {errors}',
  'VC125.full':
    'etcd has reached its quota and refuses every change ({errors}): compact it, defragment it, then clear the alarm',
  'VC125.loose': 'fragmented: {unused} bytes of the file are unused',
  'health.storeSilent': 'the etcd member[ of master {master}] does not respond: {errors}',
  'health.storeFull': 'etcd has reached its quota: metadata cannot be changed until it is compacted and defragmented',
  'health.storeErrors': 'etcd reports: {errors}',
  'health.storeNearlyFull': 'etcd uses {used} of its quota; when it is full, metadata cannot be changed',
})

/** The limit that Vearch and this program set for an etcd that they run. */
const quotaBytesDefault = 8_589_934_592
const warnFrom = 0.5
const criticalFrom = 0.8
/** A defragmentation frees only what is unused, not the history. It is worth it from this share and this size. */
const unusedShareMin = 0.9
const unusedBytesMin = 256 * 1024 * 1024

export const vc125 = doctorCheck({
  code: 'VC125',
  group: 'resources',
  severity: 'warning',
  title: 'etcd is large, fragmented or has errors',
  explanation:
    'etcd keeps history until it is compacted, and does not free disk space until it is defragmented. At its quota etcd raises an alarm and refuses every write: no failover, no new spaces.',
  needs: ['store', 'masters'],
  isInHealth: true,
  restsOnAnswers: true,
  *check(snapshot) {
    const isFull = isQuotaReached(snapshot)
    const full = isFull ? say('health.storeFull') : null
    for (const {member, master, errors, isSilent, source} of storeErrors(snapshot)) {
      const reason = isSilent ? say('health.storeSilent', {master, errors}) : say('health.storeErrors', {errors})
      yield {
        health: degradation(full ?? reason),
        // The other members go on without one that does not answer.
        severity: isSilent ? 'warning' : 'critical',
        subject: hasExternalStore(snapshot) ? ofCluster : ofMaster(master ?? member),
        message: isSilent ? say('VC125.silent', {errors}) : say(isFull ? 'VC125.full' : 'VC125.errors', {errors}),
        evidence: [evidence(source, {member_id: member, errors})],
        next: `vearchctl master etcd ${isSilent ? 'status' : isFull ? 'compact --reclaim' : 'alarm'}`,
      }
    }
    if (!snapshot.store.answered) return
    const {dbBytes: bytes, quotaBytes = quotaBytesDefault} = snapshot.store.value
    const share = bytes / quotaBytes
    const {bytes: live} = snapshot.metadata
    const unused = Math.max(0, ...reportsAmong(snapshot.masters).map(({unusedStoreBytes = 0}) => unusedStoreBytes))
    const says = [evidence(snapshot.store.source, {dbSize: bytes, live, quota: quotaBytes})]
    if (share >= warnFrom) {
      const used = percent(share)
      const health = degradation(full ?? say('health.storeNearlyFull', {used}))
      yield {
        ...(share >= criticalFrom ? {severity: 'critical', health} : {}),
        subject: ofCluster,
        message: say('VC125', {used, bytes}),
        evidence: says,
        next: 'vearchctl master etcd compact --reclaim',
      }
    } else if (unused > Math.max(unusedBytesMin, bytes * unusedShareMin)) {
      const message = say('VC125.loose', {unused})
      yield {severity: 'note', subject: ofCluster, message, evidence: says, next: 'vearchctl master etcd defrag'}
    }
  },
})
