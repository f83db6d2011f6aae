/**
 * A real Vearch for tests, if `VEARCH_BIN` names its program: one master, one router, and partition servers, each a process with free ports.
 * Vearch listens on all addresses, and its router needs one besides loopback, so run such tests in a network namespace that has one.
 */
import {type ChildProcess, spawn} from 'node:child_process'
import {once} from 'node:events'
import {mkdir, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {parseJson, stringifyJson} from '../../src/entity/json.js'
import {basic} from './cluster.js'
import {freeBase} from './etcd.js'
import {until} from './until.js'

export const vearchProgram = process.env.VEARCH_BIN

type Role = 'master' | 'router' | 'ps'

export class RealVearch {
  /** By name: `master`, `router`, `ps1`. */
  readonly #processes = new Map<string, ChildProcess>()
  #servers = 0

  private constructor(
    private readonly directory: string,
    private readonly base: number,
  ) {}

  static async start(directory: string, servers: number): Promise<RealVearch> {
    const vearch = new RealVearch(directory, await freeBase(5))
    await vearch.#add('master', 'master')
    await until('the master answers', () => vearch.#answers('/servers', vearch.base))
    await vearch.#add('router', 'router')
    await until('the router answers', () => vearch.#answers('/servers'))
    for (let count = 0; count < servers; count++) await vearch.addServer()
    return vearch
  }

  get conf(): string {
    return this.confOf('master')
  }

  get etcd(): string {
    return `127.0.0.1:${this.base + 1}`
  }

  confOf(name: string): string {
    return join(this.directory, name, 'config.toml')
  }

  /** Returns its id. */
  async addServer(): Promise<number> {
    const id = ++this.#servers
    await this.#add(`ps${id}`, 'ps')
    const isListed = async () =>
      (await this.ask<{servers: {server: {name: number}}[]}>('GET', '/servers')).servers.some(
        ({server}) => server.name === id,
      )
    await until(`server ${id} is registered`, isListed)
    return id
  }

  /** Runs a shell command that starts the process of this name again, with `vearch` for the program and `FILE` for its configuration. It prints to `output.log`. */
  startAgain(name: string, line: string): void {
    const command = line.replace('vearch ', `exec ${vearchProgram} `).replace('FILE', this.confOf(name))
    const env = {...process.env, OMP_NUM_THREADS: '1'}
    this.#processes.set(
      name,
      spawn('sh', ['-c', `exec >>output.log 2>&1; ${command}`], {
        cwd: join(this.directory, name),
        stdio: 'ignore',
        env,
      }),
    )
  }

  signal(name: string, signal: NodeJS.Signals): void {
    this.#processes.get(name)?.kill(signal)
  }

  async stop(): Promise<void> {
    const running = [...this.#processes.values()].filter(
      ({exitCode, signalCode}) => exitCode === null && signalCode === null,
    )
    await Promise.all(running.map((child) => child.kill('SIGKILL') && once(child, 'exit')))
  }

  /** Asks the router as root, and returns the data of its answer. Throws if the request fails. */
  async ask<T>(method: string, path: string, body?: unknown, port = this.base + 4): Promise<T> {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, {
      method,
      headers: {authorization: basic('root', 'secret')},
      ...(body === undefined ? {} : {body: stringifyJson(body)}),
    })
    const text = await response.text()
    const answer = parseJson(text) as {readonly code: number; readonly data: T}
    if (answer.code !== 0) throw new Error(`${method} ${path}: ${text}`)
    return answer.data
  }

  #answers(path: string, port?: number): Promise<boolean> {
    return this.ask('GET', path, undefined, port).then(
      () => true,
      () => false,
    )
  }

  async #add(name: string, role: Role): Promise<void> {
    const directory = join(this.directory, name)
    await mkdir(directory, {recursive: true})
    await writeFile(this.confOf(name), configuration(directory, this.base, await freeBase(3)))
    this.startAgain(name, `vearch -conf FILE ${role}`)
  }
}

function configuration(directory: string, base: number, own: number): string {
  return `[global]
name = "vearch"
resource_name = "default"
data = [${JSON.stringify(join(directory, 'data'))}]
log = ${JSON.stringify(join(directory, 'logs'))}
level = "info"
signkey = "secret"
resource_limit_rate = 0.99
[[masters]]
name = "m1"
address = "127.0.0.1"
api_port = ${base}
etcd_client_port = ${base + 1}
etcd_peer_port = ${base + 2}
monitor_port = ${base + 3}
cluster_state = "new"
[router]
port = ${base + 4}
[ps]
rpc_port = ${own}
raft_heartbeat_port = ${own + 1}
raft_replicate_port = ${own + 2}
ps_heartbeat_timeout = 5
`
}
