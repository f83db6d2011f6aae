/** The servers that the benchmark starts itself. All of them check passwords. */
import {fork} from 'node:child_process'
import {once} from 'node:events'
import {mkdtemp, readFile, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {TestCluster} from '../../test/harness/cluster.js'
import {WholeCluster} from '../../test/harness/whole-cluster.js'
import {allowedCores, pinMainThread, pinProcess} from '../cores.js'
import type {Peer} from './peer.js'
import {vearch} from './vearch.js'

/** All roles in one process, as `node start all` starts them. With several processes, each has a replica. */
export async function together(
  name: string,
  program: string,
  {partitions = 1, processes = 1} = {},
): Promise<Peer & {readonly pid: number}> {
  const directory = await mkdtemp(join(tmpdir(), 'bench-peers-'))
  const cluster = await WholeCluster.start({directory, program, servers: processes, isApart: processes > 1})
  const stop = async () => {
    await cluster.process.end('SIGKILL')
    await rm(directory, {recursive: true, force: true, maxRetries: 5})
  }
  return {
    ...(await vearch(cluster.url, {name, partitions, replicas: processes, stop})),
    pid: Number(cluster.process.pid),
  }
}

/** As `together`, on one core. It moves to the next for each turn, because the cores of a virtual machine differ in speed. */
export async function onOneCore(name: string, program: string): Promise<Peer> {
  const cores = allowedCores()
  pinMainThread(cores.slice(0, 1))
  const peer = await together(name, program).finally(() => pinMainThread(cores))
  let turns = 0
  return {...peer, beforeTurn: () => pinProcess(peer.pid, cores[turns++ % cores.length] ?? 0)}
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
