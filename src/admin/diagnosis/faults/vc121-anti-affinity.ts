import {texts} from '../../messages/message.js'
import {intendedReplicas} from '../../snapshot/observed-partition.js'
import {servingPartitions} from '../../snapshot/replica-facts.js'
import {doctorCheck, ofPartition, recordEvidence} from '../finding.js'
import {labelNames, labelOf} from '../placement/candidates.js'

const say = texts({VC121: 'the replicas on nodes {nodes} share {name} {label}'})

export const vc121 = doctorCheck({
  code: 'VC121',
  group: 'partitions',
  severity: 'warning',
  title: 'replicas share a host, rack or zone',
  explanation:
    'The configured strategy keeps replicas on different hosts, racks or zones. Here a single failure stops several replicas. Move one of them.',
  needs: ['metadata', 'config'],
  *check(snapshot) {
    const name = labelNames[snapshot.settings.antiAffinity]
    if (name === null) return
    for (const observed of servingPartitions(snapshot)) {
      const byLabel = Map.groupBy(intendedReplicas(observed), (node) => labelOf(snapshot, node))
      const shared = [...byLabel].find(([label, nodes]) => label !== '' && nodes.length > 1)
      if (shared === undefined) continue
      const [label, nodes] = shared
      yield {
        subject: ofPartition(observed.id),
        message: say('VC121', {nodes, name, label}),
        evidence: [recordEvidence(observed.listing.space, {replicas: intendedReplicas(observed), [name]: label})],
        next: `vearchctl partitions move ${observed.id} --from ${nodes.at(-1)} --dry-run`,
      }
    }
  },
})
