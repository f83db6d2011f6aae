/** Nodes whose etcd cannot be used: what they say during their start, and how they stop. */
import {mkdtemp, readFile, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, afterEach, beforeAll, expect} from 'vitest'
import {NodeProcess, request} from '../harness/cluster.js'
import {freePorts, startEtcd, type TestEtcd} from '../harness/etcd.js'
import {startLostHost} from '../harness/lost-host.js'
import {allowedMs} from '../harness/repeatable.js'
import {runCli} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {describe, test} from '../harness/with-etcd.js'
import {ExternalConfigs} from './external-etcd.js'

/** Docker and others kill a process that takes longer. */
const stopMsMax = 10_000

let directory: string
let etcd: TestEtcd
let configs: ExternalConfigs
const nodes: NodeProcess[] = []

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lost-etcd-'))
  etcd = await startEtcd()
  configs = await ExternalConfigs.in(directory)
})
afterEach(async () => {
  await Promise.all(nodes.splice(0).map((node) => node.end('SIGKILL')))
})
afterAll(async () => {
  await etcd?.stop()
  await rm(directory, {recursive: true, force: true, maxRetries: 5})
})

function start(...args: string[]): NodeProcess {
  const node = new NodeProcess(args.join(' '), args)
  nodes.push(node)
  node.start()
  return node
}

describe('when the host of etcd has disappeared', () => {
  test('every role ends in time after SIGTERM', async () => {
    const host = await startLostHost(etcd.endpoint)
    try {
      const roles = ['master', 'ps', 'router']
      const started: NodeProcess[] = []
      for (const role of roles) {
        const node = start(role, '--conf', await configs.write(role, host))
        await node.whenReady()
        started.push(node)
      }
      await host.disappear()
      // From now on, every role tries to connect again.
      await until('every role has noticed it', async () => {
        const logs = await Promise.all(roles.map((role) => configs.logOf(role)))
        return logs.every((log) => log.includes('meta.watch.interrupted'))
      })
      // A request that is waiting for etcd must not delay the stop either.
      void request(configs.masterUrl, 'POST', '/dbs/waiting?timeout=60000').catch(() => {})
      const stopped = started.map(async (node) => {
        const startedAt = performance.now()
        const code = await node.end('SIGTERM')
        return {label: node.label, code, isInTime: performance.now() - startedAt <= allowedMs(stopMsMax)}
      })
      const expected = started.map(({label}) => ({label, code: 0, isInTime: true}))
      expect(await Promise.all(stopped)).toEqual(expected)
    } finally {
      host.stop()
    }
  })

  test('a command that has failed ends as well', async () => {
    const host = await startLostHost(etcd.endpoint)
    try {
      await host.disappear()
      const startedAt = performance.now()
      const args = ['master', 'etcd', 'status', '--etcd', host.endpoint, '--cluster', 'external']
      // An option for node makes this a process of its own.
      expect((await runCli(args, {nodeArgs: ['--no-warnings']})).code).toBe(4)
      expect(performance.now() - startedAt).toBeLessThan(allowedMs(2 * stopMsMax))
    } finally {
      host.stop()
    }
  })
})

describe('node start says on the terminal what it waits for', () => {
  const linesOf = (node: NodeProcess, pattern: RegExp) => node.output.split('\n').filter((line) => pattern.test(line))
  const repeats = (node: NodeProcess, pattern: RegExp) =>
    until('it repeats the reason', () => linesOf(node, pattern).length >= 2, 40_000).catch((thrown: Error) => {
      throw new Error(`${thrown.message}; it prints:\n${node.output}`)
    })

  test('if the credentials for etcd are wrong', async () => {
    const secured = await startEtcd()
    try {
      await secured.ctl('user', 'add', 'root:secret')
      await secured.ctl('user', 'grant-role', 'root', 'root')
      await secured.ctl('auth', 'enable')
      const port = Number(secured.endpoint.split(':')[1])
      const conf = await configs.write('denied', {port, user: 'root', password: 'wrong'})
      const node = start('master', '--conf', conf)
      const denied = /^waiting for \d+ s: .*authentication failed/
      await repeats(node, denied)
      expect(node.output).toMatch(/^hint: etcd gets user_name and password of \[etcd\]/m)
    } finally {
      await secured.stop()
    }
  })

  test('if other masters are missing', async () => {
    const ports = await freePorts(9)
    const masters = ['m1', 'm2', 'm3'].map(
      (name, at) => `[[masters]]
name = "${name}"
address = "127.0.0.1"
api_port = ${ports[3 * at]}
etcd_client_port = ${ports[3 * at + 1]}
etcd_peer_port = ${ports[3 * at + 2]}
`,
    )
    const conf = await configs.write('alone', {port: 1})
    const text = (await readFile(conf, 'utf8')).replace('self_manage_etcd = true', 'self_manage_etcd = false')
    const [global = ''] = text.split('[etcd]')
    await writeFile(conf, `${global}${masters.join('')}`)
    const node = start('master', '--conf', conf, '--master', 'm1')
    const missing = /^waiting for \d+ s: no response from the etcd of other masters: m2 at \S+, m3 at /
    await repeats(node, missing)
    expect(await node.end('SIGTERM')).toBe(130)
  })
})
