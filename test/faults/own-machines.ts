/**
 * Faults of a server that has a network and a disk of its own, in namespaces of their own: cut off, a blocked port, a link that
 * flaps, and a full disk.
 * Prints why it fails, and ends with exit code 0 if every fault was named and repaired.
 */
import assert from 'node:assert/strict'
import {execFile} from 'node:child_process'
import {rm} from 'node:fs/promises'
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {promisify} from 'node:util'
import {ChaosCluster, type ChaosNode} from '../chaos/cluster.js'
import {writeUntilFull} from '../chaos/disk-faults.js'
import {isolation} from '../chaos/impairments.js'
import {privateMachines} from '../chaos/private-machines.js'
import {namespaces, runInside} from '../chaos/sandbox.js'
import {until} from '../harness/until.js'
import {Operator} from './operator.js'

const run = promisify(execFile)
const say = (line: string) => void process.stdout.write(`${line}\n`)
/** Returned where the machine allows no namespaces. */
const cannotRun = 77

async function main(): Promise<number> {
  if (process.argv[2] !== '--inside') {
    const way = namespaces()
    return way === null ? cannotRun : runInside(way, [process.execPath, import.meta.filename, '--inside'])
  }
  process.stdin.resume().once('end', () => process.exit(1))
  const machines = await privateMachines()
  const cluster = await ChaosCluster.prepare({
    machines,
    shape: {masters: 1, routers: 2, ps: 4},
    onUnexpectedExit: (place, {code, signal}, output) => say(`${place} ended: ${signal ?? code}: ${output}`),
  })
  const operator = await Operator.with(join(cluster.node('master/1').host.directory, 'config.toml'))
  try {
    await cluster.start()
    await createSpace(cluster)
    await operator.says(['health'], /^OK /m)
    await killRouter(cluster, operator)
    await cutOff(cluster, operator)
    await blockPort(cluster, operator)
    await flapLink(cluster, operator)
    await fillDisk(cluster, operator)
    return 0
  } catch (thrown) {
    say(thrown instanceof Error ? `${thrown.stack}` : String(thrown))
    return 1
  } finally {
    await cluster.kill()
    await operator.leave()
  }
}

const documents = Array.from({length: 100}, (_, at) => ({_id: `d${at}`, v: [at, 1]}))
const items = {db_name: 'db', space_name: 'items'}

async function createSpace(cluster: ChaosCluster): Promise<void> {
  await cluster.askOrThrow('POST', '/dbs/db')
  const index = {name: 'v', type: 'FLAT', params: {metric_type: 'L2'}}
  const fields = [{name: 'v', type: 'vector', dimension: 2, index}]
  const space = {name: 'items', partition_num: 2, replica_num: 3, fields}
  await cluster.askOrThrow('POST', '/dbs/db/spaces?timeout=30000', space)
  await cluster.askOrThrow('POST', '/document/upsert', {...items, documents})
}

async function areAllReadable(cluster: ChaosCluster): Promise<boolean> {
  const query = {...items, document_ids: documents.map(({_id}) => _id), limit: documents.length}
  const {total} = await cluster.askOrThrow<{total: number}>('POST', '/document/query', query)
  return total === documents.length
}

/** The node that leads the first partition. */
async function leaderOf(cluster: ChaosCluster): Promise<{server: ChaosNode; id: number}> {
  const id = (await cluster.membersOf(1, '/dbs/db/spaces/items'))?.leader ?? 0
  const server = await cluster.serverOf(id)
  assert(server !== null, `node ${id} is listed`)
  return {server, id}
}

async function killRouter(cluster: ChaosCluster, operator: Operator): Promise<void> {
  const {daemon, host} = cluster.node('router/2')
  await daemon.kill()
  // The record of the router is there until its lease expires.
  const finding = new RegExp(`VC138 +warning +router ${host.address}:.* vearchctl node start router`)
  await operator.names('one of two routers is killed', ['doctor'], finding)
  daemon.start()
  await operator.isHealthyAfter('vearchctl node start router')
}

async function cutOff(cluster: ChaosCluster, operator: Operator): Promise<void> {
  const {server, id} = await leaderOf(cluster)
  const others = [cluster.etcdHost, ...cluster.nodes.map(({host}) => host)].filter(
    ({name}) => name !== server.host.name,
  )
  const drops = others.flatMap(({name}) => [
    {from: name, to: server.host.name, permille: 1_000},
    {from: server.host.name, to: name, permille: 1_000},
  ])
  const restore = await cluster.machines.impair(drops)
  await operator.names(
    'a server is cut off from the others, not from the operator',
    ['health', '--explain'],
    new RegExp(`^DEGRADED\\n[\\s\\S]*- node ${id} runs, but does not reach etcd`),
  )
  assert(await areAllReadable(cluster))
  await restore?.()
  await operator.isHealthyAfter('the network')

  const link = ['link', 'set', 'dev', 'eth0']
  const inHost = (...args: string[]) => run('ip', ['-n', server.host.name, ...args])
  await inHost(...link, 'down')
  await operator.names(
    'a server is cut off',
    ['health', '--explain'],
    new RegExp(`^DEGRADED\\n[\\s\\S]*- node ${id} does not respond: down, cut off or frozen`),
  )
  await operator.says(
    ['doctor'],
    new RegExp(`vearchctl (node ping ${id}|node start ps .* {2}# on ${server.host.address})`),
  )
  assert(await areAllReadable(cluster))
  await inHost(...link, 'up')
  await operator.isHealthyAfter('the network')
}

