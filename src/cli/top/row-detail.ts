/** The lines that Enter opens for a row: what `node show` and `partitions show` print about it. */
import type {Catalogue} from '../../admin/messages/message.js'
import type {ClusterSnapshot} from '../../admin/snapshot/cluster-snapshot.js'
import {nodeCard} from '../../admin/topics/nodes/node-card.js'
import {processCard} from '../../admin/topics/nodes/process-card.js'
import {partitionCard} from '../../admin/topics/partitions/partition-card.js'
import {nodeId, partitionId} from '../../entity/ids.js'
import {CodedError} from '../../errors/coded-error.js'
import {render} from '../output/render.js'
import {nodeCardText, processCardText} from '../views/node-card-view.js'
import {replicaView} from '../views/replica-view.js'
import type {OpenedRow} from './top-state.js'

export interface DetailSource {
  readonly snapshot: ClusterSnapshot
  readonly catalogue: Catalogue
  /** Columns of the screen. */
  readonly width: number
}

/** If the row has disappeared since it was opened, says so. */
export async function rowDetail(row: OpenedRow, source: DetailSource): Promise<readonly string[]> {
  try {
    const text = row.pane === 'partitions' ? await partitionText(row, source) : nodeText(row, source)
    return text.trimEnd().split('\n')
  } catch (thrown) {
    if (thrown instanceof CodedError) return [thrown.detail]
    throw thrown
  }
}

function nodeText({pane, name}: OpenedRow, {snapshot, catalogue}: DetailSource): string {
  if (pane !== 'nodes') return processCardText(processCard(snapshot, name), catalogue)
  return nodeCardText(nodeCard(snapshot, nodeId(Number(name))), catalogue)
}

async function partitionText({name}: OpenedRow, {snapshot, catalogue, width}: DetailSource): Promise<string> {
  const {rows, warnings} = partitionCard(snapshot, partitionId(Number(name)), catalogue)
  const options = {format: 'table', columns: null, headers: true, colors: false, width} as const
  return [...warnings, await render(rows, replicaView, options)].join('\n')
}
