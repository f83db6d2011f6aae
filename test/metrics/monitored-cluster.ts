/** Nodes with a monitoring port for each role. */
import {mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {basic, NodeProcess, request} from '../harness/cluster.js'
import {freePorts} from '../harness/etcd.js'
import {until} from '../harness/until.js'

const startMs = 90_000
const signkey = 'a key for tests'
const names = {db_name: 'db', space_name: 'items'}

export class MonitoredCluster {
  private constructor(
    readonly directory: string,
    readonly router: number,
    readonly master: number,
    /** The first has a master and a router, and a partition server unless there are others. */
    readonly nodes: readonly NodeProcess[],
    readonly monitors: readonly number[],
    readonly etcd: string,
  ) {}

  /** With `servers` above 0, these partition servers have processes of their own. */
  static async start(servers = 0, {withAuth = false} = {}): Promise<MonitoredCluster> {
    const directory = await mkdtemp(join(tmpdir(), 'metrics-test-'))
    const ports = await freePorts(6 + 4 * (servers + 1))
    const port = () => ports.pop() ?? 0
    const [api, client, peer, router, ofMaster, ofRouter] = [port(), port(), port(), port(), port(), port()]
    const monitors = [ofMaster, ofRouter]
    const write = async (name: string) => {
      const conf = join(directory, `${name}.toml`)
      const ofServer = port()
      monitors.push(ofServer)
      await writeFile(
        conf,
        `[global]
name = "test"
data = ["${directory}/${name}"]
log = "${directory}/${name}-logs"
signkey = "${signkey}"
skip_auth = ${!withAuth}
[[masters]]
name = "m1"
address = "127.0.0.1"
api_port = ${api}
etcd_client_port = ${client}
etcd_peer_port = ${peer}
monitor_port = ${ofMaster}
[router]
port = ${router}
monitor_port = ${ofRouter}
[ps]
rpc_port = ${port()}
raft_heartbeat_port = ${port()}
raft_replicate_port = ${port()}
monitor_port = ${ofServer}
ps_heartbeat_timeout = 5
`,
      )
      return conf
    }
    const first = new NodeProcess('m1', [
      ...(servers === 0 ? ['all'] : ['master', 'router']),
      '--conf',
      await write('m1'),
    ])
    if (servers > 0) monitors.pop()
    const nodes = [first]
    for (let at = 1; at <= servers; at++)
      nodes.push(new NodeProcess(`ps${at}`, ['ps', '--conf', await write(`ps${at}`)]))
    for (const node of nodes) node.start()
    const cluster = new MonitoredCluster(directory, router, api, nodes, monitors, `127.0.0.1:${client}`)
    const isReady = (monitor: number) =>
      fetch(`http://127.0.0.1:${monitor}/ready`).then(
        ({status}) => status === 200,
        () => false,
      )
    const areReady = async () => (await Promise.all(monitors.map(isReady))).every(Boolean)
    try {
      await until('every node is ready', areReady, startMs)
    } catch (thrown) {
      await cluster.stop()
      throw new Error(`${(thrown as Error).message}\n${nodes.map(({output}) => output.slice(-2_000)).join('\n')}`)
    }
    return cluster
  }

  /** Creates a space with one document. */
  async fill(replicas: number): Promise<void> {
    const index = {name: 'v', type: 'HNSW', params: {metric_type: 'L2'}}
    const fields = [{name: 'v', type: 'vector', dimension: 2, index}]
    await this.ask('/dbs/db')
    await this.ask('/dbs/db/spaces', {name: 'items', partition_num: 1, replica_num: replicas, fields})
    await this.ask('/document/upsert', {...names, documents: [{_id: 'a', v: [1, 0]}]})
  }

  async search(): Promise<void> {
    const vectors = [{field: 'v', feature: [1, 0]}]
    await this.ask('/document/search', {...names, vectors, index_params: {efSearch: 90}, limit: 1})
  }

  /** As an operator does it. A full disk has the same effect. */
  async closeToWrites(): Promise<void> {
    await this.ask('/partitions/resource_limit', {...names, resource_exhausted: true})
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.end('SIGKILL')))
    await rm(this.directory, {recursive: true, force: true, maxRetries: 5})
  }

  async ask(path: string, body?: unknown): Promise<unknown> {
    const {status, body: answer} = await request(
      `http://127.0.0.1:${this.router}`,
      'POST',
      path,
      body,
      basic('root', signkey),
    )
    if (status !== 200 || answer.code !== 0) throw new Error(`${path}: ${JSON.stringify(answer)}`)
    return answer.data
  }
}
