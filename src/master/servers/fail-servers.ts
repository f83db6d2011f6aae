import type {NodeId} from '../../entity/ids.js'
import type {FailServer} from '../../entity/server.js'
import {CodedError} from '../../errors/coded-error.js'
import type {Call, Dependencies} from '../dependencies.js'
import type {SpaceRemoval} from '../spaces/space-removal.js'

/**
 * Servers that held partitions when their lease ended. The reconciler writes these records; this service lists and
 * deletes them.
 */
export class FailServers {
  constructor(
    private readonly dependencies: Dependencies,
    private readonly removal: SpaceRemoval,
  ) {}

  async list(call: Call): Promise<{count: number; fail_servers: FailServer[]}> {
    const {items} = await this.dependencies.repository.failServers(call)
    return {count: items.length, fail_servers: items.map(({value}) => value)}
  }

  /**
   * Deletes the records of a node that will not come back. Before that, removed spaces stop waiting for the node to delete its
   * replicas: otherwise the reconciler would record the node as failed again.
   */
  async delete(node: NodeId, call: Call): Promise<{nodeID: string}> {
    const {repository, view} = this.dependencies
    const {keys, store} = repository
    const key = keys.failServer(node)
    // If the server is up again, its start record and its cordon must stay.
    const known = view.servers.has(node) ? [] : [keys.startedServer(node), keys.cordon(node)]
    // The failure record of a server without replicas is deleted automatically, so any of the keys counts.
    const found = await Promise.all([key, ...known].map((each) => store.get(each, call)))
    if (found.every((record) => record === null))
      throw new CodedError('PARTITION_SERVER_NOT_EXIST', `fail server:[${node}]`)
    await this.removal.forgetNode(node, call)
    await store.transact({then: [key, ...known].map((each) => ({type: 'delete', key: each}))}, call)
    return {nodeID: String(node)}
  }
}
