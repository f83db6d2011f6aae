import {afterAll, beforeAll, expect} from 'vitest'
import {runCli} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {describe, test} from '../harness/with-etcd.js'
import {ClusterUnderFault} from './cluster-under-fault.js'

describe('partition servers', () => {
  let under: ClusterUnderFault
  beforeAll(async () => {
    under = await ClusterUnderFault.start({ps: 4})
  })
  afterAll(() => under?.stop())

  test('one crashed: it is to be started again before its replicas are rebuilt', async () => {
    const {cluster, operator} = under
    const [first] = cluster.servers
    await first?.process.end('SIGKILL')
    await operator.names(
      'a server crashed',
      ['health', '--explain'],
      /^DEGRADED\n[\s\S]*- node \d+ is down: its process is not running/,
    )
    const isYellow = async () =>
      (await cluster.ask<{status: string}[]>('GET', '/cluster/health'))[0]?.status === 'yellow'
    await until('the masters report it, too', isYellow, 30_000)
    await operator.says(['doctor'], /VC\d+ .* vearchctl node start ps --conf \S+config\.toml {2}# on 127\.0\.0\.1$/m)
    first?.process.start()
    await operator.isHealthyAfter('vearchctl node start ps')
  })

  test('one ended while no master was running: its address is still known', async () => {
    const {cluster, operator} = under
    const [[master], [server]] = [cluster.masters, await under.holders(1)]
    await master?.process.end()
    await server?.process.end()
    master?.process.start()
    await operator.says(['node', 'list'], /ps +127\.0\.0\.1:\d+ +failed/)
    await operator.says(['doctor'], /vearchctl node start ps --conf \S+config\.toml/)
    server?.process.start()
    await operator.isHealthyAfter('vearchctl node start ps')
  })

  test('one is frozen: it does not respond, and is never taken for healthy', async () => {
    const {cluster, operator} = under
    const [first] = cluster.servers
    first?.process.signal('SIGSTOP')
    await operator.names(
      'a server is frozen',
      ['health', '--explain'],
      /- node \d+ accepts connections but does not respond: it is busy or frozen/,
    )
    await operator.says(['doctor', 'VC134'], /VC134 .* kill -9 \d+; vearchctl node start ps --conf \S+config\.toml/)
    const again = await runCli(['node', 'start', 'ps', '--conf', first?.conf ?? ''])
    expect([again.code, again.stderr]).toEqual([22, expect.stringMatching(/it runs already, as process \d+/)])
    const stop = ['node', 'stop', '--data-dir', first?.data ?? '']
    await operator.does(...stop)
    first?.process.start()
    await operator.isHealthyAfter('vearchctl node restart')
  })

  test('two are frozen: the list of partitions does not take their expired leases for proof', async () => {
    const {operator} = under
    const frozen = (await under.holders(1)).slice(0, 2)
    for (const {process} of frozen) process.signal('SIGSTOP')
    await operator.says(['node', 'list'], /frozen.*frozen/s)
    const stateIn = async (...flags: string[]) =>
      JSON.parse((await operator.run('partitions', 'list', '--json', ...flags)).stdout).data[0]
    const [listed, live] = [await stateIn(), await stateIn('--live')]
    expect(listed.state).toBe(live.state)
    expect(listed.reason).not.toContain('down')
    for (const {process} of frozen) process.signal('SIGCONT')
    await operator.isHealthyAfter('waiting')
  })

  test.each([
    {role: 'master', code: 'VC140', process: () => under.cluster.masters[0]?.process},
    {role: 'router', code: 'VC138', process: () => under.cluster.routers[0]?.process},
  ])('a $role is frozen: it is to be ended before it is started again', async ({role, code, process}) => {
    const {operator} = under
    process()?.signal('SIGSTOP')
    const next = new RegExp(`${code} .* kill -9 (\\d+); vearchctl node start ${role} --conf \\S+`)
    const {stdout} = await operator.names(`a ${role} is frozen`, ['doctor', code], next)
    // A frozen router may have lost its lease by now, and is then not asked at all.
    if (role === 'master')
      await operator.says(['documents', 'count', 'db/items', '--timeout', '2s'], /although etcd responds/)
    expect(Number(next.exec(stdout)?.[1])).toBe(process()?.pid)
    await process()?.end('SIGKILL')
    process()?.start()
    await operator.isHealthyAfter(`kill -9, vearchctl node start ${role}`)
  })

  test('two of four are down: nothing is said to be readable that is not', async () => {
    const {operator} = under
    const [first, second] = await under.holders(1)
    await Promise.all([first?.process.end('SIGKILL'), second?.process.end('SIGKILL')])
    await operator.names(
      'two of four servers are down',
      ['health', '--explain'],
      /^CRITICAL\nWRITABLE [01]\/2[\s\S]*node \d+ is down: its process is not running[\s\S]*node \d+ is down/,
    )
    await operator.says(['doctor'], /VC101 .* vearchctl why partition \d+$/m)
    const {stdout} = await operator.says(['health', '--explain'], /READABLE \d\/2/)
    expect(stdout.includes('READABLE 2/2'), stdout).toBe((await under.documents()).length === 100)
    await operator.says(['why', 'partition', '1'], /the process is not running/)
    for (const each of [first, second]) each?.process.start()
    await operator.isHealthyAfter('vearchctl node start ps')
    expect(await under.documents()).toHaveLength(100)
  })
})
