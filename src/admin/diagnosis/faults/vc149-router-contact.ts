import type {NodeId} from '../../../entity/ids.js'
import {shellWord} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {routerAddressOf} from '../../snapshot/answer.js'
import {type ClusterSnapshot, machineOfRouter} from '../../snapshot/cluster-snapshot.js'
import {leaderOf} from '../../snapshot/observed-partition.js'
import {contactWith} from '../../snapshot/states/node-state.js'
import {degradation, doctorCheck, evidence, ofRouter, outage} from '../finding.js'

const say = texts({
  VC149: 'it does not reach {nodes|node|nodes} {nodes}: {detail}',
  'health.routerCutOff': 'router {address} does not reach {nodes|node|nodes} {nodes}: {detail}',
})

export const vc149 = doctorCheck({
  code: 'VC149',
  group: 'nodes',
  severity: 'warning',
  title: 'router without contact to servers',
  explanation:
    'The servers answer commands, but not this router, so its clients get errors or partial answers. Either the router has another global.signkey or [tls] than the servers, or something blocks their rpc_port for its machine. `vearchctl node ping` on that machine, with the configuration file of the router, shows which.',
  needs: ['metadata', 'routers', 'nodes'],
  isInHealth: true,
  restsOnAnswers: true,
  *check(snapshot) {
    for (const [name, answer] of snapshot.routers) {
      const reported = answer.answered ? (answer.value.unreached ?? []) : []
      const unreached = reported.filter(({node_id}) => contactWith(node_id, snapshot) === 'up')
      if (unreached[0] === undefined) continue
      const address = routerAddressOf(name, answer)
      const nodes = unreached.map(({node_id}) => node_id).sort((a, b) => a - b)
      const {conf = 'FILE'} = snapshot.metadata.startedRouters.get(address)?.value ?? {}
      const isCritical = nodes.some((node) => isLeaderOutOfReach(node, snapshot))
      const detail = unreached[0].error
      const reason = say('health.routerCutOff', {address, nodes, detail})
      yield {
        severity: isCritical ? 'critical' : 'warning',
        subject: ofRouter(address),
        message: say('VC149', {nodes, detail}),
        evidence: [evidence(answer.source, {unreached: nodes})],
        next: `vearchctl node ping ${nodes.join(' ')} --conf ${shellWord(conf)}  # on ${machineOfRouter(address)}`,
        health: isCritical ? outage(reason) : degradation(reason),
      }
    }
  },
})

/** Whether the server leads a partition, and certainly no router reaches it. */
function isLeaderOutOfReach(node: NodeId, {routers, partitions}: ClusterSnapshot): boolean {
  const isOutOfReach = [...routers.values()].every((answer) =>
    answer.answered
      ? answer.value.unreached?.some(({node_id, late}) => node_id === node && !late)
      : answer.noAnswer.reason === 'unreachable',
  )
  return isOutOfReach && [...partitions.values()].some((observed) => leaderOf(observed) === node)
}
