/**
 * Reserves the node id that an operator chose for a new server.
 *
 * The id comes from the sequence like any other, and the sequence moves up to it, so no other server ever gets the same
 * id. An id at or below the sequence is refused even if its server no longer exists: a machine with that server's data
 * may come back, and only its log knows the votes that were cast under the id. An id above the sequence is refused too
 * if the metadata still mentions it, or if a higher one is in use, because the sequence is then behind.
 */

import type {NodeId, PartitionId} from '../../entity/ids.js'
import {everyPartition} from '../../entity/partition-change.js'
import {sentence, type Text} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import {highestStoredIds} from '../../meta/highest-ids.js'
import {type MetaRepository, unchanged} from '../../meta/repository.js'
import {lastIdIn} from '../../meta/sequence.js'

/** Each conflict means that another server got an id at the same time. */
const conflictsMax = 100

/**
 * `held` is the highest node id that running servers know. Errors: GUARD_FAILED; DATA_CORRUPT; META_UNREACHABLE. If the
 * outcome of META_UNREACHABLE is `unknown`, the id may have been reserved, and is then lost.
 */
export async function takeNamedId(
  repository: MetaRepository,
  id: NodeId,
  signal: AbortSignal,
  held = 0,
): Promise<NodeId> {
  for (let conflict = 0; conflict < conflictsMax; conflict++) if (await take(repository, id, signal, held)) return id
  throw refused(id, 'other servers kept taking ids at the same time', 'start the server again')
}

/** Returns false if the metadata changed meanwhile. */
async function take(repository: MetaRepository, id: NodeId, signal: AbortSignal, held: number): Promise<boolean> {
  const {store, keys} = repository
  const sequence = keys.sequence('node')
  const kv = await store.get(sequence, {signal})
  const allocated = lastIdIn(kv)
  if (allocated === null) {
    throw new CodedError('DATA_CORRUPT', `${sequence} does not contain an id`, {
      hint: 'to repair it: vearchctl repair VC114',
    })
  }
  await assertUnused(repository, id, signal)
  const last = Math.max(allocated, held, (await highestStoredIds(store, keys, {signal})).node)
  if (id <= last) {
    const reason = `ids up to ${last} have already been used, and the earlier server with this id may return`
    throw refused(id, reason, sentence`for a new id, omit --node-id or use --node-id ${last + 1}`)
  }
  const {succeeded} = await store.transact(
    {
      compare: [
        unchanged({key: sequence, modRevision: kv?.modRevision ?? 0}),
        unchanged({key: keys.server(id), modRevision: 0}),
        unchanged({key: keys.failServer(id), modRevision: 0}),
      ],
      then: [{type: 'put', key: sequence, value: String(id)}],
    },
    {signal},
  )
  return succeeded
}

/** Errors: GUARD_FAILED if the metadata has a server or a replica with this id. */
async function assertUnused(repository: MetaRepository, id: NodeId, signal: AbortSignal): Promise<void> {
  const {keys, store} = repository
  const server = await repository.server(id, {signal})
  if (server !== null) {
    const {ip, rpc_port} = server.value
    throw refused(id, `a server with this id is up at ${ip}:${rpc_port}`, sentence`for a new id, omit --node-id`)
  }
  const named = await partitionsThatName(repository, id, signal)
  const hasFailed = (await store.get(keys.failServer(id), {signal})) !== null
  const reasons = [
    ...(hasFailed ? ['the server with this id has failed and has not been recovered'] : []),
    ...(named.length > 0 ? [`partitions ${named.join(', ')} still have replicas on it`] : []),
  ]
  if (reasons.length === 0) return
  const hint = `start this server without --node-id, then run: vearchctl node replace ${id} --to NEW`
  throw refused(id, reasons.join('; '), hint)
}

/** Returns the partitions that list the node, in their own record or in that of their space. */
async function partitionsThatName(
  repository: MetaRepository,
  id: NodeId,
  signal: AbortSignal,
): Promise<readonly PartitionId[]> {
  const [records, spaces] = await Promise.all([repository.partitions({signal}), repository.spaces({signal})])
  const all = [...records.items.map(({value}) => value), ...spaces.items.flatMap(({value}) => everyPartition(value))]
  const naming = new Set(all.flatMap((partition) => ((partition.replicas ?? []).includes(id) ? [partition.id] : [])))
  return [...naming].sort((a, b) => a - b)
}

function refused(id: NodeId, reason: string, hint: Text): CodedError {
  return new CodedError('GUARD_FAILED', sentence`a new server cannot have the id ${id}: ${reason}`, {hint})
}
