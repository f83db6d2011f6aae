/** Finds out which partition servers a router or a master cannot reach. An operator's machine may reach them all the same. */
import type {NodeId} from '../entity/ids.js'
import type {UnreachedServer} from '../entity/report.js'
import {toCodedError} from '../errors/coded-error.js'
import type {LiveView} from '../meta/live-view.js'
import type {PsCaller} from './ps-api.js'

/** Well below the time that commands give a router or a master. */
const timeoutMs = 500

/** Pings every registered server. One that is only late counts if the last request of a client did not reach it either. */
export async function unreachedServers(
  view: LiveView,
  rpc: PsCaller,
  replicas?: {isFaulty(node: NodeId): boolean; markReached(node: NodeId): void},
): Promise<readonly UnreachedServer[]> {
  const found = [...view.servers.values()].map(async ({name, ip, rpc_port}): Promise<UnreachedServer[]> => {
    const place = {node: name, host: ip, port: rpc_port}
    try {
      await rpc.call(place, 'ping', {}, {timeoutMs})
      replicas?.markReached(name)
      return []
    } catch (thrown) {
      const {errorName, detail, outcome} = toCodedError(thrown)
      const isSlow = errorName === 'TIMEOUT' || errorName === 'SERVICE_UNAVAILABLE'
      // A ping that could not even be sent has found no connection.
      const late = isSlow && (errorName !== 'TIMEOUT' || outcome === 'unknown')
      return isSlow && !replicas?.isFaulty(name) ? [] : [{node_id: name, error: detail, late}]
    }
  })
  return (await Promise.all(found)).flat()
}
