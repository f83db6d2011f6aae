import {texts} from '../../messages/message.js'
import {doctorCheck, type Evidence, evidence, ofCluster, recordEvidence} from '../finding.js'

const say = texts({VC128: 'versions in use: {versions}'})

export const vc128 = doctorCheck({
  code: 'VC128',
  group: 'nodes',
  severity: 'note',
  title: 'versions differ',
  explanation: 'Different versions are fine during an upgrade. Finish the upgrade: running them permanently is a risk.',
  needs: ['metadata', 'masters'],
  *check({metadata, masters, routers}) {
    const firstOf = new Map<string, Evidence>()
    for (const record of metadata.servers.values()) {
      const version = record.value.version?.build_version ?? ''
      if (version !== '' && !firstOf.has(version))
        firstOf.set(version, recordEvidence(record, {build_version: version}))
    }
    for (const answer of [...masters, ...routers.values()]) {
      if (!answer.answered || answer.value.version === '' || firstOf.has(answer.value.version)) continue
      firstOf.set(answer.value.version, evidence(answer.source, {build_version: answer.value.version}))
    }
    if (firstOf.size < 2) return
    const versions = [...firstOf.keys()].sort()
    yield {
      subject: ofCluster,
      message: say('VC128', {versions}),
      evidence: [...firstOf.values()],
      next: 'vearchctl node list --columns id,role,version',
    }
  },
})
