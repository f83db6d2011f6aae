/** An etcd that has reached its quota refuses every change. Masters must start all the same, and say so. */
import {afterAll, beforeAll, expect} from 'vitest'
import {request, TestCluster} from '../harness/cluster.js'
import {startEtcd} from '../harness/etcd.js'
import {etcdClient} from '../harness/etcd-client.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {describe, test} from '../harness/with-etcd.js'

describe('when etcd is full', () => {
  let cluster: TestCluster
  const master = () => {
    const [first] = cluster.masters
    if (first === undefined) throw new Error('there is one master')
    return first
  }
  const on = (...args: string[]) => runJson([...args, '--conf', cluster.conf, '--timeout', '30s'])
  const statsOf = async () => (await request(master().url, 'GET', '/members/stats')).body.data

  beforeAll(async () => {
    cluster = await TestCluster.start({ps: 1, routers: 1})
  })
  afterAll(() => cluster?.stop())

  test('a master reports the alarm and the quota', async () => {
    const quota = {dbSizeQuota: 8 * 1024 ** 3}
    expect(await statsOf()).toEqual([expect.objectContaining({...quota, version: expect.stringMatching(/^3\./)})])
    expect(await statsOf()).not.toEqual([expect.objectContaining({errors: expect.anything()})])
    const client = etcdClient(master().etcd)
    await client.maintenance.alarm({action: 'Activate', memberID: '0', alarm: 'Nospace'})
    client.close()
    expect(await statsOf()).toEqual([
      expect.objectContaining({...quota, errors: [expect.stringMatching(/alarm:NOSPACE$/)]}),
    ])
  })

  test('a master that restarts serves requests and says what to do, and other nodes wait', async () => {
    const [router] = cluster.routers
    await Promise.all([master().process.end('SIGTERM'), router?.process.end('SIGTERM')])
    master().process.start()
    await master().process.whenReady()
    expect(master().process.output).toMatch(
      /cannot change anything yet: etcd is full: run vearchctl master etcd compact/,
    )
    router?.process.start()
    await until('the router says why it waits', () =>
      /^waiting for .*database space exceeded/m.test(router?.process.output ?? ''),
    )
    const created = await on('db', 'create', 'shop', '-y')
    expect([created.code, created.body.error?.message]).toEqual([
      expect.any(Number),
      expect.stringMatching(/database space exceeded/),
    ])
  })

  test('the space is freed with commands, and then everything works again', async () => {
    expect((await on('master', 'etcd', 'compact', '-y')).code).toBe(0)
    expect((await on('master', 'etcd', 'defrag', '-y')).code).toBe(0)
    expect((await on('master', 'etcd', 'alarm', '--disarm', '-y')).code).toBe(0)
    await cluster.whenReady()
    await until('the master can create a db', async () => (await on('db', 'create', 'shop', '-y')).code === 0)
  })
})

describe('an etcd that is really full', () => {
  test('accepts changes again after compact, defrag and alarm --disarm', async () => {
    const etcd = await startEtcd({args: ['--quota-backend-bytes', '4000000']})
    try {
      const value = 'x'.repeat(100_000)
      const put = () =>
        etcd.ctl('put', '/big', value).then(
          () => true,
          () => false,
        )
      await until('etcd is full', async () => !(await put()))
      const run = (...args: string[]) => runCli([...args, '-y', '--etcd', etcd.endpoint, '--cluster', 'c'])
      for (const args of [['compact'], ['defrag'], ['alarm', '--disarm']]) {
        const {code, stderr} = await run('master', 'etcd', ...args)
        expect([code, stderr]).toEqual([0, expect.any(String)])
      }
      expect(await put()).toBe(true)
    } finally {
      await etcd.stop()
    }
  })
})
