import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import type {Check} from '../check.js'
import {evidence, type Found} from '../finding.js'

const say = texts({
  'VC117.title': 'data directory belongs to another cluster or node',
  'VC117.explain':
    'The directory was copied or mounted from another server. A server started with it refuses to start or, worse, joins with the id of the other server. Mount the correct directory.',
  VC117: 'it belongs to cluster {theirs}, not to {cluster}',
  'VC117.nobody':
    'it has {count} {count|partition|partitions} but no server_meta.txt; a server started with it takes a new id and loads none of them',
  'VC117.beyond': 'it belongs to node {node}, but the last id that this cluster assigned is {last}',
})

export const vc117: Check = {
  code: 'VC117',
  group: 'nodes',
  severity: 'critical',
  title: say('VC117.title'),
  explanation: say('VC117.explain'),
  needs: ['disks'],
  restsOnAnswers: true,
  check({disks, metadata}) {
    const {cluster} = metadata.keys
    return disks.flatMap((disk): Found[] => {
      if (!disk.answered) return []
      const {identity, partitions} = disk.value
      const path = disk.source.from === 'disk' ? disk.source.path : ''
      const subject = {kind: 'config', name: path} as const
      const next = shellCommand`vearchctl node preflight --data-dir ${path}`
      const found = (message: Found['message']): Found[] => [
        {
          subject,
          message,
          evidence: [evidence(disk.source, {Id: identity?.node ?? null, ClusterName: identity?.cluster ?? null})],
          next,
        },
      ]
      if (identity === null)
        return partitions.length === 0 ? [] : found(say('VC117.nobody', {count: partitions.length}))
      if (identity.cluster !== cluster) return found(say('VC117', {theirs: identity.cluster, cluster}))
      const last = Number(metadata.sequences.get('node')?.value ?? 0)
      return identity.node > last ? found(say('VC117.beyond', {node: identity.node, last})) : []
    })
  },
}
