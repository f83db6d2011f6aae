import {shellCommand} from '../../../entity/shell-word.js'
import {type Message, texts} from '../../messages/message.js'
import {doctorCheck, evidence, type Found} from '../finding.js'

const say = texts({
  VC117: 'it belongs to cluster {theirs}, not to {cluster}',
  'VC117.nobody':
    'it has {count} {count|partition|partitions} but no server_meta.txt; put that file back before you start a server with it',
  'VC117.beyond': 'it belongs to node {node}, but the last id that this cluster assigned is {last}',
})

export const vc117 = doctorCheck({
  code: 'VC117',
  group: 'nodes',
  severity: 'critical',
  title: 'data directory belongs to another cluster or node',
  explanation:
    'The directory was copied or mounted from another server. A server started with it refuses to start or, worse, joins with the id of the other server. Mount the correct directory.',
  needs: ['disks'],
  restsOnAnswers: true,
  *check({disks, metadata}) {
    const {cluster} = metadata.keys
    const last = Number(metadata.sequences.get('node')?.value ?? 0)
    for (const [at, disk] of disks.entries()) {
      if (!disk.answered) continue
      const {identity, partitions} = disk.value
      const path = disk.source.from === 'disk' ? disk.source.path : ''
      const found = (message: Message): Found => ({
        subject: {kind: 'config', name: path},
        message,
        evidence: [evidence(disk.source, {Id: identity?.node ?? null, ClusterName: identity?.cluster ?? null})],
        next: shellCommand`vearchctl node preflight --data-dir ${path}`,
      })
      if (identity === null) {
        // Only the first directory of a server has the file.
        const mayBeSecond = disks.slice(0, at).some((earlier) => earlier.answered && earlier.value.identity !== null)
        if (partitions.length > 0 && !mayBeSecond) yield found(say('VC117.nobody', {count: partitions.length}))
      } else if (identity.cluster !== cluster) yield found(say('VC117', {theirs: identity.cluster, cluster}))
      else if (identity.node > last) yield found(say('VC117.beyond', {node: identity.node, last}))
    }
  },
})
