import {texts} from '../../messages/message.js'
import {namedNodes} from '../../snapshot/replica-facts.js'
import {degradation, doctorCheck, keyEvidence, ofCluster} from '../finding.js'
import {startFacts, usualStart} from '../remedies/start-commands.js'

const say = texts({VC150: 'no partition server is registered, so no document can be stored'})

export const vc150 = doctorCheck({
  code: 'VC150',
  group: 'nodes',
  severity: 'warning',
  title: 'no partition server',
  explanation: 'A cluster stores documents on its partition servers alone. Without one, no space can be created.',
  isInHealth: true,
  check(snapshot) {
    if (namedNodes(snapshot).size > 0) return []
    const records = keyEvidence(snapshot, snapshot.metadata.keys.serverPrefix, {records: 0})
    const [message, next] = [say('VC150'), usualStart('ps', startFacts(snapshot))]
    return [{subject: ofCluster, message, evidence: [records], next, health: degradation(message)}]
  },
})
