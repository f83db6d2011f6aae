/** Columns of each pane. The most important ones come first, because a narrow screen shows only as many as fit. */

import type {ClusterSnapshot} from '../../admin/snapshot/cluster-snapshot.js'
import {requestsOf} from '../../admin/snapshot/states/symptoms.js'
import {type NodeLine, nodeLines} from '../../admin/topics/nodes/node-line.js'
import {type ProcessLine, processLines} from '../../admin/topics/nodes/process-line.js'
import {type PartitionLine, partitionLines} from '../../admin/topics/partitions/partition-line.js'
import {type RateFigures, type RouterFigures, rateFigures} from '../../admin/topics/requests/rate-figures.js'
import {fieldColumns, type Result, type View} from '../output/view.js'
import {rateColumns, routerFiguresView} from '../views/node-stats-view.js'
import {nodeTones} from '../views/node-view.js'
import {partitionTones} from '../views/partition-view.js'
import type {TopPane} from './top-state.js'

const nodeView: View<NodeLine & RateFigures> = {
  name: ({id}) => String(id),
  columns: {
    id: {get: ({id}) => id},
    state: {get: ({state}) => state, tone: ({state}) => (state === 'stopped' ? 'uncertain' : nodeTones[state])},
    parts: {get: ({partitions}) => partitions},
    ...fieldColumns('leaders', 'docs'),
    'mem%': {get: ({memoryPercent}) => memoryPercent},
    'disk%': {get: ({diskPercent}) => diskPercent},
    lag: {get: ({lag}) => lag},
    ...rateColumns,
    address: {get: ({address}) => address, narrow: 'hide'},
    'lease-ttl': {get: ({leaseTtl}) => leaseTtl, narrow: 'hide'},
    zone: {get: ({zone}) => zone, wide: true},
    rack: {get: ({rack}) => rack, wide: true},
    pool: {get: ({pool}) => pool, wide: true},
    version: {get: ({version}) => version, wide: true},
  },
}

const partitionView: View<PartitionLine & RateFigures> = {
  name: ({id}) => String(id),
  columns: {
    id: {get: ({id}) => id},
    state: {get: ({state}) => state, tone: ({state}) => partitionTones[state]},
    ...fieldColumns('leader', 'docs', 'lag', 'bytes', 'index', 'db', 'space'),
    ...rateColumns,
    ...fieldColumns('replicas'),
    unreachable: {get: ({unreachable}) => unreachable, wide: true},
    term: {get: ({term}) => term, wide: true},
    commit: {get: ({commit}) => commit, wide: true},
    applied: {get: ({applied}) => applied, wide: true},
    path: {get: ({path}) => path, wide: true},
  },
}

const masterView: View<ProcessLine> = {
  name: ({name}) => name,
  columns: {
    ...fieldColumns('name'),
    state: {get: ({state}) => state, tone: ({state}) => (state === 'announced' ? 'uncertain' : nodeTones[state])},
    ...fieldColumns('address', 'version'),
  },
}

/** All rows of a pane, unsorted. */
export type PaneRows = Pick<Result<unknown>, 'rows' | 'view'>

/** The routers are not part of a snapshot. */
export function paneRows(pane: TopPane, snapshot: ClusterSnapshot, routers: readonly RouterFigures[] = []): PaneRows {
  return {
    rows: {nodes: busyNodes, partitions: busyPartitions, routers: () => routers, masters: masterLines}[pane](snapshot),
    view: paneView(pane),
  }
}

export function paneView(pane: TopPane): View<unknown> {
  return {nodes: nodeView, partitions: partitionView, routers: routerFiguresView, masters: masterView}[
    pane
  ] as View<unknown>
}

function busyNodes(snapshot: ClusterSnapshot): (NodeLine & RateFigures)[] {
  return nodeLines(snapshot).map((line) => {
    const answer = snapshot.nodes.get(line.id)
    return {...line, ...rateFigures(answer?.answered === true ? answer.value.stats?.requests : undefined)}
  })
}

function busyPartitions(snapshot: ClusterSnapshot): (PartitionLine & RateFigures)[] {
  return partitionLines(snapshot).map((line) => {
    const observed = snapshot.partitions.get(line.id)
    return {...line, ...rateFigures((observed && requestsOf(observed)) ?? undefined)}
  })
}

function masterLines(snapshot: ClusterSnapshot): ProcessLine[] {
  return processLines(snapshot).filter(({role}) => role === 'master')
}
