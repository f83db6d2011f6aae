/** Columns of each pane. The most important ones come first, because a narrow screen shows only as many as fit. */

import {type ClusterSnapshot, nodeReport} from '../../admin/snapshot/cluster-snapshot.js'
import {requestsOf} from '../../admin/snapshot/states/symptoms.js'
import {type NodeLine, nodeLines} from '../../admin/topics/nodes/node-line.js'
import {type ProcessLine, processLines} from '../../admin/topics/nodes/process-line.js'
import {type PartitionLine, partitionLines} from '../../admin/topics/partitions/partition-line.js'
import {type RateFigures, type RouterFigures, rateFigures} from '../../admin/topics/requests/rate-figures.js'
import {fieldColumns, tonedColumn, type View, viewOf, wideColumns} from '../output/view.js'
import {rateColumns, routerFiguresView} from '../views/node-stats-view.js'
import {nodeTones} from '../views/node-view.js'
import {partitionTones} from '../views/partition-view.js'
import type {TopPane} from './top-state.js'

const nodeView = viewOf<NodeLine & RateFigures>('id', {
  ...fieldColumns('id'),
  state: {get: ({state}) => state, tone: ({state}) => (state === 'stopped' ? 'uncertain' : nodeTones[state])},
  parts: {get: ({partitions}) => partitions},
  ...fieldColumns('leaders', 'docs'),
  'mem%': {get: ({memoryPercent}) => memoryPercent},
  'disk%': {get: ({diskPercent}) => diskPercent},
  ...fieldColumns('lag'),
  ...rateColumns,
  address: {get: ({address}) => address, narrow: 'hide'},
  'lease-ttl': {get: ({leaseTtl}) => leaseTtl, narrow: 'hide'},
  ...wideColumns('zone', 'rack', 'pool', 'version'),
})

const partitionView = viewOf<PartitionLine & RateFigures>('id', {
  ...fieldColumns('id'),
  state: tonedColumn('state', partitionTones),
  ...fieldColumns('leader', 'docs', 'lag', 'bytes', 'index', 'db', 'space'),
  ...rateColumns,
  ...fieldColumns('replicas'),
  ...wideColumns('unreachable', 'term', 'commit', 'applied', 'path'),
})

const masterView = viewOf<ProcessLine>('name', {
  ...fieldColumns('name'),
  state: {get: ({state}) => state, tone: ({state}) => (state === 'announced' ? 'uncertain' : nodeTones[state])},
  ...fieldColumns('address', 'version'),
})

const panes = {
  nodes: {view: nodeView, rowsOf: busyNodes},
  partitions: {view: partitionView, rowsOf: busyPartitions},
  routers: {view: routerFiguresView, rowsOf: (_: ClusterSnapshot, routers: readonly RouterFigures[]) => routers},
  masters: {view: masterView, rowsOf: (of: ClusterSnapshot) => processLines(of).filter(({role}) => role === 'master')},
}

/** All rows of a pane, unsorted. The routers are not part of a snapshot. */
export function paneRows(pane: TopPane, snapshot: ClusterSnapshot, routers: readonly RouterFigures[] = []) {
  const rows: readonly unknown[] = panes[pane].rowsOf(snapshot, routers)
  return {rows, view: paneView(pane)}
}

export function paneView(pane: TopPane): View<unknown> {
  return panes[pane].view as View<unknown>
}

function busyNodes(snapshot: ClusterSnapshot): (NodeLine & RateFigures)[] {
  return nodeLines(snapshot).map((line) => ({...line, ...rateFigures(nodeReport(snapshot, line.id)?.stats?.requests)}))
}

function busyPartitions(snapshot: ClusterSnapshot): (PartitionLine & RateFigures)[] {
  return partitionLines(snapshot).map((line) => {
    const observed = snapshot.partitions.get(line.id)
    return {...line, ...rateFigures((observed && requestsOf(observed)) ?? undefined)}
  })
}
