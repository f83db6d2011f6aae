/**
 * A live cluster of separate processes with one space, for tests that cause a fault and then ask the tool about it as an
 * operator would.
 */
import {readFile} from 'node:fs/promises'
import {type ClusterShape, TestCluster, type TestSpace} from '../harness/cluster.js'
import type {CliRun} from '../harness/run-cli.js'
import {Operator} from './operator.js'

const count = 100

export class ClusterUnderFault {
  private constructor(
    readonly cluster: TestCluster,
    readonly operator: Operator,
  ) {}

  /** Starts a cluster in which `health` says OK. Its space has two partitions with up to three replicas. */
  static async start(shape: ClusterShape = {}, space: Partial<TestSpace> = {}): Promise<ClusterUnderFault> {
    const cluster = await TestCluster.start({ps: 3, ...shape})
    const under = new ClusterUnderFault(cluster, await Operator.with(cluster.conf))
    const replica_num = Math.min(3, cluster.servers.length)
    await cluster.createSpace({name: 'items', partition_num: 2, replica_num, dimension: 2, ...space})
    const documents = Array.from({length: count}, (_, at) => ({_id: `d${at}`, v: [at, 1]}))
    await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: 'items', documents})
    await under.operator.says(['health'], /OK/)
    return under
  }

  /** The servers that hold a replica of the partition. */
  async holders(partition: number): Promise<TestCluster['servers']> {
    const run = await this.operator.run('partitions', 'list', '--output', 'json')
    const {data} = JSON.parse(run.stdout) as {data: readonly {id: number; replicas: readonly number[]}[]}
    const nodes = data.find(({id}) => id === partition)?.replicas ?? []
    const ids = await Promise.all(this.cluster.servers.map((server) => this.nodeIdOf(server)))
    return this.cluster.servers.filter((_, at) => nodes.includes(ids[at] ?? 0))
  }

  /** Null if the server is not registered. */
  async nodeIdOf({conf}: TestCluster['servers'][number]): Promise<number | null> {
    const {servers} = await this.cluster.ask<{servers: {server: {name: number; rpc_port: number}}[]}>('GET', '/servers')
    const text = await readFile(conf, 'utf8')
    return servers.find(({server}) => text.includes(`rpc_port = ${server.rpc_port}\n`))?.server.name ?? null
  }

  /** The ids of the given documents that can be read now; by default of those that `start` wrote. */
  async documents(document_ids = Array.from({length: count}, (_, at) => `d${at}`)): Promise<string[]> {
    const query = {db_name: 'db', space_name: 'items', document_ids, limit: count}
    const {body} = await this.cluster.request('POST', '/document/query', query)
    const {documents = []} = Object(body.data) as {documents?: readonly {_id?: string}[]}
    return documents.flatMap(({_id}) => _id || [])
  }

  run(...args: readonly string[]): Promise<CliRun> {
    return this.operator.run(...args)
  }

  says(args: readonly string[], pattern: RegExp): Promise<CliRun> {
    return this.operator.says(args, pattern)
  }

  async stop(): Promise<void> {
    await this.cluster.stop()
    await this.operator.leave()
  }
}
