import {texts} from '../../messages/message.js'
import type {PresentedCertificate} from '../../snapshot/reports.js'
import {doctorCheck, evidence, type Found, ofMaster, ofNode, ofRouter, type Subject} from '../finding.js'

const say = texts({
  VC152: 'the certificate {name} expires at {at}, within {days} {days|day|days}: replace its file',
  'VC152.expired':
    'the certificate {name} expired at {at}: open connections work, but no new one can be made until its file is replaced',
})

const dayMs = 86_400_000
const warningMs = 30 * dayMs

export const vc152 = doctorCheck({
  code: 'VC152',
  group: 'configuration',
  severity: 'warning',
  title: 'a certificate expires or has expired',
  explanation:
    'A certificate that a process uses, or that of its authority, expires within 30 days or has expired. Replace cert_file and key_file on that machine: the process uses them within seconds, without a restart. For a new authority, first add it to ca_file on all machines and restart all nodes, because etcd and its clients read that file only at their start.',
  needs: ['nodes'],
  isInHealth: true,
  restsOnAnswers: true,
  *check({certificates = [], masters, routers, takenAtMs}): Iterable<Found> {
    const named = [...masters, ...routers.values()].flatMap((answer) =>
      answer.answered && answer.value.certificate
        ? ({...answer.value.certificate, source: answer.source} as PresentedCertificate)
        : [],
    )
    for (const {name, expiresAtMs, source} of [...certificates, ...named]) {
      const leftMs = expiresAtMs - takenAtMs
      if (leftMs >= warningMs) continue
      const at = new Date(expiresAtMs).toISOString()
      yield {
        ...(leftMs > 0
          ? {message: say('VC152', {name, at, days: Math.ceil(leftMs / dayMs)})}
          : {message: say('VC152.expired', {name, at}), severity: 'critical'}),
        subject: subjectOf(source),
        evidence: [evidence(source, {subject: name, notAfter: at})],
        next: 'vearchctl doctor explain VC152',
      }
    }
  },
})

function subjectOf(source: PresentedCertificate['source']): Subject {
  if (source.from === 'node') return ofNode(source.node)
  return source.from === 'master' ? ofMaster(source.master) : ofRouter(source.router)
}
