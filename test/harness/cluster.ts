/**
 * A cluster of real processes for tests, started as an operator starts it: `vearchctl node start … --conf F`, on free
 * loopback ports, with all files in one temporary directory. It needs the compiled program in `dist`.
 */
import {type ChildProcess, spawn} from 'node:child_process'
import {mkdir, mkdtemp, readFile, rm, writeFile} from 'node:fs/promises'
import {Agent, request as requestHttps} from 'node:https'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {text as textOf} from 'node:stream/consumers'
import {packageRoot} from '../../src/env/process/package-root.js'
import {Authority} from './certificates.js'
import {freePorts} from './etcd.js'
import {noCloud} from './no-cloud.js'
import {allowedMs} from './repeatable.js'
import {holdsWithin, until} from './until.js'

export const binary = join(packageRoot, 'bin', 'run.cjs')

/** Flags for Node.js itself, which `vitest.config.ts` sets. Benchmarks have none. */
export const nodeFlags = process.env.NODE_FLAGS?.split(' ').filter(Boolean) ?? []

const readyMs = 90_000

/** The authorities of the clusters that serve HTTPS. */
const trusted: Buffer[] = []
/** Hundreds of handshakes at once take seconds on a busy machine. */
const agent = new Agent({keepAlive: true, timeout: 5_000, maxSockets: 16})

export interface Envelope {
  readonly code: number
  readonly msg?: string
  readonly data?: unknown
}

export interface Answer {
  readonly status: number
  readonly body: Envelope
}

/** One `vearchctl node start` process. */
export class NodeProcess {
  #child: ChildProcess | null = null
  output = ''

  constructor(
    readonly label: string,
    public args: readonly string[],
    public environment: NodeJS.ProcessEnv = {},
    /** The program to start next, which may be another build than the one under test. */
    public program = binary,
  ) {}

  start(): void {
    this.output = ''
    const child = spawn(process.execPath, [...nodeFlags, this.program, 'node', 'start', ...this.args], {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: {...process.env, ...noCloud, ...this.environment},
    })
    for (const stream of [child.stdout, child.stderr]) {
      stream?.setEncoding('utf8').on('data', (text: string) => {
        this.output = (this.output + text).slice(-100_000)
      })
    }
    this.#child = child
  }

  get pid(): number | undefined {
    return this.#child?.pid
  }

  get isRunning(): boolean {
    return this.#child !== null && this.#child.exitCode === null && this.#child.signalCode === null
  }

  /** Waits until the process reports that its roles are ready. The error has what it has printed. */
  async whenReady(): Promise<void> {
    const isReady = () => /^in \d+ ms /m.test(this.output)
    await holdsWithin(() => isReady() || !this.isRunning, allowedMs(readyMs))
    if (!isReady()) throw new Error(`${this.label} ${this.isRunning ? 'is not ready' : 'has ended'}:\n${this.output}`)
  }

  signal(name: NodeJS.Signals): void {
    this.#child?.kill(name)
  }

  /** Resolves with the exit code, or null if a signal ended the process. */
  exited(): Promise<number | null> {
    const child = this.#child
    if (child === null || !this.isRunning) return Promise.resolve(child?.exitCode ?? null)
    return new Promise((resolve) => child.once('exit', (code) => resolve(code)))
  }

  async end(name: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    const exited = this.exited()
    this.signal('SIGCONT')
    this.signal(name)
    return exited
  }
}

export interface ClusterShape {
  readonly name?: string
  readonly masters?: number
  readonly ps?: number
  readonly routers?: number
  /** Additional lines of `[global]`. */
  readonly global?: string
  /** Additional lines of `[ps]`. */
  readonly psLines?: string
  /** Whether users and roles are checked. The cluster's own requests are made as root. */
  readonly withAuth?: boolean
  /** Whether nodes use mutual TLS and serve HTTPS. */
  readonly withTls?: boolean
  /** Whether to run without an etcd process even if there is one. The single master then has the metadata. */
  readonly embedded?: boolean
  /** The program that all nodes run at first: that of another build. */
  readonly program?: string
  /** Whether nodes behave as with `--detach`, so that they can restart themselves. Each has a `pid` file beside its configuration. */
  readonly detached?: boolean
}

export interface TestSpace {
  readonly name: string
  readonly partition_num: number
  readonly replica_num: number
  /** The dimension of the vectors, whose field is `v`. */
  readonly dimension: number
  readonly index?: 'FLAT' | 'HNSW'
  readonly refresh_interval?: number
  /** Further fields. */
  readonly fields?: readonly object[]
}

export class TestCluster {
  private constructor(
    readonly directory: string,
    readonly masters: readonly {readonly url: string; readonly process: NodeProcess; readonly etcd: string}[],
    readonly servers: readonly {readonly process: NodeProcess; readonly conf: string; readonly data: string}[],
    readonly routers: readonly {readonly url: string; readonly process: NodeProcess}[],
    /** A configuration file with the masters, for commands. */
    readonly conf: string,
    /** The authorization header of the cluster's own requests. Undefined if users are not checked. */
    readonly authorization: string | undefined,
  ) {}

