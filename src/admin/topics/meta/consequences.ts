/** Predicts the next actions of Vearch's automatic jobs for given metadata: which data they would delete, and where. */
import type {NodeId, PartitionId} from '../../../entity/ids.js'
import type {MetaReading} from '../../../meta/reading.js'
import {type AutomaticAction, nextAutomaticActions} from '../../plan/blast-radius.js'
import {metadataOf} from '../../session/records/metadata-reader.js'
import type {Session} from '../../session/session.js'
import {clusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'

export interface Consequence {
  readonly job: AutomaticAction['job']
  readonly does: AutomaticAction['does']
  readonly subject: string
  readonly node: NodeId | null
  /** The number of documents that would be lost; null if it is unknown or nothing is lost. */
  readonly docs: number | null
  readonly bytes: number | null
  /** True if no other node is known to have a copy. */
  readonly isLastCopy: boolean
  /** False if the action is already due with the current metadata. */
  readonly isNew: boolean
}

/** The next actions for the metadata `after`, combined with what the servers of the live cluster hold. */
export async function consequencesOf(session: Session, after: MetaReading): Promise<Consequence[]> {
  const now = await collectSnapshot(session)
  const kvs = []
  for await (const kv of after.scan(after.keys.all)) kvs.push(kv)
  const then = clusterSnapshot({...now, metadata: metadataOf(after, kvs)})
  const isAlready = new Set(nextAutomaticActions(now).map(nameOf))
  return nextAutomaticActions(then).map((action) => {
    const loss = 'loses' in action ? action.loses : null
    return {
      job: action.job,
      does: action.does,
      subject: subjectOf(action),
      node: 'node' in action ? action.node : null,
      docs: loss?.docs ?? null,
      bytes: loss?.bytes ?? null,
      isLastCopy: loss?.isLastCopy ?? false,
      isNew: !isAlready.has(nameOf(action)),
    }
  })
}

function nameOf(action: AutomaticAction): string {
  return `${action.job} ${action.does} ${subjectOf(action)} ${'node' in action ? action.node : ''}`
}

function subjectOf(action: AutomaticAction): string {
  const ofPartition = (id: PartitionId) => `partition ${id}`
  if (action.does !== 'delete space') return ofPartition(action.partition)
  const {space, partitions} = action
  return `space ${space} (${partitions.map(ofPartition).join(', ')})`
}
