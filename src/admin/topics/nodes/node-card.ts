/** `node show`: one server, its partitions, and the findings about them. */

import type {NodeId} from '../../../entity/ids.js'
import {diagnose} from '../../diagnosis/diagnose.js'
import {type Finding, ofNode, subjectText} from '../../diagnosis/finding.js'
import {unknownNode} from '../../session/node-calls.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {type ReplicaLine, replicaLines} from '../partitions/replica-line.js'
import {type NodeLine, nodeLines} from './node-line.js'

export interface NodeCard {
  readonly node: NodeLine
  /** Why the node did not answer; null if it did. */
  readonly silence: string | null
  /** Why the node gets no new replicas; null if it is not cordoned. */
  readonly cordon: {readonly reason: string; readonly since: string} | null
  readonly replicas: readonly ReplicaLine[]
  readonly findings: readonly Finding[]
}

/** Errors: PARTITION_SERVER_NOT_EXIST. */
export function nodeCard(snapshot: ClusterSnapshot, id: NodeId): NodeCard {
  const node = nodeLines(snapshot).find((line) => line.id === id)
  if (node === undefined) throw unknownNode(id)
  const answer = snapshot.nodes.get(id)
  const cordon = snapshot.metadata.cordons.get(id)?.value
  const replicas = [...snapshot.partitions.values()].flatMap((observed) =>
    observed.replicas.has(id) ? replicaLines(observed, snapshot).filter((line) => line.node === id) : [],
  )
  const about = new Set([subjectText(ofNode(id)), ...replicas.map(({partition}) => `partition ${partition}`)])
  return {
    node,
    silence: answer?.answered === false ? answer.noAnswer.detail : null,
    cordon: cordon === undefined ? null : {reason: cordon.reason, since: new Date(cordon.sinceMs).toISOString()},
    replicas,
    findings: diagnose(snapshot).findings.filter(({subject}) => about.has(subjectText(subject))),
  }
}