  /** Resolves when every router answers and every partition server is registered. */
  static async start(shape: ClusterShape = {}): Promise<TestCluster> {
    const cluster = await TestCluster.#prepare(shape)
    for (const {process} of cluster.all) {
      if (shape.detached === true) {
        process.environment = {...process.environment, VEARCHCTL_DETACHED: '1'}
        process.args = [...process.args, '--pid-file', join(cluster.directory, process.label, 'pid')]
      }
      process.start()
    }
    try {
      await cluster.whenReady()
    } catch (thrown) {
      await cluster.stop()
      throw thrown
    }
    return cluster
  }

  get all(): readonly {readonly process: NodeProcess}[] {
    return [...this.masters, ...this.servers, ...this.routers]
  }

  /** Waits until every node is ready. The error has the last output of every process. */
  async whenReady(): Promise<void> {
    try {
      // Requests without a pause would take the processor from the nodes that start.
      await until('every node is ready', () => this.#isReady(), readyMs, 200)
    } catch (thrown) {
      const printed = this.all.map(({process: {label, output}}) => `--- ${label}\n${output.slice(-3_000)}`).join('\n')
      throw new Error(`${(thrown as Error).message}\n${printed}`)
    }
  }

  async #isReady(): Promise<boolean> {
    const dead = this.all.find(({process}) => !process.isRunning)
    if (dead !== undefined) throw new Error(`${dead.process.label} ended`)
    const {body} = await this.request('GET', '/servers', undefined, {quiet: true})
    const {servers = []} = (body.data ?? {}) as {servers?: readonly {error?: string}[]}
    // A server that was killed stays registered until its lease ends.
    const answering = servers.filter(({error}) => error === undefined)
    return answering.length === this.servers.length && (await this.#everyRouterAnswers())
  }

  async #everyRouterAnswers(): Promise<boolean> {
    const answers = await Promise.all(
      this.routers.map(({url}) => request(url, 'GET', '/', undefined, this.authorization).catch(() => null)),
    )
    return answers.every((answer) => answer?.body.code === 0)
  }

  /** Sends a request to the first router, or to another one. */
  async request(
    method: string,
    path: string,
    body?: unknown,
    {router = 0, quiet = false}: {router?: number; quiet?: boolean} = {},
  ): Promise<Answer> {
    const url = this.routers[router]?.url ?? ''
    const answer = request(url, method, path, body, this.authorization)
    return quiet ? answer.catch((thrown: unknown) => ({status: 0, body: {code: -1, msg: String(thrown)}})) : answer
  }

  /** Sends a request and returns the data of the answer. Throws if the request fails. */
  async ask<T>(method: string, path: string, body?: unknown): Promise<T> {
    const answer = await this.request(method, path, body)
    if (answer.body.code !== 0) throw new Error(`${method} ${path}: ${JSON.stringify(answer.body)}`)
    return answer.body.data as T
  }

  /** Creates the space in the db `db`, which is created as well. */
  async createSpace({dimension, index = 'FLAT', fields = [], ...space}: TestSpace): Promise<void> {
    await this.ask('POST', '/dbs/db')
    const vector = {name: 'v', type: index, params: {metric_type: 'L2'}}
    await this.ask('POST', '/dbs/db/spaces?timeout=30000', {
      ...space,
      fields: [...fields, {name: 'v', type: 'vector', dimension, index: vector}],
    })
  }

  /** Of a detached cluster, in the order of `all`; null for a process that has stopped. */
  pids(): Promise<(number | null)[]> {
    const files = this.all.map(({process}) => join(this.directory, process.label, 'pid'))
    return Promise.all(files.map((file) => readFile(file, 'utf8').then(Number, () => null)))
  }

  /** Stops a detached cluster. The processes that have replaced the first ones are no children of this one. */
  async stopDetached(): Promise<void> {
    for (const pid of await this.pids()) if (pid !== null) process.kill(pid, 'SIGTERM')
    await until('all nodes have stopped', async () => (await this.pids()).every((pid) => pid === null), 60_000)
    await this.stop()
  }

  async stop(): Promise<void> {
    for (const group of [this.routers, this.servers, this.masters]) {
      await Promise.all(group.map(({process}) => process.end('SIGKILL')))
    }
    await rm(this.directory, {recursive: true, force: true, maxRetries: 5})
  }

