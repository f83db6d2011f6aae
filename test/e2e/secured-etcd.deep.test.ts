/**
 * The etcd of three masters with authentication and TLS, and the procedures of `docs/recovery.md`. The tests continue
 * one another, while documents are written.
 */
import {type ChildProcess, execFile} from 'node:child_process'
import {readFile, rm, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {promisify} from 'node:util'
import {afterAll, beforeAll, expect} from 'vitest'
import {Authority} from '../harness/certificates.js'
import {TestCluster} from '../harness/cluster.js'
import {runCli, runJson, untilHealthy} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {describe, it} from '../harness/with-etcd.js'
import {openStore} from '../meta/stores.js'

describe('the etcd of three masters with [tls]', () => {
  const at = {db_name: 'db', space_name: 'space'}
  let authority: Authority
  let cluster: TestCluster
  let isWriting = true
  let writer: Promise<void>
  let written = 0
  const failures: string[] = []

  beforeAll(async () => {
    authority = await Authority.make()
    const files = Object.entries({...(await authority.sign('node')), ca_file: authority.ca_file})
    const tls = files.map(([key, path]) => `${key} = "${path}"`).join('\n')
    cluster = await TestCluster.start({masters: 3, withAuth: true, global: `[tls]\n${tls}`})
    // Two masters are enough for the cluster to be ready.
    for (const {process} of cluster.masters) await process.whenReady()
    await cluster.createSpace({name: 'space', partition_num: 1, replica_num: 1, dimension: 2})
    writer = (async () => {
      for (; isWriting; await delay(100)) {
        const documents = [{_id: `d${written}`, v: [written, 0]}]
        const {body} = await cluster.request('POST', '/document/upsert', {...at, documents}, {quiet: true})
        if (body.code === 0) written += 1
        else failures.push(JSON.stringify(body))
      }
    })()
  })
  afterAll(async () => {
    isWriting = false
    await writer
    await cluster?.stop()
    await authority?.remove()
  })

  const run = (...words: string[]) => runJson([...words, '--conf', cluster.conf])
  const findings = async (code: string) => (await run('doctor', code)).body.data ?? []
  const etcdctl = (endpoint: string, words: string[], signal?: AbortSignal) =>
    promisify(execFile)('etcdctl', ['--endpoints', endpoint, '--cacert', authority.ca_file, ...words], {signal})
  const confOf = (label: string) => join(cluster.directory, label, 'config.toml')
  const loseDisks = async (masters: TestCluster['masters']) => {
    await Promise.all(masters.map(({process}) => process.end('SIGKILL')))
    for (const {process} of masters)
      await rm(join(cluster.directory, process.label, 'data'), {recursive: true, maxRetries: 5})
  }

  /** What etcdctl says at each member: `ok`, or its last line. */
  function read(scheme: string, ...flags: string[]): Promise<string[]> {
    return Promise.all(
      cluster.masters.map(({etcd}) =>
        etcdctl(`${scheme}://${etcd}`, [...flags, 'get', '/test/']).then(
          () => 'ok',
          ({stderr}) => String(stderr).trim().split('\n').at(-1) ?? '',
        ),
      ),
    )
  }

  async function expectClosed(password = 'secret'): Promise<void> {
    expect(await read('https', '--user', `root:${password}`)).toEqual(['ok', 'ok', 'ok'])
    expect(await read('https')).toEqual(Array(3).fill(expect.stringContaining('user name is empty')))
  }

  /** How many members etcd lists with an encrypted peer URL. */
  async function encryptedPeers(): Promise<number> {
    const endpoints = cluster.masters.flatMap(({etcd}) => [`http://${etcd}`, `https://${etcd}`])
    // Those with the wrong scheme would try until their timeout.
    const others = new AbortController()
    const lists = endpoints.map((endpoint) => etcdctl(endpoint, ['member', 'list'], others.signal))
    const {stdout} = await Promise.any(lists).catch(() => ({stdout: ''}))
    others.abort()
    return stdout.split('\n').filter((line) => line.split(', ')[3]?.startsWith('https:')).length
  }

  /** Starts `master etcd secure`, and sends it the signal as soon as the condition holds. */
  async function secureUntil(condition: () => Promise<boolean>, signal: NodeJS.Signals, ...flags: string[]) {
    let child: ChildProcess | undefined
    const words = ['master', 'etcd', 'secure', '--yes', '--conf', cluster.conf, ...flags]
    const ended = runCli(words, {onStart: (started) => (child = started)})
    await until('the step is reached', async () => child?.exitCode !== null || (await condition()), 90_000, 200)
    child?.kill(signal)
    return ended
  }

  /** The router knows a new space only by its watch. */
  async function expectFollowed(name: string): Promise<void> {
    const fields = [{name: 'v', type: 'vector', dimension: 2, index: {name: 'v', type: 'FLAT'}}]
    await until(`${name} is created`, async () => {
      const {body} = await cluster.request('POST', '/dbs/db/spaces', {name, partition_num: 1, replica_num: 1, fields})
      return body.code === 0 || body.code === 220
    })
    await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: name, documents: [{v: [1, 2]}]})
    await untilHealthy(cluster.conf)
  }

  it('asks for a login and speaks only TLS in a new cluster', async () => {
    await expectClosed()
    const plain = openStore(cluster.masters[0]?.etcd ?? '', {user: 'root', password: 'secret'})
    await expect(plain.get('/test/', {timeoutMs: 500})).rejects.toMatchObject({errorName: 'META_UNREACHABLE'})
    await plain.close()
    expect(await findings('VC190')).toEqual([])
    const stats = await cluster.ask<{dbSizeQuota: number}[]>('GET', '/members/stats')
    expect(stats.map(({dbSizeQuota}) => dbSizeQuota)).toEqual(Array(3).fill(8 * 1024 ** 3))
  })

  it('is not trusted with a certificate of another authority', async () => {
    const other = await Authority.make()
    const conf = join(cluster.directory, 'other.toml')
    await writeFile(conf, (await readFile(cluster.conf, 'utf8')).replace(authority.ca_file, other.ca_file))
    const {body} = await runJson(['meta', 'show', 'spaces', '--conf', conf, '--timeout', '8s'])
    await other.remove()
    expect(body.error?.message).toMatch(/certificate/)
  })

  it('is reported while it is open, and closed by one command without a stop', async () => {
    const secure = async (...flags: string[]) => (await run('master', 'etcd', 'secure', '--yes', ...flags)).body
    const isPartlySwitched = async () => [1, 2].includes(await encryptedPeers())
    const interrupted = await secureUntil(isPartlySwitched, 'SIGINT', '--undo')
    expect(interrupted.stderr.replace(/\s+/g, ' ')).toContain('etcd now asks for no login')
    expect(await secure('--undo')).toMatchObject({data: Array(3).fill({login: false, tls: false})})
    expect(await read('http')).toEqual(['ok', 'ok', 'ok'])
    // A master that starts leaves an existing etcd as it is.
    const last = cluster.masters[2]?.process
    await last?.end()
    const pinned = join(cluster.directory, 'pinned.toml')
    await writeFile(pinned, (await readFile(confOf('m3'), 'utf8')).replace('[tls]', '[tls]\nmetadata = true'))
    const early = await runCli(['node', 'start', 'master', '--master', 'm3', '--conf', pinned])
    expect(early.stderr).toContain('tls.metadata is set, but the etcd of this master does not use TLS yet')
    last?.start()
    await last?.whenReady()
    expect(await findings('VC190')).toMatchObject([{next: expect.stringContaining('vearchctl master etcd secure')}])
    const withPin = async () => (await runJson(['meta', 'show', 'spaces', '--conf', pinned, '--timeout', '8s'])).body.ok
    expect(await withPin()).toBe(false)

    // The command is killed while the first member restarts, and when it has told the last one to.
    for (const switched of [1, 3]) {
      const killed = await secureUntil(async () => (await encryptedPeers()) >= switched, 'SIGKILL')
      expect(killed.code).toBeNull()
    }
    expect(await secure()).toMatchObject({data: Array(3).fill({login: true, tls: true})})
    await expectClosed()
    await expectFollowed('after_securing')
    expect([await findings('VC190'), await withPin(), failures]).toEqual([[], true, []])
  })

  it('goes on with one master after two have lost their disks', async () => {
    const [first, ...lost] = cluster.masters
    await loseDisks(lost)
    // This start is refused, and must leave nothing that hinders the recovery.
    const tried = await runCli(['node', 'start', 'master', '--master', 'm2', '--conf', confOf('m2')])
    expect(tried.stderr).toMatch(/but its data is gone[\s\S]*vearchctl master members remove m2/)
    expect((await runCli(['doctor', 'VC151', '--conf', cluster.conf])).stdout.replace(/\s+/g, ' ')).toContain(
      'vearchctl master etcd recover',
    )
    const recover = async () => (await run('master', 'etcd', 'recover', 'm1', '--yes')).body
    expect((await recover()).error?.message).toBe('the etcd of master m1 is running')
    await first?.process.end()
    expect(await recover()).toMatchObject({data: [{master: 'm1'}]})
    for (const {process} of cluster.masters) {
      process.start()
      await process.whenReady()
    }
    await expectClosed()
    await expectFollowed('after_recovery')
    const {body} = await run('master', 'etcd', 'status')
    expect([body.data?.map(({role}) => role).sort(), failures]).toEqual([['follower', 'follower', 'leader'], []])
  })

  it('takes a master back that has lost its disk, once its member is removed', async () => {
    const lost = cluster.masters.slice(2)
    await loseDisks(lost)
    const tried = await runCli(['node', 'start', 'master', '--master', 'm3', '--conf', confOf('m3')])
    expect(tried.stderr).toContain('vearchctl master members remove m3')
    expect((await run('master', 'members', 'remove', 'm3', '--yes')).body.error).toBeUndefined()
    for (const {process} of lost) {
      process.start()
      await process.whenReady()
    }
    await expectClosed()
  })

  it('is restored from a snapshot after all masters have lost their disks', async () => {
    isWriting = false
    await writer
    const snapshot = join(cluster.directory, 'etcd.db')
    await etcdctl(`https://${cluster.masters[0]?.etcd}`, ['--user', 'root:secret', 'snapshot', 'save', snapshot])
    await loseDisks(cluster.masters)
    for (const {process} of cluster.masters) process.start()
    for (const {process} of cluster.masters) await process.whenReady()
    expect(await findings('VC146')).toMatchObject([{next: expect.stringContaining('vearchctl meta restore')}])
    await Promise.all(cluster.servers.map(({process}) => process.end()))
    expect(await runCli(['meta', 'restore', snapshot, '--yes', '--conf', cluster.conf])).toMatchObject({code: 0})
    for (const {process} of cluster.servers) process.start()
    await cluster.whenReady()
    await expectFollowed('after_restore')
    expect(await cluster.ask('POST', '/document/count', at)).toMatchObject({total: written})
  })

  it('follows a change of the signkey', async () => {
    const setKeys = async (label: string, keys: string) =>
      writeFile(confOf(label), (await readFile(confOf(label), 'utf8')).replace(/^signkey = .*$/m, keys))
    const long = 'a long secret '.repeat(8)
    await setKeys('m1', `signkey = "secret"\nsecond_signkey = "${long}"`)
    await setKeys('m3', `signkey = "${long}"\nsecond_signkey = "secret"`)
    const last = cluster.masters[2]?.process
    await last?.end()
    last?.start()
    await last?.whenReady()
    await expectClosed(long)
    // A file that still has the old key first.
    expect([(await run('meta', 'show', 'spaces')).code, (await run('master', 'etcd', 'status')).code]).toEqual([0, 0])
  })
})
