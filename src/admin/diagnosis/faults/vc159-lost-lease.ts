import {texts} from '../../messages/message.js'
import {absenceOf, contactWith} from '../../snapshot/states/node-state.js'
import {doctorCheck, evidence, ofNode} from '../finding.js'

const say = texts({
  VC159: 'it runs, but its lease has expired: it does not reach etcd, or was too busy to renew the lease',
})

export const vc159 = doctorCheck({
  code: 'VC159',
  group: 'nodes',
  severity: 'warning',
  title: 'server that has just lost its lease',
  explanation:
    'Routers send a server without a lease only the requests that need it as the leader of other replicas. It registers again by itself as soon as it reaches etcd. After 30 seconds it counts as down, and its partitions are reported. Its log says why the lease was lost.',
  needs: ['metadata', 'nodes'],
  check: (snapshot) =>
    [...snapshot.nodes, ...snapshot.failedNodes]
      .filter(([node]) => absenceOf(node, snapshot) === 'withoutLease' && contactWith(node, snapshot) === 'late')
      .map(([node, {source}]) => ({
        subject: ofNode(node),
        message: say('VC159'),
        evidence: [evidence(source, {lease: null})],
        next: `vearchctl node logs ${node}`,
      })),
})
