import {type Message, texts} from '../../messages/message.js'
import {successorAtAddress} from '../../snapshot/states/node-state.js'
import {doctorCheck, ofNode, recordEvidence} from '../finding.js'
import {hasReplicaToRebuild} from '../remedies/replica-commands.js'

const say = texts({
  VC113: 'its address changed from {before} to {now}',
  'VC113.successor':
    'it failed at {ip}, where node {successor} is now; recovery by address would pick the wrong server',
})

/** The message of this check, which registering a server also prints. */
export function addressChanged(before: string, now: string): Message {
  return say('VC113', {before, now})
}

export const vc113 = doctorCheck({
  code: 'VC113',
  group: 'nodes',
  severity: 'warning',
  title: 'address of a server changed',
  explanation:
    'Vearch identifies servers by address when they register and when it recovers them. A server that returns at a new address may be refused while its old lease is valid, and a new server at an old address may be mistaken for the failed one. Use node ids instead of addresses in commands.',
  isInWhy: false,
  *check(snapshot) {
    const {failServers, servers} = snapshot.metadata
    for (const [node, failed] of failServers) {
      const {ip: before} = failed.value.server
      const current = servers.get(node)
      const subject = ofNode(node)
      if (current !== undefined && before !== '' && current.value.ip !== before) {
        const message = addressChanged(before, current.value.ip)
        const evidence = [recordEvidence(failed, {ip: before}), recordEvidence(current, {ip: current.value.ip})]
        yield {subject, message, evidence, next: `vearchctl node show ${node}`}
        continue
      }
      const [successor, record] = successorAtAddress(snapshot.metadata, node) ?? []
      if (successor === undefined || record === undefined) continue
      const canRebuild = hasReplicaToRebuild(snapshot, node)
      const next = canRebuild ? `vearchctl node replace ${node} --to ${successor}` : `vearchctl why node ${node}`
      const message = say('VC113.successor', {ip: before, successor})
      const evidence = [recordEvidence(failed, {ip: before}), recordEvidence(record, {ip: before})]
      yield {subject, message, evidence, next}
    }
  },
})
