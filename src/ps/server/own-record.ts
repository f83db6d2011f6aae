/**
 * Decides whether the metadata's record of a server with this node's id is this node's own.
 *
 * A record that an earlier run of this server left behind has the same address and is taken over. A record with another
 * address has two possible reasons. Either it is left over too and disappears with its lease, or a second server runs
 * with the same id; the record then stays, and this server must not start.
 */

import type {NodeId} from '../../entity/ids.js'
import {sentence} from '../../entity/sentence.js'
import type {Server} from '../../entity/server.js'
import type {Env} from '../../env/env.js'
import {CodedError, tolerating} from '../../errors/coded-error.js'
import {decodeRecord, type MetaRepository} from '../../meta/repository.js'
import type {KeyValue} from '../../meta/store.js'

type Address = Pick<Server, 'ip' | 'rpc_port'>

const pollMs = 200
/** The grace period beyond the lease's TTL, because etcd expires leases about every half second. */
const leaseGraceMs = 2_000

/**
 * Waits while the metadata cannot be reached, and until a record that an earlier run left behind has expired. Errors:
 * NODE_ID_LIVE_ELSEWHERE.
 */
export async function whenIdIsFree(
  repository: MetaRepository,
  self: Address & Pick<Server, 'name'>,
  ttlSeconds: number,
  {clock}: Pick<Env, 'clock'>,
  signal: AbortSignal,
): Promise<void> {
  const key = repository.keys.server(self.name)
  const endsAt = clock.nowMs() + ttlSeconds * 1_000 + leaseGraceMs
  for (;;) {
    const held = await repository.store.get(key, {signal}).catch(tolerating('META_UNREACHABLE', undefined))
    if (held === null || (held !== undefined && isSameServer(held, self))) return
    if (held !== undefined && clock.nowMs() >= endsAt) throw liveElsewhere(repository, self.name)
    await clock.sleep(pollMs, signal)
  }
}

/**
 * Whether the record was written by a server with the same address, that is, by an earlier run of this server. A record that cannot
 * be decoded counts as such.
 */
export function isSameServer(held: Pick<KeyValue, 'value'>, {ip, rpc_port}: Address): boolean {
  try {
    const record = decodeRecord<Server>(held.value)
    return record.ip === ip && record.rpc_port === rpc_port
  } catch {
    return true
  }
}

export function liveElsewhere({keys}: MetaRepository, id: NodeId, cause?: CodedError): CodedError {
  const detail = sentence`another server is already registered as node ${id}: ${keys.server(id)}`
  const hint = sentence`Two servers use the same data directory, or copies of it. Stop one of them.`
  return new CodedError('NODE_ID_LIVE_ELSEWHERE', detail, {hint, cause})
}
