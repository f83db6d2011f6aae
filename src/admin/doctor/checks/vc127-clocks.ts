import {shellCommand} from '../../../entity/shell-word.js'
import {clockSkews, skewMaxMs} from '../../health/conditions.js'
import {texts} from '../../messages/message.js'
import type {Check} from '../check.js'
import {evidence, type Found, ofNode, ofPartition, recordEvidence} from '../finding.js'

const say = texts({
  'VC127.title': 'clocks differ',
  'VC127.explain':
    'Vearch orders registrations and recoveries by system time. If clocks differ, an older change can win. Run NTP on all machines, including this one.',
  VC127: 'its clock differs from this machine by {seconds} s',
  'VC127.future': 'its record is dated {seconds} s in the future: the clock of a master is fast, or this one is slow',
})

const nanosPerMilli = 1_000_000n

export const vc127: Check = {
  code: 'VC127',
  group: 'nodes',
  severity: 'warning',
  title: say('VC127.title'),
  explanation: say('VC127.explain'),
  needs: ['metadata', 'masters', 'nodes'],
  check(snapshot) {
    const {metadata, takenAtMs} = snapshot
    const skews = clockSkews(snapshot).map(
      ({subject, aheadMs, source}): Found => ({
        subject,
        message: say('VC127', {seconds: seconds(aheadMs)}),
        evidence: [evidence(source, {aheadMs})],
        next: subject.kind === 'master' ? 'vearchctl master members list' : `vearchctl node show ${subject.name}`,
      }),
    )
    const ofFailures = [...metadata.failServers].flatMap(([node, record]): Found[] => {
      const aheadMs = record.value.time_stamp * 1000 - takenAtMs
      if (aheadMs <= skewMaxMs) return []
      const message = say('VC127.future', {seconds: seconds(aheadMs)})
      const says = recordEvidence(record, {time_stamp: record.value.time_stamp, here: iso(takenAtMs)})
      return [{subject: ofNode(node), message, evidence: [says], next: shellCommand`vearchctl meta get ${record.key}`}]
    })
    return [...skews, ...ofFailures, ...newest(metadata, takenAtMs)]
  },
}

/**
 * Reports one finding for all partitions whose leader registered in the future, because the clock of one master is the
 * cause.
 */
function newest({partitions}: Parameters<Check['check']>[0]['metadata'], takenAtMs: number): Found[] {
  let latest: {atMs: number; found: Found} | null = null
  for (const [id, record] of partitions) {
    const atMs = Number(BigInt(record.value.update_time ?? 0) / nanosPerMilli)
    if (atMs - takenAtMs <= skewMaxMs || (latest !== null && latest.atMs >= atMs)) continue
    const message = say('VC127.future', {seconds: seconds(atMs - takenAtMs)})
    const says = recordEvidence(record, {update_time: record.value.update_time ?? 0, here: iso(takenAtMs)})
    latest = {
      atMs,
      found: {
        subject: ofPartition(id),
        message,
        evidence: [says],
        next: shellCommand`vearchctl meta get ${record.key}`,
      },
    }
  }
  return latest === null ? [] : [latest.found]
}

const seconds = (ms: number) => Math.round(ms / 1000)
const iso = (ms: number) => new Date(ms).toISOString()
