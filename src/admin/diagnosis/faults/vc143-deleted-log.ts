import {texts} from '../../messages/message.js'
import {cause, doctorCheck, ofNode, recordEvidence} from '../finding.js'
import {nextForDamaged} from '../remedies/server-commands.js'

const say = texts({
  VC143: '{file} was deleted while the server was running: what it holds is lost when it stops',
  'why.node.restart':
    'when it has no only copy of a partition any more, stop it and start a server on a new, empty directory: that gets a new id, and `vearchctl node replace {node} --to NEW` gives it the replicas',
})

export const vc143 = doctorCheck({
  code: 'VC143',
  group: 'nodes',
  severity: 'critical',
  title: 'files of a running server were deleted',
  explanation:
    'Somebody deleted the log of a server while it was running. The server still has the files open and answers reads, but what it holds is lost when it stops, so it refuses writes and new replicas. Move away every partition of which it has the only copy, then stop it and start a server on a new, empty directory. That gets a new id, which takes over the other replicas with `vearchctl node replace`.',
  isInHealth: false,
  *check(snapshot) {
    for (const [node, record] of snapshot.metadata.servers) {
      const {deleted_file: file} = record.value
      if (file === undefined) continue
      yield {
        subject: ofNode(node),
        message: say('VC143', {file}),
        evidence: [recordEvidence(record, {deleted_file: file})],
        next: nextForDamaged(node, snapshot),
        causes: () => [cause(say('why.node.restart', {node}))],
      }
    }
  },
})