  static async #prepare({masters = 1, ps = 1, routers = 1, ...shape}: ClusterShape): Promise<TestCluster> {
    const directory = await mkdtemp(join(tmpdir(), 'cluster-test-'))
    const [scheme, tls] = shape.withTls === true ? ['https', await tlsTable(directory)] : ['http', '']
    const ports = await freePorts(masters * 3 + ps * 4 + routers)
    const port = () => ports.pop() ?? 0
    const masterEntries = Array.from({length: masters}, (_, index) => ({
      name: `m${index + 1}`,
      api: port(),
      peer: port(),
      client: port(),
    }))
    const mastersToml = masterEntries
      .map(
        ({name, api, peer, client}) => `[[masters]]
name = "${name}"
address = "127.0.0.1"
api_port = ${api}
etcd_peer_port = ${peer}
etcd_client_port = ${client}
`,
      )
      .join('')
    const write = async (label: string, routerPort: number, psPorts: readonly number[]): Promise<string> => {
      const home = join(directory, label)
      await mkdir(home, {recursive: true})
      const [rpc, heartbeat, replicate, monitor] = psPorts
      await writeFile(
        join(home, 'config.toml'),
        `[global]
name = "${shape.name ?? 'test'}"
data = ["${home}/data"]
log = "${home}/logs"
level = "info"
signkey = "secret"
skip_auth = ${shape.withAuth !== true}
${shape.global ?? ''}
${tls}${mastersToml}[router]
port = ${routerPort}
[ps]
rpc_port = ${rpc}
raft_heartbeat_port = ${heartbeat}
raft_replicate_port = ${replicate}
monitor_port = ${monitor}
ps_heartbeat_timeout = 5
${shape.psLines ?? ''}
`,
      )
      return join(home, 'config.toml')
    }
    const somePorts = [1, 2, 3, 4]
    const {program = binary} = shape
    const embedding = shape.embedded === true ? {VEARCH_ETCD_BIN: '/nonexistent'} : {}
    const masterNodes = await Promise.all(
      masterEntries.map(async ({name, api, client}) => ({
        url: `${scheme}://127.0.0.1:${api}`,
        etcd: `127.0.0.1:${client}`,
        process: new NodeProcess(
          name,
          ['master', '--conf', await write(name, 5, somePorts), '--master', name],
          embedding,
          program,
        ),
      })),
    )
    const servers = await Promise.all(
      Array.from({length: ps}, async (_, index) => {
        const conf = await write(`ps${index + 1}`, 5, [port(), port(), port(), port()])
        return {
          conf,
          data: join(directory, `ps${index + 1}`, 'data'),
          process: new NodeProcess(`ps${index + 1}`, ['ps', '--conf', conf], {}, program),
        }
      }),
    )
    const routerNodes = await Promise.all(
      Array.from({length: routers}, async (_, index) => {
        const routerPort = port()
        const conf = await write(`router${index + 1}`, routerPort, somePorts)
        return {
          url: `${scheme}://127.0.0.1:${routerPort}`,
          process: new NodeProcess(`router${index + 1}`, ['router', '--conf', conf], {}, program),
        }
      }),
    )
    const conf = join(directory, masterEntries[0]?.name ?? '', 'config.toml')
    return new TestCluster(
      directory,
      masterNodes,
      servers,
      routerNodes,
      conf,
      shape.withAuth === true ? basic('root', 'secret') : undefined,
    )
  }
}

async function tlsTable(directory: string): Promise<string> {
  const authority = await Authority.make(365, directory)
  trusted.push(await readFile(authority.ca_file))
  const files = Object.entries({...(await authority.sign('node')), ca_file: authority.ca_file})
  return `[tls]\n${files.map(([key, path]) => `${key} = "${path}"\n`).join('')}mutual = true\nhttp = true\n`
}

/** `fetch` cannot be told which authorities to trust. */
function fetchHttps(url: string, {body = '', ...init}: {method: string; headers?: object; body?: string}) {
  const headers = {...init.headers, 'content-length': Buffer.byteLength(body)}
  return new Promise<Pick<Response, 'status' | 'text'>>((resolve, reject) => {
    requestHttps(url, {...init, headers, ca: trusted, agent}, (answer) =>
      resolve({status: answer.statusCode ?? 0, text: () => textOf(answer)}),
    )
      .on('error', (cause) => reject(new Error(`${init.method} ${url}: ${cause.message}`, {cause})))
      .end(body)
  })
}

/** The authorization header of a user. */
export function basic(user: string, password: string): string {
  return `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`
}

export async function request(
  url: string,
  method: string,
  path: string,
  body?: unknown,
  authorization?: string,
): Promise<Answer> {
  const response = await (url.startsWith('https:') ? fetchHttps : fetch)(`${url}${path}`, {
    method,
    ...(authorization === undefined ? {} : {headers: {authorization}}),
    ...(body === undefined ? {} : {body: typeof body === 'string' ? body : JSON.stringify(body)}),
  })
  const text = await response.text()
  try {
    return {status: response.status, body: JSON.parse(text) as Envelope}
  } catch {
    return {status: response.status, body: {code: -1, msg: text}}
  }
}
