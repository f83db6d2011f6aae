import type {NodeId} from '../../../entity/ids.js'
import {type Message, texts} from '../../messages/message.js'
import type {StoredRecord} from '../../session/records/metadata.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {replicasByNode} from '../../snapshot/replica-facts.js'
import {successorAtAddress, successorInDirectory} from '../../snapshot/states/node-state.js'
import {cause, doctorCheck, type Found, ofNode, recordEvidence} from '../finding.js'
import {hasReplicaToRebuild} from '../remedies/replica-commands.js'

const say = texts({
  VC113: 'its address changed from {before} to {now}',
  'VC113.successor': 'its address {ip} now belongs to node {successor}, which started there without its data',
  'why.node.emptyDirectory':
    'its data directory {directory} had no server_meta.txt when node {successor} started there: if the disk is not mounted or the directory was moved, stop node {successor}, put the directory back and start the server again',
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
  check: (snapshot) => [...moved(snapshot), ...succeeded(snapshot)],
})

function* moved({metadata: {failServers, servers}}: ClusterSnapshot): Iterable<Found> {
  for (const [node, failed] of failServers) {
    const [{ip: before}, current] = [failed.value.server, servers.get(node)]
    if (current === undefined || before === '' || current.value.ip === before) continue
    yield {
      subject: ofNode(node),
      message: addressChanged(before, current.value.ip),
      evidence: [recordEvidence(failed, {ip: before}), recordEvidence(current, {ip: current.value.ip})],
      next: `vearchctl node show ${node}`,
    }
  }
}

function* succeeded(snapshot: ClusterSnapshot): Iterable<Found> {
  const {failServers, startedServers} = snapshot.metadata
  for (const [node, former] of new Map<NodeId, StoredRecord<unknown>>([...startedServers, ...failServers])) {
    const [successor, record] = successorAtAddress(snapshot.metadata, node) ?? []
    if (successor === undefined || record === undefined) continue
    // Nothing is missing if the former server held no replicas.
    if (!failServers.has(node) && !replicasByNode(snapshot).has(node)) continue
    const {ip} = record.value
    const empty = emptyDirectory(snapshot, node)
    yield {
      subject: ofNode(node),
      message: say('VC113.successor', {ip, successor}),
      evidence: [recordEvidence(former, {ip}), recordEvidence(record, {ip})],
      next: hasReplicaToRebuild(snapshot, node)
        ? `vearchctl node replace ${node} --to ${successor}`
        : `vearchctl why node ${node}`,
      causes: () => (empty === null ? [] : [cause(empty, {next: `vearchctl node stop ${successor}`})]),
    }
  }
}

/** What to do first about a server whose data was not in its directory at a later start. Null if there was no such start. */
export function emptyDirectory({metadata}: Pick<ClusterSnapshot, 'metadata'>, node: NodeId): Message | null {
  const successor = successorInDirectory(metadata, node)
  const [directory = ''] = metadata.startedServers.get(node)?.value.data ?? []
  return successor === null ? null : say('why.node.emptyDirectory', {directory, successor})
}
