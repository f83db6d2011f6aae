import {texts} from '../../messages/message.js'
import {canRun} from '../../session/product/capabilities.js'
import {productOf} from '../../session/product/product.js'
import {isAlive} from '../../snapshot/cluster-snapshot.js'
import {leadersByNode, replicasByNode} from '../../snapshot/replica-facts.js'
import {doctorCheck, ofCluster, recordEvidence} from '../finding.js'
import {canImprove, poolsOf} from '../placement/balance.js'

const say = texts({
  'VC122.replicas': 'node {node} has {most} {most|replica|replicas}, node {other} has {least} (pool {pool})',
  'VC122.leaders': 'node {node} leads {most} {most|partition|partitions}, node {other} leads {least} (pool {pool})',
})

/**
 * A pool is skewed if the fullest node has more than `skewFactor` times the average and at least `differenceMin` more
 * than the emptiest.
 */
const skewFactor = 1.5
const differenceMin = 3

export const vc122 = doctorCheck({
  code: 'VC122',
  group: 'resources',
  severity: 'note',
  title: 'load is unbalanced',
  explanation:
    'A server with many more replicas or leaders than the others is a bottleneck, and losing it has the largest impact. Vearch does not move replicas by itself: rebalance.',
  needs: ['metadata', 'nodes'],
  *check(snapshot) {
    const replicas = replicasByNode(snapshot)
    // Servers that are down come first, and their return changes the balance.
    if ([...replicas.keys()].some((node) => !isAlive(snapshot, node))) return
    const counts = {count: replicas, leaders: leadersByNode(snapshot)}
    for (const [pool, nodes] of poolsOf(snapshot)) {
      for (const by of ['count', 'leaders'] as const) {
        const loads = nodes.map((node) => ({node, load: counts[by].get(node) ?? 0})).sort((a, b) => a.load - b.load)
        const [least, most] = [loads[0], loads.at(-1)]
        if (least === undefined || most === undefined) continue
        const average = loads.reduce((sum, {load}) => sum + load, 0) / loads.length
        if (most.load <= average * skewFactor || most.load - least.load < differenceMin) continue
        const next = `vearchctl partitions rebalance --by ${by}`
        const canPlan = canRun(productOf(snapshot.metadata), next)
        // Nothing may be able to move: a leader without other replicas, or a server that is full, cordoned or damaged.
        if (canPlan && !canImprove(snapshot, nodes, by)) continue
        const record = snapshot.metadata.servers.get(most.node)
        const numbers = {most: most.load, node: most.node, least: least.load, other: least.node, pool}
        yield {
          subject: ofCluster,
          message: by === 'count' ? say('VC122.replicas', numbers) : say('VC122.leaders', numbers),
          evidence: record === undefined ? [] : [recordEvidence(record, {[by]: most.load})],
          next,
        }
      }
    }
  },
})
