/**
 * `node list --live`: every process that any source names, with its own report. This file is loaded only for that
 * option.
 */
import type {Listing} from '../../session/listing.js'
import type {Session} from '../../session/session.js'
import {originOf, unreachableWarnings} from '../../snapshot/cluster-snapshot.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import type {AskedState} from '../../snapshot/states/node-state.js'
import {matchesNodeFilter, type NodeFilter, type NodeRow} from './list-nodes.js'
import {type NodeLine, nodeLines} from './node-line.js'
import {type ProcessLine, processLines} from './process-line.js'

export interface AskedNode
  extends Omit<NodeLine, 'id' | 'role' | 'state' | 'partitions' | 'leaders'>,
    Pick<NodeRow, 'id' | 'role' | 'partitions' | 'leaders'> {
  readonly state: AskedState
}

export async function listAskedNodes(session: Session, filter: NodeFilter<AskedState>): Promise<Listing<AskedNode>> {
  const snapshot = await collectSnapshot(session, {canUseRemembered: true})
  const servers = nodeLines(snapshot).map((line) => ({...line, id: String(line.id)}))
  const nodes: AskedNode[] = [...processLines(snapshot).map(withoutServer), ...servers]
  const rows = nodes.filter((node) => matchesNodeFilter(node, filter))
  return {rows, source: originOf(snapshot), warnings: unreachableWarnings(snapshot)}
}

function withoutServer({name, ...line}: ProcessLine): AskedNode {
  return {
    ...line,
    id: name,
    failedAt: null,
    zone: null,
    rack: null,
    pool: null,
    partitions: null,
    leaders: null,
    docs: null,
    memoryPercent: null,
    diskPercent: null,
    lag: null,
  }
}
