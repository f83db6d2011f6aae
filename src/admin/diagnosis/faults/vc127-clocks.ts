import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import type {StoredRecord} from '../../session/records/metadata.js'
import {masterUrlOf} from '../../snapshot/answer.js'
import {masterNamed} from '../../snapshot/states/registered-master.js'
import {
  degradation,
  doctorCheck,
  type Evidence,
  evidence,
  type Found,
  ofNode,
  ofPartition,
  recordEvidence,
  type Subject,
} from '../finding.js'

const say = texts({
  VC127: 'its clock differs from this machine by {seconds} s',
  'VC127.future':
    'its record is dated {seconds} s in the future: the clock of a master is or was fast, or this one is slow; with correct clocks, this ends by itself at that time',
  'health.clock': 'the clock of {kind} {name} differs from this machine by {seconds} s',
})

const nanosPerMilli = 1_000_000n
/** A larger difference cannot be explained by the time that the answer took. */
const skewMaxMs = 10_000

export const vc127 = doctorCheck({
  code: 'VC127',
  group: 'nodes',
  severity: 'warning',
  title: 'clocks differ',
  explanation:
    'Vearch orders registrations and recoveries by system time. If clocks differ, an older change can win. Run NTP on all machines, including this one.',
  needs: ['metadata', 'masters', 'nodes'],
  isInHealth: true,
  *check({metadata, masters, nodes, takenAtMs}) {
    const asked = [
      ...masters.map((answer) => [{kind: 'master', name: masterUrlOf(answer)}, answer] as const),
      ...[...nodes].map(([node, answer]) => [ofNode(node), answer] as const),
    ]
    for (const [subject, answer] of asked) {
      const aheadMs = answer.answered ? (answer.value.aheadMs ?? 0) : 0
      if (Math.abs(aheadMs) <= skewMaxMs) continue
      const name = subject.kind === 'master' ? masterNamed(subject.name, metadata).master : subject.name
      yield {
        subject,
        health: degradation(say('health.clock', {kind: subject.kind, name, seconds: seconds(Math.abs(aheadMs))})),
        message: say('VC127', {seconds: seconds(aheadMs)}),
        evidence: [evidence(answer.source, {aheadMs})],
        next: subject.kind === 'master' ? 'vearchctl master members list' : `vearchctl node show ${subject.name}`,
      }
    }
    const future = (subject: Subject, record: StoredRecord<unknown>, atMs: number, says: Evidence['says']): Found => ({
      subject,
      message: say('VC127.future', {seconds: seconds(atMs - takenAtMs)}),
      evidence: [recordEvidence(record, {...says, here: new Date(takenAtMs).toISOString()})],
      next: shellCommand`vearchctl meta get ${record.key}`,
    })
    for (const [node, record] of metadata.failServers) {
      const {time_stamp} = record.value
      if (time_stamp * 1000 > takenAtMs + skewMaxMs) yield future(ofNode(node), record, time_stamp * 1000, {time_stamp})
    }
    // One finding stands for all partitions whose leader registered in the future, because the clock of one master is the cause.
    let latestMs = takenAtMs + skewMaxMs
    let latest: Found | null = null
    for (const [id, record] of metadata.partitions) {
      const update_time = record.value.update_time ?? 0
      const atMs = Number(BigInt(update_time) / nanosPerMilli)
      if (atMs <= latestMs) continue
      latestMs = atMs
      latest = future(ofPartition(id), record, atMs, {update_time})
    }
    if (latest !== null) yield latest
  },
})

const seconds = (ms: number) => Math.round(ms / 1000)
