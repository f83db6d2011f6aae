/** Starts that must be refused. Each has its own message and exit code, and does not change the data. */
import {existsSync} from 'node:fs'
import {mkdir, readFile, rm, writeFile} from 'node:fs/promises'
import {createServer, type Server} from 'node:net'
import {dirname, join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {exitCode} from '../../src/errors/codes.js'
import {NodeProcess, TestCluster} from '../harness/cluster.js'
import {copyAtRest} from '../harness/copy-at-rest.js'
import {freePorts} from '../harness/etcd.js'
import {hasEtcd} from '../harness/has-etcd.js'
import {until} from '../harness/until.js'
import {listing} from './listing.js'

const psPorts = ['rpc_port', 'raft_heartbeat_port', 'raft_replicate_port'] as const
const noEtcd = {VEARCH_ETCD_BIN: '/nonexistent'}

describe('a start is refused', () => {
  let cluster: TestCluster
  let taken: Server
  let takenPort = 0

  beforeAll(async () => {
    cluster = await TestCluster.start({masters: 1, ps: 1, routers: 1})
    await cluster.createSpace({name: 'space', partition_num: 2, replica_num: 1, dimension: 2})
    const documents = Array.from({length: 20}, (_, index) => ({_id: `d${index}`, v: [index, 0]}))
    await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: 'space', documents})
    taken = createServer()
    await new Promise<void>((resolve) => taken.listen(0, '127.0.0.1', resolve))
    takenPort = (taken.address() as {port: number}).port
  })
  afterAll(async () => {
    taken?.close()
    await cluster?.stop()
  })

  /**
   * Copies the configuration of the cluster's partition server to another directory, with free ports and the given
   * values.
   */
  async function configure(label: string, values: Readonly<Record<string, string | number>> = {}): Promise<Home> {
    const [server] = cluster.servers
    const original = await readFile(server?.conf ?? '', 'utf8')
    const ports = await freePorts(4)
    const fresh = Object.fromEntries([...psPorts, 'monitor_port'].map((key, index) => [key, ports[index] ?? 0]))
    const text = Object.entries({...fresh, ...values}).reduce(
      (toml, [key, value]) => toml.replaceAll(new RegExp(`^${key} = .*$`, 'gm'), `${key} = ${value}`),
      original.replaceAll('/ps1/', `/${label}/`),
    )
    const home = join(cluster.directory, label)
    await mkdir(home, {recursive: true})
    await writeFile(join(home, 'config.toml'), text)
    return {conf: join(home, 'config.toml'), data: join(home, 'data')}
  }

  /** Starts a process that must exit. Its data must not have changed, but it may write logs. */
  async function start(role: string, {conf, data}: Home, environment: NodeJS.ProcessEnv = {}): Promise<Refusal> {
    const before = await listing(data)
    const process = new NodeProcess(role, [role, '--conf', conf], environment)
    process.start()
    const code = await process.exited()
    expect(await listing(data), process.output).toEqual(before)
    expect(process.output).not.toMatch(/\n\s+at /)
    return {code, output: process.output}
  }

  it.each([
    ['of another cluster', '{"Id": 1, "ClusterName": "other"}', exitCode.foreignNodeId, 'belongs to cluster other'],
    ['that is not complete', '{"Id": 1, "Clus', exitCode.dataCorrupt, 'does not contain a valid node id'],
    ['without an id', '{"ClusterName": "test"}', exitCode.dataCorrupt, 'does not contain a valid node id'],
    ['that is empty', '', exitCode.dataCorrupt, 'does not contain a valid node id'],
  ])('with a server_meta.txt %s', async (_, content, code, message) => {
    const home = await configure('foreign')
    await mkdir(home.data, {recursive: true})
    await writeFile(join(home.data, 'server_meta.txt'), content)
    const refusal = await start('ps', home)
    expect(refusal).toMatchObject({code, output: expect.stringContaining(message)})
  })

  it('with the metadata of a master of another name', async () => {
    const [api_port = 0, etcd_peer_port = 0, etcd_client_port = 0] = await freePorts(3)
    const home = await configure('renamed', {api_port, etcd_peer_port, etcd_client_port})
    await mkdir(join(home.data, 'etcd', 'm10', 'member'), {recursive: true})
    expect((await start('master', home)).output).toContain('has the metadata of master m10, not of m1')
  })

  it.each([
    ['etcd', {}],
    ['the embedded store', noEtcd],
  ])('with another global.name than the metadata in %s has', async (label, environment) => {
    const [api_port = 0, etcd_peer_port = 0, etcd_client_port = 0] = await freePorts(3)
    const {conf} = await configure(label, {api_port, etcd_peer_port, etcd_client_port})
    const text = await readFile(conf, 'utf8')
    const master = new NodeProcess('master', ['master', '--conf', conf], environment)
    const startAs = async (name: string) => {
      await writeFile(conf, text.replace('name = "test"', `name = "${name}"`))
      master.start()
      return master.whenReady().finally(() => master.end())
    }
    await startAs('test')
    await expect(startAs('other')).rejects.toThrow(
      'belongs to cluster test, but the configuration is for cluster other',
    )
    await startAs('test')
  })

  it('with the metadata in a later data directory', async () => {
    const [api_port = 0, etcd_peer_port = 0, etcd_client_port = 0] = await freePorts(3)
    const later = join(cluster.directory, 'later')
    const data = JSON.stringify([join(cluster.directory, 'prepended', 'data'), later])
    const home = await configure('prepended', {api_port, etcd_peer_port, etcd_client_port, data})
    await mkdir(join(later, 'etcd', 'm1', 'member'), {recursive: true})
    expect((await start('master', home)).output).toContain(`${later} has the metadata, so it must be the first`)
  })

  it('with a node id that is in use at another port', async () => {
    const home = await configure('copy')
    // Copies everything except the lock file of the running process, like a copy on another machine.
    copyAtRest(cluster.servers[0]?.data ?? '', home.data)
    const refusal = await start('ps', home)
    expect(refusal.code, refusal.output).toBe(exitCode.nodeIdLive)
    expect(refusal.output).toMatch(/another server is already registered as node 1/)
    await everythingServes()
  })

  it.each(psPorts)('if the %s of a partition server is in use', async (key) => {
    const refusal = await start('ps', await configure('port', {[key]: takenPort}))
    expect(refusal.code, refusal.output).toBe(exitCode.portTaken)
    expect(refusal.output).toContain(`ps.${key}`)
    expect(refusal.output).toContain(String(takenPort))
  })

  const withMasterPortTaken = async (key: string, environment: NodeJS.ProcessEnv) => {
    const [api = 0, peer = 0, client = 0] = await freePorts(3)
    const free = {api_port: api, etcd_peer_port: peer, etcd_client_port: client}
    const home = await configure('master-port', {...free, [key]: takenPort})
    const refusal = await start('master', home, environment)
    expect(refusal.code, refusal.output).toBe(exitCode.portTaken)
    expect(refusal.output).toContain(key)
    expect(refusal.output).toContain(String(takenPort))
  }
  it.skipIf(!hasEtcd).each(['api_port', 'etcd_client_port', 'etcd_peer_port'])(
    'if the %s of a master is in use, with etcd',
    (key) => withMasterPortTaken(key, {}),
  )
  it.each(['api_port', 'etcd_client_port'])('if the %s of a master is in use, with the embedded store', (key) =>
    withMasterPortTaken(key, noEtcd),
  )

  it('if the port of a router is in use', async () => {
    const refusal = await start('router', await configure('router-port', {port: takenPort}))
    expect(refusal.code, refusal.output).toBe(exitCode.portTaken)
    expect(refusal.output).toContain('router.port')
    expect(refusal.output).toContain(String(takenPort))
  })

  it.each([
    ['ps', '/proc/nowhere/data', {}],
    ['ps', 'FILE/data', {}],
    ['master', '/proc/nowhere/data', {}],
    ['master', 'FILE/data', noEtcd],
  ])('for a %s whose data directory %s is not writable', async (role, path, environment) => {
    const file = join(cluster.directory, 'a-file')
    await writeFile(file, 'not a directory')
    const [api = 0, peer = 0, client = 0] = await freePorts(3)
    const data = path.replace('FILE', file)
    const ports = {api_port: api, etcd_peer_port: peer, etcd_client_port: client}
    const home = await configure('unwritable', {data: `["${data}"]`, ...(role === 'master' ? ports : {})})
    const refusal = await start(role, {...home, data}, environment)
    expect(refusal.code, refusal.output).toBe(exitCode.dataUnwritable)
    expect(refusal.output).toContain(data)
    expect(await readFile(file, 'utf8')).toBe('not a directory')
  })

  it('with the data directory of a running partition server', async () => {
    const data = cluster.servers[0]?.data ?? ''
    // The running server itself writes these a minute after its start, and then nothing while it is idle.
    const hasSettings = (partition: string) => existsSync(join(data, 'meta', partition, 'settings.json'))
    await until('the server has stored the settings of its partitions', () => ['1', '2'].every(hasSettings), 70_000)
    const home = await configure('locked', {data: `["${data}"]`})
    const refusal = await start('ps', {...home, data})
    expect(refusal.code, refusal.output).toBe(exitCode.dataLocked)
    expect(refusal.output).toContain(data)
    await everythingServes()
  })

  it('with the data directory of a running master, with etcd and with the embedded store', async () => {
    const data = join(dirname(cluster.conf), 'data')
    const [api = 0, peer = 0, client = 0] = await freePorts(3)
    const ports = {api_port: api, etcd_peer_port: peer, etcd_client_port: client}
    const home = await configure('locked-master', {...ports, data: `["${data}"]`})
    const process = new NodeProcess('second', ['master', '--conf', home.conf])
    process.start()
    expect(await process.exited(), process.output).toBe(exitCode.dataLocked)
    await everythingServes()

    const first = await configure('embedded-master', ports)
    const running = new NodeProcess('embedded', ['master', '--conf', first.conf], noEtcd)
    running.start()
    try {
      await expect.poll(() => running.output).toContain('master http')
      const [otherApi = 0, otherPeer = 0, otherClient = 0] = await freePorts(3)
      const otherPorts = {api_port: otherApi, etcd_peer_port: otherPeer, etcd_client_port: otherClient}
      const second = await configure('embedded-again', {...otherPorts, data: `["${first.data}"]`})
      const again = new NodeProcess('again', ['master', '--conf', second.conf], noEtcd)
      again.start()
      expect(await again.exited(), again.output).toBe(exitCode.dataLocked)
      expect(running.isRunning).toBe(true)
    } finally {
      await running.end('SIGKILL')
    }
  })

  it('with an invalid configuration, and all errors are listed', async () => {
    const home = await configure('invalid', {rpc_port: '"eighty"', api_port: 99_999, level: '"loud"'})
    const refusal = await start('ps', home)
    expect(refusal.code, refusal.output).toBe(exitCode.configInvalid)
    for (const key of ['rpc_port', 'api_port', 'level']) expect(refusal.output).toContain(key)
  })

  it('with a configuration file that is not TOML or does not exist', async () => {
    const home = await configure('broken')
    await writeFile(home.conf, '[global\nname = ')
    expect((await start('ps', home)).code).toBe(exitCode.configInvalid)
    await rm(home.conf)
    const missing = await start('ps', home)
    expect(missing.output).toContain(home.conf)
    expect(missing.code).not.toBe(0)
  })

  it('for one of several masters if there is no etcd binary', async () => {
    const [api = 0, peer = 0, client = 0, ...more] = await freePorts(6)
    const home = await configure('no-etcd', {api_port: api, etcd_peer_port: peer, etcd_client_port: client})
    const text = await readFile(home.conf, 'utf8')
    const second = `[[masters]]
name = "m2"
address = "127.0.0.1"
api_port = ${more[0]}
etcd_peer_port = ${more[1]}
etcd_client_port = ${more[2]}
[router]`
    await writeFile(home.conf, text.replace('[router]', second))
    const refusal = await start('master', home, noEtcd)
    expect(refusal.code, refusal.output).toBe(exitCode.etcdMissing)
    expect(refusal.output).toMatch(/etcd/)
  })

  async function everythingServes(): Promise<void> {
    for (const {process} of cluster.all) expect(process.isRunning, process.output).toBe(true)
    const {documents} = await cluster.ask<{documents: unknown[]}>('POST', '/document/query', {
      db_name: 'db',
      space_name: 'space',
      document_ids: Array.from({length: 20}, (_, index) => `d${index}`),
    })
    expect(documents).toHaveLength(20)
  }
})

interface Home {
  readonly conf: string
  readonly data: string
}

interface Refusal {
  readonly code: number | null
  readonly output: string
}
