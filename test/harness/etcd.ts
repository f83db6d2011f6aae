/**
 * A real etcd for tests, with free ports, a temporary directory, fast elections, cheap password hashes and no fsync.
 */
import {type ChildProcess, execFile, spawn} from 'node:child_process'
import {randomInt} from 'node:crypto'
import {existsSync, readdirSync, readFileSync} from 'node:fs'
import {mkdtemp, rm} from 'node:fs/promises'
import http from 'node:http'
import https from 'node:https'
import {createServer} from 'node:net'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {promisify} from 'node:util'
import {until} from './until.js'

const run = promisify(execFile)

export interface TestEtcd {
  /** In the form `127.0.0.1:port`. */
  readonly endpoint: string
  readonly dataDir: string
  /** Runs etcdctl against this etcd and returns its output. */
  ctl(...args: string[]): Promise<string>
  /** Sends SIGKILL, and waits until the process has ended. */
  kill(): Promise<void>
  /** Starts etcd again on the same ports and data. */
  restart(): Promise<void>
  /** Sends SIGSTOP: the sockets stay open, but requests get no answer. */
  pause(): void
  resume(): void
  /** Stops etcd and deletes its data. */
  stop(): Promise<void>
}

export interface EtcdShape {
  /** If true, clients need TLS and trust `fixtures/client/cert.pem` in the data directory. */
  readonly tls?: boolean
  /** Further arguments. */
  readonly args?: readonly string[]
}

export async function startEtcd({tls = false, args: more = []}: EtcdShape = {}): Promise<TestEtcd> {
  const dataDir = await mkdtemp(join(tmpdir(), 'etcd-test-'))
  const [clientPort, peerPort] = await freePorts(2)
  const client = `${tls ? 'https' : 'http'}://127.0.0.1:${clientPort}`
  const peer = `http://127.0.0.1:${peerPort}`
  const args = [
    ['--name', 'test', '--data-dir', dataDir, '--logger', 'zap', '--log-level', 'error', '--unsafe-no-fsync'],
    ['--listen-client-urls', client, '--advertise-client-urls', client],
    ['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer, '--initial-cluster', `test=${peer}`],
    [
      '--heartbeat-interval',
      '20',
      '--election-timeout',
      '200',
      '--max-request-bytes',
      '33554432',
      '--bcrypt-cost',
      '4',
    ],
    tls ? ['--auto-tls'] : [],
    more,
  ].flat()
  let child: ChildProcess | null = null

  const kill = async (signal: NodeJS.Signals) => {
    const dying = child
    child = null
    if (dying === null || dying.exitCode !== null || dying.signalCode !== null) return
    const exited = new Promise((resolve) => dying.once('exit', resolve))
    dying.kill(signal)
    if (signal === 'SIGTERM') dying.kill('SIGCONT')
    await exited
  }
  const restart = async () => {
    await kill('SIGKILL')
    child = spawn('etcd', args, {stdio: 'ignore'})
    await until('etcd is healthy', () => isHealthy(client))
  }
  await restart()
  return {
    endpoint: `127.0.0.1:${clientPort}`,
    dataDir,
    ctl: async (...words) =>
      (await run('etcdctl', ['--endpoints', client, ...words], {env: {...process.env, ETCDCTL_API: '3'}})).stdout,
    kill: () => kill('SIGKILL'),
    restart,
    pause: () => {
      child?.kill('SIGSTOP')
      if (child?.pid !== undefined) awaitStop(child.pid)
    },
    resume: () => void child?.kill('SIGCONT'),
    stop: async () => {
      await kill('SIGKILL')
      await rm(dataDir, {recursive: true, force: true})
    },
  }
}

/** Blocks until no thread of it runs: the signal may arrive later than the next request does. Only Linux can tell. */
function awaitStop(pid: number): void {
  const threads = `/proc/${pid}/task`
  const turn = new Int32Array(new SharedArrayBuffer(4))
  const runs = (thread: string) => !/\) [Tt] /.test(readFileSync(`${threads}/${thread}/stat`, 'utf8'))
  while (existsSync(threads) && readdirSync(threads).some(runs)) Atomics.wait(turn, 0, 0, 1)
}

function isHealthy(url: string): Promise<boolean> {
  const {get} = url.startsWith('https') ? https : http
  return new Promise((resolve) => {
    const request = get(`${url}/health`, {rejectUnauthorized: false, timeout: 1_000}, (answer) => {
      answer.setEncoding('utf8')
      answer.once('data', (text: string) => resolve(text.includes('"true"')))
      answer.once('end', () => resolve(false))
    })
    request.on('timeout', () => request.destroy())
    request.on('error', () => resolve(false))
  })
}

/**
 * Below the range from which the system chooses ports for outgoing connections. Otherwise a connection could take the
 * port before the server listens on it.
 */
const drawnFrom = 10_000
const drawnBelow = 32_000
/** Each process that runs tests draws from a part of its own, so that no other takes a port before a server listens on it. */
const parts = 5
const partSize = (drawnBelow - drawnFrom) / parts
/** Workers count from 1. The one worker of the computing lane runs beside those of the other lane. */
const part = process.env.LANE === 'computing' ? 0 : Number(process.env.VITEST_POOL_ID ?? 0) % parts
const partFrom = drawnFrom + part * partSize

/**
 * A port that was handed out looks free while its server has not started or is restarting. So ports are handed out in
 * ascending order, and reused only when this process's range wraps around.
 */
let nextPort = partFrom + randomInt(partSize)

/** The first of `count` consecutive ports that were free a moment ago. */
export async function freeBase(count: number): Promise<number> {
  for (;;) {
    const base = nextPort + count <= partFrom + partSize ? nextPort : partFrom
    nextPort = base + count
    const areFree = await Promise.all(Array.from({length: count}, (_, offset) => canListen(base + offset)))
    if (areFree.every(Boolean)) return base
  }
}

/** Ports that were free a moment ago. */
export function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({length: count}, () => freeBase(1)))
}

function canListen(port: number): Promise<boolean> {
  const server = createServer()
  return new Promise((resolve) => {
    server.once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}
