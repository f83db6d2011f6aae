/** Predicts the next actions of Vearch's automatic jobs after a restoration: which data they would delete, and where. */

import {Buffer} from 'node:buffer'
import type {NodeId} from '../../../entity/ids.js'
import {ContentReading, clusterKeyValues, sourceOf} from '../../../meta/reading.js'
import {type AutomaticAction, type Loss, nextAutomaticActions} from '../../plan/blast-radius.js'
import type {Listing} from '../../session/listing.js'
import {asWritten, metadataOf} from '../../session/records/metadata-reader.js'
import type {Session} from '../../session/session.js'
import {type ClusterSnapshot, clusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import {isForgotten} from '../../snapshot/older-metadata.js'
import type {PreparedChange} from './record-change.js'

/** `docs` and `bytes` are also null if nothing is lost. */
export interface Consequence extends Loss, Pick<AutomaticAction, 'job' | 'does'> {
  readonly subject: string
  readonly node: NodeId | null
  /** False if the action is already due with the current metadata. */
  readonly isNew: boolean
}

const noLoss: Loss = {docs: null, bytes: null, isLastCopy: false}

/**
 * Combines the restored metadata with what the servers of the live cluster hold. The exit status is `critical` if the restoration
 * would cause the loss of a last copy, and `degraded` if it would cause any other action that is not already due.
 */
export async function simulateRestore(session: Session, {changes}: PreparedChange): Promise<Listing<Consequence>> {
  const live = await session.reading()
  const kvs = await clusterKeyValues(live)
  for (const {key, before, after} of changes) {
    if (after === null) kvs.delete(key)
    else kvs.set(key, before === null ? asWritten(key, Buffer.from(after)) : {...before, value: Buffer.from(after)})
  }
  const restored = new ContentReading(live.keys, `${live.place}, restored`, {revision: live.revision, kvs})
  const now = await collectSnapshot(session)
  const then = clusterSnapshot({...now, metadata: metadataOf(restored, kvs.values())})
  const isAlready = new Set(nextAutomaticActions(now).map(nameOf))
  const rows = nextAutomaticActions(then).map(
    (action): Consequence => ({
      job: action.job,
      does: action.does,
      subject: subjectOf(action),
      node: 'node' in action ? action.node : null,
      ...('loses' in action ? action.loses : noLoss),
      isNew: !isAlready.has(nameOf(action)),
    }),
  )
  const fresh = rows.filter(({isNew}) => isNew)
  const exit = fresh.some(({isLastCopy}) => isLastCopy) ? 'critical' : fresh.length > 0 ? 'degraded' : 'ok'
  const silent = [...now.metadata.startedServers.keys()].filter((node) => now.nodes.get(node)?.answered !== true)
  const unknown = silent.map((node) => `node ${node} does not respond, so what it would lose is not known`)
  const warnings = [...unknown, ...reverted(now, then)]
  return {rows, source: sourceOf(live), warnings, exit: exit === 'ok' && warnings.length > 0 ? 'partial' : exit}
}

/**
 * The spaces and moves that the restoration takes back, which the records show even while the servers are stopped. If the records
 * are lost, only running servers show what is newer than the file.
 */
export function* reverted(now: ClusterSnapshot, then: ClusterSnapshot): Iterable<string> {
  for (const [id, {value}] of now.metadata.spaces) {
    if (then.metadata.spaces.has(id)) continue
    yield `the file lacks the space ${value.name}, so after the restore no request reaches its documents`
  }
  for (const [id, {value}] of now.metadata.partitions) {
    const [is, was] = [value.replicas ?? [], then.metadata.partitions.get(id)?.value.replicas]
    if (was === undefined || is.every((node) => was.includes(node))) continue
    yield `partition ${id} is on nodes ${is.join(', ')}, but the file has it on ${was.join(', ')}`
  }
  for (const [id, observed] of now.partitions) {
    const isStored = [...observed.replicas.values()].some((replica) => replica.unopened ?? replica.info)
    if (isStored && isForgotten(observed) && isForgotten(then.partitions.get(id)))
      yield `a server has partition ${id}, but the file lacks it, so no request will reach its documents`
  }
}

function nameOf(action: AutomaticAction): string {
  return `${action.job} ${action.does} ${subjectOf(action)} ${'node' in action ? action.node : ''}`
}

function subjectOf(action: AutomaticAction): string {
  if (action.does !== 'delete space') return `partition ${action.partition}`
  return `space ${action.space} (${action.partitions.map((id) => `partition ${id}`).join(', ')})`
}
