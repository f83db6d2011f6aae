import type {NodeId} from '../../entity/ids.js'
import {jsonOrNull} from '../../entity/json.js'
import type {Partition} from '../../entity/partition.js'
import type {PartitionInfo, QuarantinedReplica, ServerStats} from '../../entity/report.js'
import type {Server} from '../../entity/server.js'
import type {PsMethod, PsRequest} from '../../rpc/ps-api.js'
import {type Call, type Dependencies, liveServers} from '../dependencies.js'
import {callServer, onEach, reportTimeoutMs} from './partition-servers.js'

export interface ServerReport {
  readonly server: Server
  readonly partitions?: readonly PartitionInfo[]
  readonly error?: string
}

export interface QuarantineList {
  readonly count: number
  readonly replicas: readonly (QuarantinedReplica & {readonly node_id: NodeId})[]
  /** The servers that could not be asked, with their errors. */
  readonly errors?: readonly string[]
}

/** Lists what the partition servers report about themselves, and the partitions and routers of the metadata. */
export class Servers {
  constructor(private readonly dependencies: Dependencies) {}

  /** Lists all live servers, or those of `ids`. */
  async list(ids: readonly number[], call: Call) {
    const live = await liveServers(this.dependencies, call)
    const wanted = ids.length === 0 ? live : live.filter(({name}) => ids.includes(name))
    const outcomes = await this.#ask(wanted, 'partitionInfo', {partitionIds: [], detail: false}, call)
    const servers = outcomes.map(
      (one): ServerReport =>
        one.ok ? {server: one.item, partitions: one.value.partitions} : {server: one.item, error: one.error.message},
    )
    return {count: servers.length, servers}
  }

  /** Lists the replicas that live servers have quarantined instead of deleting them. */
  async quarantined(call: Call): Promise<QuarantineList> {
    const outcomes = await this.#ask(await liveServers(this.dependencies, call), 'asideReplicas', {}, call)
    const replicas = outcomes.flatMap((one) =>
      one.ok ? one.value.replicas.map((replica) => ({node_id: one.item.name, ...replica})) : [],
    )
    const errors = outcomes.flatMap((one) => (one.ok ? [] : [`node:[${one.item.name}]: ${one.error.message}`]))
    return {count: replicas.length, replicas, ...(errors.length === 0 ? {} : {errors})}
  }

  /** A server that does not answer is listed with status 500 and its error. */
  async stats(call: Call): Promise<ServerStats[]> {
    const outcomes = await this.#ask(await liveServers(this.dependencies, call), 'stats', {}, call)
    return outcomes.map((one) => (one.ok ? one.value : {...noStats, ip: one.item.ip, err: one.error.message}))
  }

  /**
   * Yields the partitions as pieces of one JSON text. The store is read page by page, so that only one page is in
   * memory. A value is passed on as it is stored, which keeps its 64-bit numbers exact. A value that is not JSON is left
   * out.
   */
  async *partitions({signal}: Call): AsyncGenerator<string> {
    const {store, keys} = this.dependencies.repository
    const text = new TextDecoder()
    let before = '['
    for await (const {kvs} of store.pages(keys.partitionPrefix, {signal})) {
      const values = kvs.map(({value}) => text.decode(value)).filter(isPartitionRecord)
      if (values.length === 0) continue
      yield before + values.join(',')
      before = ','
    }
    yield before === '[' ? '[]' : ']'
  }

  /** The IPs of the routers, as in Vearch, which has one on each machine. */
  async routers(call: Call): Promise<string[]> {
    const addresses = await routerAddresses(this.dependencies, call)
    return [...new Set(addresses.map((address) => address.replace(/:\d+$/, '')))]
  }

  /** The addresses of the routers that were started and not stopped, and have no lease. */
  async unregisteredRouters({signal}: Call): Promise<string[]> {
    const {store, routers, keys} = this.dependencies.view
    const {kvs} = await store.range(keys.startedRouterPrefix, {signal})
    return kvs.map(({key}) => key.slice(keys.startedRouterPrefix.length)).filter((address) => !routers.has(address))
  }

  #ask<M extends PsMethod>(servers: readonly Server[], method: M, request: PsRequest<M>, call: Call) {
    return onEach(servers, (server) => callServer(this.dependencies, server, method, request, call, reportTimeoutMs))
  }
}

export async function routerAddresses({repository: {store, keys}}: Dependencies, {signal}: Call): Promise<string[]> {
  const {kvs} = await store.range(keys.routerPrefix, {signal})
  return kvs.map(({value}) => new TextDecoder().decode(value))
}

function isPartitionRecord(text: string): boolean {
  return typeof (jsonOrNull(text) as Partition | null)?.id === 'number'
}

const noUsage = {total_in_bytes: 0, free_in_bytes: 0, used_in_bytes: 0, used_percent: 0}
const noStats: ServerStats = {
  status: 500,
  ip: '',
  labels: [],
  mem: noUsage,
  swap: noUsage,
  fs: {...noUsage, paths: []},
  cpu: {total_in_bytes: 0, user_percent: 0, sys_percent: 0, io_wait_percent: 0, idle_percent: 0},
  net: {in_pre_second: 0, out_pre_second: 0, connect: 0},
  gc: {calls: 0, routines: 0, count: 0, count_percent: 0, pause_nanoseconds: 0, pause_percent: 0},
}
