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
    'A certificate that a process presents, or that of its authority, expires within 30 days or has expired. Replace the files that [tls] names on that machine: the process uses them within seconds, without a restart. Masters and routers present a certificate only with tls.http; their metric has its expiry in any case.',
  needs: ['nodes'],
  isInHealth: true,
  restsOnAnswers: true,
  *check({certificates = [], takenAtMs}): Iterable<Found> {
    for (const {name, expiresAtMs, source} of certificates) {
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
