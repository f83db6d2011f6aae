/** Asks partition servers for the highest ids that they hold, which the metadata may have forgotten. */
import type {Server} from '../entity/server.js'
import {someAtOnce} from '../env/tasks/some-at-once.js'
import {type HighestIds, noIds, noteIds} from '../meta/highest-ids.js'
import type {PsMethod, PsRequest, PsResponse} from './ps-api.js'

/** How long a caller should wait for one server. */
export const idsTimeoutMs = 2_000
const concurrentMax = 64

export type AskServer = <M extends PsMethod>(server: Server, method: M, request: PsRequest<M>) => Promise<PsResponse<M>>

export interface ServerIds {
  readonly highest: HighestIds
  /** A server that does not answer is passed over, so that it cannot stop the cluster from creating anything. */
  readonly answered: readonly Server[]
}

export async function idsOnServers(servers: readonly Server[], ask: AskServer): Promise<ServerIds> {
  const highest = noIds()
  const answers = await someAtOnce(servers, concurrentMax, (server) => idsOn(server, ask).catch(() => null))
  for (const ids of answers) noteIds(highest, ids ?? {})
  return {highest, answered: servers.filter((_, position) => answers[position] !== null)}
}

async function idsOn(server: Server, ask: AskServer): Promise<Parameters<typeof noteIds>[1]> {
  const {highestIds} = await ask(server, 'ping', {withIds: true})
  if (highestIds !== undefined) return highestIds
  // A server of an earlier version can name its partitions only.
  const {partitions, unopened = []} = await ask(server, 'partitionInfo', {partitionIds: [], detail: false})
  return {partition: [partitions.map(({pid}) => pid), unopened.map(({partition_id}) => partition_id)]}
}
