import {readFile, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {afterEach, expect} from 'vitest'
import {until} from '../harness/until.js'
import {test} from '../harness/with-etcd.js'
import {ClusterUnderFault} from './cluster-under-fault.js'

let under: ClusterUnderFault
afterEach(() => under?.stop())

test('a busy machine is no fault; the only router is killed, and returns with a wrong key', async () => {
  under = await ClusterUnderFault.start({ps: 1})
  const {cluster, operator} = under
  const [router] = cluster.routers

  // No server can answer that fast, as on a busy machine.
  const busy = ['health', '--explain', '--node-timeout', '1ms']
  expect((await operator.names('the machine is busy', busy, /^UNKNOWN\n/)).code).toBe(4)
  await operator.isHealthyAfter('waiting')

  await router?.process.end('SIGKILL')
  const question = ['health', '--explain']
  const health = await operator.names('the only router is killed', question, /^CRITICAL\n.*\n- no router serves/)
  expect(health.code).toBe(11)
  // The record of the router is there until its lease expires.
  await operator.says(['doctor'], /VC138 +critical .* vearchctl node start router/)
  router?.process.start()
  await operator.isHealthyAfter('vearchctl node start router')

  const conf = join(cluster.directory, 'router1', 'config.toml')
  const right = await readFile(conf, 'utf8')
  const restartWith = async (text: string) => {
    await router?.process.end()
    await writeFile(conf, text)
    router?.process.start()
  }
  await restartWith(right.replace('"secret"', '"another"'))
  await until('the router is ready', () => /^READY/m.test(router?.process.output ?? ''), 60_000)
  await operator.names('the router reaches no server', question, /^CRITICAL\n.*does not reach node 1: .*signkey/s)
  await operator.says(['doctor'], new RegExp(`VC149 +critical .* vearchctl node ping 1 --conf ${conf}`))
  await restartWith(right)
  await operator.isHealthyAfter('correcting its signkey')
})

test('one of two routers is killed, and its lease ends', async () => {
  under = await ClusterUnderFault.start({ps: 1, routers: 2})
  const {cluster, operator} = under
  const addresses = cluster.routers.map(({url}) => url.replace('http://', ''))
  const listed = JSON.parse((await operator.run('router', 'list', '--json')).stdout) as {data: {address: string}[]}
  // Both are on one machine.
  expect(listed.data).toEqual(addresses.toSorted().map((address) => expect.objectContaining({address, state: 'up'})))
  const [, router] = cluster.routers
  await router?.process.end('SIGKILL')
  const [, address = ''] = addresses
  await operator.says(['health', '--explain'], new RegExp(`^DEGRADED\n[^]*router ${address} is not responding`))
  await operator.says(['doctor'], /VC138 +warning .* vearchctl node start router/)
  expect((await operator.run('router', 'forget', '10.0.0.8:9001')).stderr).toContain('no router was started at')
  // The command refuses until the lease of its registration has ended.
  const isForgotten = async () => (await operator.run('router', 'forget', address)).code === 0
  await until(`${address} is forgotten`, isForgotten, 60_000)
  await operator.isHealthyAfter(`vearchctl router forget ${address}`)
})
