import type {HighestIds} from '../../../meta/highest-ids.js'
import {type AskServer, idsOnServers} from '../../../rpc/ids-on-servers.js'
import type {Session} from '../../session/session.js'
import {registeredServers, rpcAddress} from './registered.js'

/** The highest ids that the servers hold which are up and answer. */
export async function idsOfServers(session: Session): Promise<HighestIds> {
  const {servers} = await registeredServers(await session.readAnew(), [])
  const ask: AskServer = async (server, method, request) =>
    (await session.nodes()).demand(rpcAddress(server), method, request)
  return (await idsOnServers(servers, ask)).highest
}
