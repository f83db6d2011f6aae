import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {addTo} from '../../../entity/maps.js'
import {texts} from '../../messages/message.js'
import {isolatedMembers} from '../../snapshot/replica-facts.js'
import {contactWith} from '../../snapshot/states/node-state.js'
import {countAndExamples, doctorCheck, evidence, ofNode} from '../finding.js'

const say = texts({
  VC148:
    'it answers commands, but has no contact with the leaders of {count} {count|partition|partitions}: {examples}[ and {more} more]',
})

export const vc148 = doctorCheck({
  code: 'VC148',
  group: 'nodes',
  severity: 'warning',
  title: 'server without contact to leaders',
  explanation:
    'The server answers commands, but it has no contact with the leaders of its partitions, so its replicas get no new documents. Something between the servers blocks the raft ports, for example a firewall. `vearchctl node ping` tries each port from this machine; try them also from the leaders.',
  needs: ['nodes'],
  restsOnAnswers: true,
  check(snapshot) {
    const isolated = new Map<NodeId, PartitionId[]>()
    for (const observed of snapshot.partitions.values()) {
      for (const node of isolatedMembers(observed)) {
        // A replica that is not open hears nobody, whatever the network does: see VC137 and VC139.
        if (observed.replicas.get(node)?.info?.error) continue
        if (contactWith(node, snapshot) === 'up') addTo(isolated, node, observed.id)
      }
    }
    return [...isolated].map(([node, partitions]) => ({
      subject: ofNode(node),
      message: say('VC148', countAndExamples(partitions)),
      evidence: [evidence({from: 'node', node, question: 'raft_status'}, {partitions})],
      next: `vearchctl node ping ${node}`,
      affects: ({id}) => partitions.includes(id),
    }))
  },
})