/** The server leads at first, and is a follower with the same fault afterwards. */
async function blockPort(cluster: ChaosCluster, operator: Operator): Promise<void> {
  const {server, id} = await leaderOf(cluster)
  const {name: to, ports} = server.host
  const drops = cluster.servers.map(({host}) => ({from: host.name, to, port: ports.replicate, permille: 1_000}))
  const restore = await cluster.machines.impair(drops)
  const isWritten = async () => {
    const {body} = await cluster.ask('router/1', 'POST', '/document/upsert?timeout=1000', {...items, documents}, 3_000)
    return Object(body.data).total === documents.length
  }
  await until('another server leads, and takes writes', isWritten, 90_000)
  assert.notEqual((await leaderOf(cluster)).id, id)
  const blocked = `connections from nodes? [\\d, ]+ to port ${ports.replicate} of node ${id} have failed`
  await operator.names(
    'the port for entries of a leader is blocked',
    ['doctor'],
    new RegExp(
      `VC155 +warning +partition 1 +node ${id} has stopped following[\\s\\S]*VC156 +warning +node ${id} +${blocked}`,
    ),
  )
  await operator.says(['health', '--explain'], new RegExp(`^DEGRADED\\n[\\s\\S]*- ${blocked}`))
  await operator.says(['why', 'partition', '1'], new RegExp(blocked))
  await restore?.()
  await operator.isHealthyAfter('opening the port')
}

async function flapLink(cluster: ChaosCluster, operator: Operator): Promise<void> {
  const {id: leader} = await leaderOf(cluster)
  const {data} = JSON.parse((await operator.run('partitions', 'list', '--json')).stdout)
  const id = data[0].replicas.find((node: number) => node !== leader)
  const names = cluster.servers.map(({host}) => host.name)
  const own = (await cluster.serverOf(id))?.host.name ?? ''
  for (let flap = 0; flap < 3; flap++) {
    const restore = await cluster.machines.impair(isolation(own, names))
    await operator.says(['doctor', 'VC148'], new RegExp(`VC148 +warning +node ${id} `))
    // Servers look once a second.
    await delay(1_500)
    await restore?.()
    await operator.says(['health'], /^OK /m)
    await delay(1_500)
  }
  const trace = new RegExp(
    `VC157 +note +node ${id} +node \\d has lost contact with it \\d times, first .* ago and last .* ago`,
  )
  await operator.names('a link flaps', ['doctor'], trace)
  await operator.isHealthyAfter('the network')
}

async function fillDisk(cluster: ChaosCluster, operator: Operator): Promise<void> {
  const {server, id} = await leaderOf(cluster)
  const ballast = join(server.host.disk, 'ballast')
  await writeUntilFull(ballast, 0.01)
  // The servers measure their disks every few hundred milliseconds.
  await delay(500)
  await writeUntilFull(ballast, 0)
  await operator.names('a disk is full', ['health', '--explain'], new RegExp(`- the disk of node ${id} is \\S+ full`))
  // The server passes its leadership on, so that writes go on without an operator.
  const makeRoom = `vearchctl partitions disk --node ${id}`
  await operator.says(['doctor'], new RegExp(`warning .* ${makeRoom}$`, 'm'))
  const plan = await operator.run('partitions', 'rebalance', '--by', 'leaders', '--dry-run')
  assert.doesNotMatch(plan.stdout, new RegExp(`to node ${id}\\b`))
  await cluster.askOrThrow('POST', '/document/upsert?timeout=20000', {...items, documents})
  await readsSeeWrites(cluster)
  await operator.says(['partitions', 'list', '-o', 'wide'], /degraded .*its disk may be full/)
  await operator.says(['doctor'], /stuck on it: partitions? \d/)
  await operator.says(['node', 'show', `${id}`], /stalled/)
  await operator.says(['partitions', 'disk', '--node', `${id}`], /is \S+ full: delete other files/)
  await rm(ballast)
  await operator.isHealthyAfter(`${makeRoom}, then making room`)
  assert(await areAllReadable(cluster))
}

/** The full server applies no new documents. After a few seconds it therefore leaves all reads to the others. */
async function readsSeeWrites(cluster: ChaosCluster): Promise<void> {
  const written = Array.from({length: 8}, (_, at) => ({_id: `new${at}`, v: [at, 2]}))
  await cluster.askOrThrow('POST', '/document/upsert?timeout=20000', {...items, documents: written})
  await delay(8_000)
  for (let read = 0; read < 50; read++) {
    const query = {...items, document_ids: written.map(({_id}) => _id)}
    const {total} = await cluster.askOrThrow<{total: number}>('POST', '/document/query', query)
    assert.equal(total, written.length, 'an acknowledged document was not read')
  }
}

process.exit(await main())
