import type {NodeId} from '../../../entity/ids.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {doctorCheck, ofNode, recordEvidence} from '../finding.js'

const say = texts({
  VC112: 'node {other} is also registered at {address}',
  'VC112.name': 'the record at {key} contains the id of node {name}',
})

export const vc112 = doctorCheck({
  code: 'VC112',
  group: 'nodes',
  severity: 'critical',
  title: 'two servers use the same node id or address',
  explanation:
    'Two servers have the same id, or one address is registered under two ids. Causes: a copied data directory, or a container that got the address of another one. Raft assumes that an id is a single server, but here both can vote. Stop one of them immediately.',
  *check({metadata}) {
    const byAddress = new Map<string, NodeId>()
    for (const [node, record] of metadata.servers) {
      const {name, ip, rpc_port} = record.value
      const says = recordEvidence(record, {name, ip, rpc_port})
      const subject = ofNode(node)
      if (name !== node) {
        const message = say('VC112.name', {key: record.key, name})
        yield {subject, message, evidence: [says], next: shellCommand`vearchctl meta get ${record.key}`}
      }
      const address = `${ip}:${rpc_port}`
      const other = byAddress.get(address)
      byAddress.set(address, node)
      if (other === undefined) continue
      const held = metadata.servers.get(other)
      const message = say('VC112', {address, other})
      const evidence = held === undefined ? [says] : [recordEvidence(held, {name: other, ip, rpc_port}), says]
      yield {subject, message, evidence, next: `vearchctl node ping ${other} ${node}`}
    }
  },
})
