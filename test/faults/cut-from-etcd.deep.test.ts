import {readFile, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {afterEach, expect, onTestFinished} from 'vitest'
import type {NodeProcess} from '../harness/cluster.js'
import {startTcpProxy, type TcpProxy} from '../harness/tcp-proxy.js'
import {until} from '../harness/until.js'
import {test} from '../harness/with-etcd.js'
import {ClusterUnderFault} from './cluster-under-fault.js'

let under: ClusterUnderFault
afterEach(() => under?.stop())

/** Restarts the node so that it reaches etcd through a proxy. */
async function behindProxy(process: NodeProcess, conf: string): Promise<TcpProxy> {
  const proxy = await startTcpProxy(under.cluster.masters[0]?.etcd ?? '')
  onTestFinished(() => proxy.stop())
  await process.end()
  const text = await readFile(conf, 'utf8')
  await writeFile(conf, text.replace(/(?<=etcd_client_port = )\d+/, proxy.endpoint.split(':')[1] ?? ''))
  process.start()
  await process.whenReady()
  await under.says(['health'], /^OK /m)
  return proxy
}

async function leader(): Promise<number | null> {
  return JSON.parse((await under.run('partitions', 'list', '--json')).stdout).data[0].leader
}

async function takesWrite(_id: string): Promise<boolean> {
  const upsert = {db_name: 'db', space_name: 'items', documents: [{_id, v: [1, 1]}]}
  const {body} = await under.cluster.request('POST', '/document/upsert?timeout=2000', upsert, {quiet: true})
  return body.code === 0 && Object(body.data).total === 1
}

test('a server that is cut off from etcd alone gives up its leadership, and still counts for the quorum', async () => {
  under = await ClusterUnderFault.start({}, {partition_num: 1})
  const [cutOff, restarted, stopped] = under.cluster.servers
  if (cutOff === undefined || restarted === undefined || stopped === undefined)
    throw new Error('there are three servers')
  const proxy = await behindProxy(cutOff.process, cutOff.conf)
  const node = await under.nodeIdOf(cutOff)
  if ((await leader()) !== node) await under.run('partitions', 'transfer-leader', '1', '--to', String(node), '--yes')
  await until('it leads', async () => (await leader()) === node, 30_000)

  proxy.cut()
  await until('another server leads', async () => ![null, node].includes(await leader()), 60_000)
  await until('a write succeeds', () => takesWrite('after the change'), 30_000)
  await under.says(['doctor', 'VC159'], new RegExp(`vearchctl node logs ${node}`))
  expect(await under.run('node', 'logs', String(node))).toMatchObject({code: 0, stdout: expect.stringContaining('ps.')})

  // A server that starts now has never seen its registration.
  await restarted.process.end()
  restarted.process.start()
  await restarted.process.whenReady()
  await stopped.process.end('SIGKILL')
  await until('a write succeeds with its vote', () => takesWrite('with its vote'), 60_000)

  proxy.resume()
  stopped.process.start()
  await under.operator.isHealthyAfter('reaching etcd again')
})

test('a router that is cut off from etcd is reported', async () => {
  under = await ClusterUnderFault.start({ps: 1})
  const [router] = under.cluster.routers
  if (router === undefined) throw new Error('there is a router')
  const proxy = await behindProxy(router.process, join(under.cluster.directory, 'router1', 'config.toml'))
  proxy.cut()
  const pattern = /^DEGRADED\n.*- router \S+ runs, but does not reach etcd/s
  const {code} = await under.operator.names('a router does not reach etcd', ['health', '--explain'], pattern)
  expect(code).toBe(10)
  const deletion = await under.operator.run('space', 'delete', 'db/items', '--yes')
  expect(deletion).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/router \S+ is not registered: .* ignores this/),
  })
  proxy.resume()
  await under.operator.isHealthyAfter('reaching etcd again')
})
