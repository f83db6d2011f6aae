import {elapsedText, texts} from '../../messages/message.js'
import {blockedPorts, blockedPortsOf} from '../../snapshot/states/symptoms.js'
import {degradation, doctorCheck, evidence, ofNode} from '../finding.js'
import {blockedPortCommand} from '../remedies/replica-commands.js'

const say = texts({
  VC156: 'connections from {from|node|nodes} {from} to port {port} of node {node} have failed for {time}: {error}',
})

export const vc156 = doctorCheck({
  code: 'VC156',
  group: 'nodes',
  severity: 'warning',
  title: 'raft port that other servers do not reach',
  explanation:
    'Servers send heartbeats to ps.raft_heartbeat_port of each other, and entries to ps.raft_replicate_port. This server answers commands, but the named servers cannot connect to one of these ports. If several fail to reach it, look for a firewall rule on its machine; if one fails to reach several, on that one. A leader that is cut off in this way steps down if the others can lead without it.',
  needs: ['metadata', 'nodes'],
  isInHealth: true,
  restsOnAnswers: true,
  check: (snapshot) =>
    blockedPorts(snapshot).map((blocked) => {
      const {node, port, from, link} = blocked
      const message = say('VC156', {from, port, node, time: elapsedText(link.for_ms), error: link.error})
      return {
        subject: ofNode(node),
        message,
        health: degradation(message),
        evidence: [evidence({from: 'node', node: from[0], question: 'partitionInfo'}, {...link})],
        next: blockedPortCommand(blocked, snapshot),
        affects: (observed) => blockedPortsOf(observed, snapshot).some((one) => one.node === node),
      }
    }),
})
