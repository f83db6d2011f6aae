/** A starting server's use of the id sequences: it allocates an unused node id, and raises them to the ids that it holds. */
import type {NodeId} from '../../entity/ids.js'
import type {Env} from '../../env/env.js'
import {type HighestIds, highestStoredIds} from '../../meta/highest-ids.js'
import {sequences} from '../../meta/keys.js'
import {type MetaRepository, unchanged} from '../../meta/repository.js'
import {lastIdIn, Sequence} from '../../meta/sequence.js'
import {whenReachable} from '../../meta/when-reachable.js'
import {idsOnServers, idsTimeoutMs} from '../../rpc/ids-on-servers.js'
import type {PsCaller} from '../../rpc/ps-api.js'
import {takeNamedId} from './named-id.js'

/** Each conflict means that another process has allocated an id meanwhile. */
const conflictsMax = 100

/**
 * Waits until the metadata can be reached, because a new server cannot continue without an id. With an id that the
 * operator chose it fails at once instead.
 */
export async function takeNodeId(
  {
    env,
    repository,
    namedId,
  }: {readonly env: Env; readonly repository: MetaRepository; readonly namedId?: NodeId | undefined},
  rpc: PsCaller,
  signal: AbortSignal,
): Promise<number> {
  const {store, keys} = repository
  const held = async () => {
    const servers = (await repository.servers({signal})).items.map(({value}) => value)
    const {highest} = await idsOnServers(servers, ({name: node, ip: host, rpc_port: port}, method, request) =>
      rpc.call({node, host, port}, method, request, {timeoutMs: idsTimeoutMs, signal}),
    )
    return highest.node
  }
  if (namedId !== undefined) return takeNamedId(repository, namedId, signal, await held())
  const ids = new Sequence(store, keys.sequence('node'), env.failpoints)
  const take = async () => {
    const above = Math.max(await held(), (await highestStoredIds(store, keys, {signal})).node)
    return ids.allocate(1, {signal, above})
  }
  return whenReachable(take, env, ({message}) => env.log.warn('ps.identity.retry', {error: message}), signal)
}

/**
 * Raises the sequences that are behind these ids, so that they stay taken while the server is down, and returns their names.
 * A sequence that is not a number is left to `doctor`.
 */
export async function raiseSequences(
  {store, keys}: MetaRepository,
  held: HighestIds,
  signal: AbortSignal,
): Promise<readonly string[]> {
  for (let conflict = 0; conflict < conflictsMax; conflict++) {
    const read = sequences.map((name) => ({type: 'get', key: keys.sequence(name)}) as const)
    const {results} = await store.transact({then: read}, {signal})
    const behind = sequences.flatMap((name, position) => {
      const result = results[position]
      const kv = result?.type === 'get' ? result.kv : null
      const isBehind = (lastIdIn(kv) ?? held[name]) < held[name]
      return isBehind ? {name, key: keys.sequence(name), modRevision: kv?.modRevision ?? 0} : []
    })
    if (behind.length === 0) break
    const then = behind.map(({name, key}) => ({type: 'put', key, value: String(held[name])}) as const)
    const {succeeded} = await store.transact({compare: behind.map(unchanged), then}, {signal})
    if (succeeded) return behind.map(({name}) => name)
  }
  return []
}
