/** The servers that the benchmark starts itself. All of them check passwords. */
import {execFileSync, fork} from 'node:child_process'
import {once} from 'node:events'
import {mkdtemp, readFile, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {TestCluster} from '../../test/harness/cluster.js'
import {WholeCluster} from '../../test/harness/whole-cluster.js'
import type {Peer} from './peer.js'
import {vearch} from './vearch.js'

/** All roles in one process, as `node start all` starts them. */
export async function together(name: string, program: string, partitions = 1): Promise<Peer & {readonly pid: number}> {
  const directory = await mkdtemp(join(tmpdir(), 'bench-peers-'))
  const cluster = await WholeCluster.start({directory, program})
  const stop = async () => {
    await cluster.process.end('SIGKILL')
    await rm(directory, {recursive: true, force: true, maxRetries: 5})
  }
  return {...(await vearch(cluster.url, {name, partitions, stop})), pid: Number(cluster.process.pid)}
}

/** As `together`, on one core. It moves to the next for each turn, because the cores of a virtual machine differ in speed. */
export async function onOneCore(name: string, program: string): Promise<Peer> {
  const cores = allowedCores()
  // A child inherits the cores of the thread that starts it.
  taskset(String(cores[0]), process.pid)
  const peer = await together(name, program).finally(() => taskset(cores.join(), process.pid))
  let turns = 0
  return {...peer, beforeTurn: () => taskset('--all-tasks', String(cores[turns++ % cores.length]), peer.pid)}
}

function taskset(...words: (string | number)[]): string {
  return String(execFileSync('taskset', ['--cpu-list', '--pid', ...words.map(String)]))
}

/** The list has the form `0,2-5`. */
function allowedCores(): number[] {
  const list = taskset(process.pid).trim().split(' ').at(-1) ?? ''
  return list.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number)
    return Array.from({length: last - first + 1}, (_, at) => first + at)
  })
}

/** A process for each role, and a partition server for each replica. */
export async function apart(name: string, program: string, replicas = 1): Promise<Peer> {
  const cluster = await TestCluster.start({program, ps: replicas, withAuth: true, embedded: true})
  const rpcPort = async ({conf}: {conf: string}) => Number(/^rpc_port = (\d+)/m.exec(await readFile(conf, 'utf8'))?.[1])
  const otherPorts = await Promise.all(cluster.servers.map(rpcPort))
  return vearch(cluster.routers[0]?.url ?? '', {name, replicas, otherPorts, stop: () => cluster.stop()})
}

export async function least(name: string, partitions = 1): Promise<Peer> {
  const directory = await mkdtemp(join(tmpdir(), 'bench-least-'))
  const child = fork(join(import.meta.dirname, 'least-server.js'), [directory])
  const [port] = await once(child, 'message')
  const stop = async () => {
    if (child.kill('SIGKILL')) await once(child, 'exit')
    await rm(directory, {recursive: true, force: true})
  }
  return vearch(`http://127.0.0.1:${port}`, {name, partitions, stop})
}
