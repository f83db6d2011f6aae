/** The overview that a router takes of masters and routers, some of which do not answer. No request leaves the process. */

import {afterEach, beforeEach, expect, test} from 'vitest'
import {ClusterConsole} from '../../../src/admin/topics/console/cluster-console.js'
import type {ClusterOverview} from '../../../src/admin/topics/console/cluster-overview.js'
import {loadConfig} from '../../../src/config/load.js'
import {requireConfig} from '../../../src/config/loaded.js'
import {silentLog} from '../../../src/env/log.js'
import type {NodeRequest} from '../../../src/env/net/node-request.js'
import {systemEnv} from '../../../src/env/system-env.js'
import {memberId} from '../../../src/meta/member-id.js'
import {putRecord} from '../../../src/meta/repository.js'
import {startEmbedded, type TestStore} from '../../harness/embedded-store.js'
import {keys} from '../cluster-fixture.js'

const members = [
  {name: 'm1', address: '10.0.0.1', api_port: 8817, etcd_client_port: 2370},
  {name: 'm2', address: '10.0.0.2', api_port: 8817, etcd_client_port: 2370},
]

let embedded: TestStore
beforeEach(async () => {
  embedded = await startEmbedded()
  const records = members.map((member) => putRecord(keys.member(String(memberId(member.name))), member))
  const routers = ['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.4'].map((ip) => ({
    ...({type: 'put', key: keys.router(ip), value: `${ip}:9001`} as const),
  }))
  await embedded.store.transact({then: [...records, ...routers]})
})
afterEach(() => embedded.stop())

const ofMaster: Readonly<Record<string, unknown>> = {
  '/': {name: 'vearch', version: {build_version: '3.5.2'}},
  '/members': {members: []},
  '/members/stats': [],
}

/** Only the first host answers like a node; the third one refuses the account, and the fourth serves something else. */
const request = (async (address: string) => {
  const {hostname, port, pathname} = new URL(address)
  const reply = (statusCode: number, text: string) => ({
    ...{statusCode, headers: {}, body: {bytes: async () => new TextEncoder().encode(text)}},
  })
  if (hostname === '10.0.0.3') return reply(401, '{"code":3,"msg":"authentication_failed"}')
  if (hostname === '10.0.0.4') return reply(200, '<html></html>')
  if (hostname !== '10.0.0.1')
    throw Object.assign(new Error(`connect ECONNREFUSED ${hostname}`), {code: 'ECONNREFUSED'})
  const data = port === '8817' ? ofMaster[pathname] : {name: 'vearch', version: '3.5.2'}
  return reply(200, JSON.stringify({code: 0, data}))
}) as unknown as NodeRequest

function consoleOf(settings = '', env = systemEnv(silentLog), store = embedded.store): ClusterConsole {
  const masters = members.map(({name, address}) => `[[masters]]\nname = "${name}"\naddress = "${address}"\n`)
  const loaded = loadConfig(
    `[global]\nname = "vearch"\ndata = ["/d"]\nlog = "/l"\nsignkey = "k"\n${masters.join('')}${settings}`,
    'cluster.toml',
  )
  const config = requireConfig(loaded)
  const rpc = {call: () => Promise.reject(new Error('there are no partition servers'))}
  const parts = {config, keys, rpc, request, env, store}
  return new ClusterConsole(parts, '/none', loaded)
}

async function overviewOf(settings = ''): Promise<ClusterOverview> {
  return JSON.parse(await consoleOf(settings).overview('en'))
}

test('a master or router that does not answer is no longer up, and has a finding with the command to run', async () => {
  const {masters, routers, findings} = await overviewOf()
  const dead = (processes: ClusterOverview['routers']) =>
    processes.filter(({fault}) => fault !== undefined).map(({address}) => address)
  expect(dead(masters)).toEqual(['http://10.0.0.2:8817'])
  expect(dead(routers)).toEqual(['10.0.0.2:9001', '10.0.0.4:9001'])
  expect(masters.map(({name}) => name)).toEqual(['m1', 'm2'])
  const nextOf = (code: string) => findings.find((finding) => finding.code === code)?.examples[0]?.next
  expect(nextOf('VC138')).toBe('vearchctl node start router --conf cluster.toml  # on 10.0.0.2')
  expect(nextOf('VC140')).toBe('vearchctl node start master --conf cluster.toml --master m2  # on 10.0.0.2')
  expect(findings.find(({code}) => code === 'VC140')?.examples[0]?.subject).toBe('master m2')
})

test('masters that use HTTPS are shown so', async () => {
  const {masters} = await overviewOf('[tls]\nhttp = true\nca_file = "ca"\ncert_file = "c"\nkey_file = "k"\n')
  expect(masters.map(({address}) => address)).toEqual(['https://10.0.0.1:8817', 'https://10.0.0.2:8817'])
})

test('the last overview is not shown after a newer one has failed', async () => {
  const system = systemEnv(silentLog)
  let nowMs = system.clock.nowMs()
  const clock = new Proxy(system.clock, {
    get: (real, name) => (name === 'nowMs' ? () => nowMs : Reflect.get(real, name).bind(real)),
  })
  const {proxy: store, revoke: cutOff} = Proxy.revocable(embedded.store, {
    get: (real, name) => Reflect.get(real, name).bind(real),
  })
  const shared = consoleOf('', {...system, clock}, store)
  const first = await shared.overview('en')
  cutOff()
  nowMs += 2_000
  expect(await shared.overview('en')).toBe(first)
  await expect.poll(() => shared.overview('en').catch(() => 'failed')).toBe('failed')
})
