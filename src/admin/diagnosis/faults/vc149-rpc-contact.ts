import type {NodeId} from '../../../entity/ids.js'
import {withoutScheme} from '../../../entity/server.js'
import {shellWord} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {type Answer, masterUrlOf, routerAddressOf} from '../../snapshot/answer.js'
import {type ClusterSnapshot, machineOfRouter} from '../../snapshot/cluster-snapshot.js'
import {leaderOf} from '../../snapshot/observed-partition.js'
import type {RouterReport} from '../../snapshot/reports.js'
import {contactWith} from '../../snapshot/states/node-state.js'
import {registeredMaster} from '../../snapshot/states/registered-master.js'
import {degradation, doctorCheck, evidence, type Found, ofMaster, ofRouter, outage, type Subject} from '../finding.js'

const say = texts({
  VC149: 'it does not reach {nodes|node|nodes} {nodes}: {detail}',
  'health.routerCutOff': 'router {address} does not reach {nodes|node|nodes} {nodes}: {detail}',
  'health.masterCutOff': 'master {address} does not reach {nodes|node|nodes} {nodes}: {detail}',
})

export const vc149 = doctorCheck({
  code: 'VC149',
  group: 'nodes',
  severity: 'warning',
  title: 'router or master without contact to servers',
  explanation:
    'The servers answer commands, but not this router or master. The clients of such a router get errors or partial answers, and such a master fails to create spaces, move replicas and make backups; another master takes over its background tasks only when it is stopped. Either it has another global.signkey or [tls] than the servers, or something blocks their rpc_port for its machine. `vearchctl node ping` on that machine, with its configuration file, shows which.',
  needs: ['metadata', 'routers', 'nodes'],
  isInHealth: true,
  restsOnAnswers: true,
  *check(snapshot) {
    const {routers, masters, metadata} = snapshot
    for (const [name, answer] of routers) {
      const address = routerAddressOf(name, answer)
      const {conf} = metadata.startedRouters.get(address)?.value ?? {}
      yield* findingOf({subject: ofRouter(address), machine: machineOfRouter(address), conf}, answer, snapshot)
    }
    for (const answer of masters) {
      const url = masterUrlOf(answer)
      const {conf, address: machine = url} = registeredMaster(url, 'api_port', metadata) ?? {}
      yield* findingOf({subject: ofMaster(url), machine, conf}, answer, snapshot)
    }
  },
})

function* findingOf(
  {subject, machine, conf = 'FILE'}: {subject: Subject; machine: string; conf: string | undefined},
  answer: Answer<Pick<RouterReport, 'unreached'>>,
  snapshot: ClusterSnapshot,
): Iterable<Found> {
  const reported = answer.answered ? (answer.value.unreached ?? []) : []
  const unreached = reported.filter(({node_id}) => contactWith(node_id, snapshot) === 'up')
  if (unreached[0] === undefined) return
  const nodes = unreached.map(({node_id}) => node_id).sort((a, b) => a - b)
  const isRouter = subject.kind === 'router'
  const isCritical = isRouter && nodes.some((node) => isLeaderOutOfReach(node, snapshot))
  const facts = {address: withoutScheme(subject.name), nodes, detail: unreached[0].error}
  const reason = say(isRouter ? 'health.routerCutOff' : 'health.masterCutOff', facts)
  yield {
    severity: isCritical ? 'critical' : 'warning',
    subject,
    message: say('VC149', {nodes, detail: facts.detail}),
    evidence: [evidence(answer.source, {unreached: nodes})],
    next: `vearchctl node ping ${nodes.join(' ')} --conf ${shellWord(conf)}  # on ${machine}`,
    health: isCritical ? outage(reason) : degradation(reason),
  }
}

/** Whether the server leads a partition, and certainly no router reaches it. */
function isLeaderOutOfReach(node: NodeId, {routers, partitions}: ClusterSnapshot): boolean {
  const isOutOfReach = [...routers.values()].every((answer) =>
    answer.answered
      ? answer.value.unreached?.some(({node_id, late}) => node_id === node && !late)
      : answer.noAnswer.reason === 'unreachable',
  )
  return isOutOfReach && [...partitions.values()].some((observed) => leaderOf(observed) === node)
}
