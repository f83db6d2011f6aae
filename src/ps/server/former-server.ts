/**
 * Detects that an empty server has started in the place of one that had replicas. If a disk is not mounted or a data directory was
 * moved, a start creates a new server there, and the replicas are missing until the directory is back.
 */
import type {Partition} from '../../entity/partition.js'
import {type Sentence, sentence} from '../../entity/sentence.js'
import type {Server, StartedServer} from '../../entity/server.js'
import type {MetaRepository} from '../../meta/repository.js'

const readTimeoutMs = 2_000

interface EmptyServer extends Pick<Server, 'name' | 'ip' | 'rpc_port'> {
  readonly directory: string
}

/** Null if no former server here had replicas, or if the metadata cannot be read. */
export async function formerServerWarning(
  {name, ip, rpc_port, directory}: EmptyServer,
  repository: MetaRepository,
  signal: AbortSignal,
): Promise<Sentence | null> {
  const {keys} = repository
  const call = {signal, timeoutMs: readTimeoutMs}
  try {
    const started = await repository.list<StartedServer>(keys.startedServerPrefix, call)
    const former = started.items.flatMap(({key, value}) => {
      const parsed = keys.parse(key)
      const isHere = value.ip === ip && value.rpc_port === rpc_port && value.data[0] === directory
      return isHere && parsed.kind === 'startedServer' && parsed.id !== name ? [parsed.id] : []
    })
    if (former.length === 0) return null
    const {items} = await repository.list<Partition>(keys.partitionPrefix, call)
    const last = former.findLast((id) => items.some(({value}) => (value.replicas ?? []).includes(id)))
    if (last === undefined) return null
    return sentence`node ${name} has no data in ${directory}, where node ${last} had its replicas: if the disk is not mounted or the directory was moved, stop this server, put the directory back and start again; if the data is lost, run vearchctl node replace ${last} --to ${name}`
  } catch {
    return null
  }
}
