import {texts} from '../../messages/message.js'
import {doctorCheck} from '../doctor/check.js'
import {evidence, ofRouter} from '../doctor/finding.js'
import {cutOffRouters} from '../health/cut-off-routers.js'

const say = texts({
  VC149: 'it does not reach {nodes|node|nodes} {nodes}: {detail}',
})

export const vc149 = doctorCheck({
  code: 'VC149',
  group: 'nodes',
  severity: 'warning',
  title: 'router without contact to servers',
  explanation:
    'The servers answer commands, but not this router, so its clients get errors or partial answers. Either the router has another global.signkey or [tls] than the servers, or something blocks their rpc_port for its machine. `vearchctl node ping` on that machine, with the configuration file of the router, shows which.',
  needs: ['metadata', 'routers', 'nodes'],
  restsOnAnswers: true,
  check: (snapshot) =>
    cutOffRouters(snapshot).map(({address, nodes, detail, isCritical, source, next}) => ({
      severity: isCritical ? 'critical' : 'warning',
      subject: ofRouter(address),
      message: say('VC149', {nodes, detail}),
      evidence: [evidence(source, {unreached: nodes})],
      next,
    })),
})
