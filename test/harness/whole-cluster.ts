/**
 * A whole cluster in one process, as `node start all` starts it, with embedded metadata, free loopback ports and a
 * given data directory. The program may be any build, and the directory may come from another build: the metadata gets
 * the addresses of the last start.
 */
import {mkdir, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {parseJson, stringifyJson} from '../../src/entity/json.js'
import {basic, binary, NodeProcess} from './cluster.js'
import {freeBase} from './etcd.js'
import {until} from './until.js'

const portsOfOne = 10
/** The exit code of `node start` when another process took a port after it was found free. */
const portInUse = 22
const startsMax = 3
const readyMs = 60_000

export interface WholeClusterOptions {
  /** The directory for `data`, `logs` and `config.toml`. */
  readonly directory: string
  /** The number of partition servers. */
  readonly servers?: number
  /** Whether each partition server has a process of its own. */
  readonly isApart?: boolean
  readonly program?: string
  /** More tables for the configuration. */
  readonly tables?: string
}

export class WholeCluster {
  private constructor(
    readonly process: NodeProcess,
    readonly url: string,
    readonly conf: string,
  ) {}

  /** Resolves when the cluster is ready. */
  static async start({
    directory,
    servers = 1,
    isApart = false,
    program = binary,
    tables = '',
  }: WholeClusterOptions): Promise<WholeCluster> {
    await mkdir(directory, {recursive: true})
    const conf = join(directory, 'config.toml')
    for (let starts = 1; ; starts++) {
      // The router of each process has a port of its own, above that which they share.
      const count = (servers + Number(isApart)) * portsOfOne
      const base = await freeBase(count)
      await writeFile(conf, configuration(directory, base) + tables)
      const args = ['all', isApart ? '--processes' : '--ps', `${servers}`, '--conf', conf]
      const node = new NodeProcess('cluster', args, {VEARCH_ETCD_BIN: '/nonexistent'}, program)
      node.start()
      // The process prints its addresses under this heading when the cluster is ready.
      const isReady = () => /^READY/m.test(node.output)
      await until('the cluster is ready or has ended', () => isReady() || !node.isRunning, readyMs).catch(() => {})
      if (isReady()) return new WholeCluster(node, `http://127.0.0.1:${base + 6}`, conf)
      const code = await node.end('SIGKILL')
      if (code !== portInUse || starts === startsMax) throw new Error(`the cluster did not start:\n${node.output}`)
    }
  }

  /**
   * Sends a request and returns the data of the answer, by default as root. Throws if the request fails. 64-bit
   * integers keep all their digits.
   */
  async ask<T>(method: string, path: string, body?: unknown, authorization = basic('root', signkey)): Promise<T> {
    const response = await fetch(`${this.url}${path}`, {
      method,
      headers: {authorization},
      ...(body === undefined ? {} : {body: stringifyJson(body)}),
    })
    const text = await response.text()
    const answer = parseJson(text) as {readonly code: number; readonly data: T}
    if (answer.code !== 0) throw new Error(`${method} ${path}: ${text}`)
    return answer.data
  }
}

const signkey = 'secret'

function configuration(directory: string, base: number): string {
  return `[global]
name = "whole"
data = [${JSON.stringify(join(directory, 'data'))}]
log = ${JSON.stringify(join(directory, 'logs'))}
level = "info"
signkey = "${signkey}"
skip_auth = false
[[masters]]
name = "m1"
address = "127.0.0.1"
api_port = ${base + 3}
etcd_client_port = ${base + 4}
etcd_peer_port = ${base + 5}
[router]
port = ${base + 6}
[ps]
rpc_port = ${base}
raft_heartbeat_port = ${base + 1}
raft_replicate_port = ${base + 2}
`
}
