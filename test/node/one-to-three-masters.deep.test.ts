/** A cluster that began with one master and embedded metadata gets an etcd, and then two more masters. */
import {existsSync} from 'node:fs'
import {mkdir, readFile, rm, writeFile} from 'node:fs/promises'
import {dirname, join} from 'node:path'
import {afterEach, expect} from 'vitest'
import {NodeProcess, TestCluster} from '../harness/cluster.js'
import {freePorts} from '../harness/etcd.js'
import {runCli} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {test} from '../harness/with-etcd.js'

let cluster: TestCluster
const started: NodeProcess[] = []
afterEach(async () => {
  await Promise.all(started.splice(0).map((process) => process.end('SIGKILL')))
  await cluster.stop()
})

function startMaster(name: string, conf: string): NodeProcess {
  const master = new NodeProcess(name, ['master', '--conf', conf, '--master', name])
  started.push(master)
  master.start()
  return master
}

/** Writes the configuration of `name` with all masters. */
async function confWith(name: string, masters: readonly string[]): Promise<string> {
  const text = await readFile(cluster.conf, 'utf8')
  const directory = join(cluster.directory, name)
  await mkdir(directory, {recursive: true})
  const conf = join(directory, 'grown.toml')
  const own = text.replaceAll(dirname(cluster.conf), directory)
  await writeFile(conf, own.replace('[router]', `${masters.join('')}[router]`))
  return conf
}

/** The entries of m2 and m3. */
async function otherMasters(): Promise<string[]> {
  const ports = await freePorts(6)
  return ['m2', 'm3'].map((name) => {
    const [api = 0, peer = 0, client = 0] = ports.splice(0, 3)
    return `[[masters]]
name = "${name}"
address = "127.0.0.1"
api_port = ${api}
etcd_peer_port = ${peer}
etcd_client_port = ${client}
`
  })
}

test('one master with embedded metadata becomes three with etcd', async () => {
  cluster = await TestCluster.start({embedded: true, withAuth: true})
  await cluster.createSpace({name: 'items', partition_num: 1, replica_num: 1, dimension: 2})
  const names = {db_name: 'db', space_name: 'items'}
  await cluster.ask('POST', '/document/upsert', {...names, documents: [{_id: 'a', v: [1, 0]}]})
  const found = () => cluster.ask('POST', '/document/query', {...names, document_ids: ['a']})

  const [embedded] = cluster.masters
  const refused = await runCli(['master', 'etcd', 'migrate', '--conf', cluster.conf, '--yes'])
  expect([refused.code, refused.stderr]).toEqual([24, expect.stringContaining('is in use by process')])
  await embedded?.process.end()
  const moved = await runCli(['master', 'etcd', 'migrate', '--conf', cluster.conf, '--yes'])
  expect(moved.code, moved.stderr).toBe(0)
  expect(await found()).toMatchObject({documents: [{_id: 'a'}]})

  const others = await otherMasters()
  startMaster('m1', cluster.conf)
  await until('the first master serves', () => isReady('m1'), 60_000)
  // Nodes have logged in to the embedded metadata, which etcd refuses.
  const isWell = async () => (await runCli(['health', '--conf', cluster.conf])).code === 0
  await until('the partition server is registered again', isWell, 60_000)
  await cluster.ask('POST', '/dbs/second')
  for (const name of ['m2', 'm3']) startMaster(name, await confWith(name, others))
  await until('all masters serve', async () => (await isReady('m2')) && (await isReady('m3')), 90_000)

  const status = await runCli(['master', 'etcd', 'status', '--conf', await confWith('m2', others), '--json'])
  const {data} = JSON.parse(status.stdout) as {data: {role: string}[]}
  expect(data.map(({role}) => role).toSorted()).toEqual(['follower', 'follower', 'leader'])
  // A master that lost its disk is removed, and comes back with an empty directory.
  await started[2]?.end('SIGKILL')
  await rm(join(cluster.directory, 'm3', 'data'), {recursive: true})
  const removed = await runCli(['master', 'members', 'remove', 'm3', '--conf', await confWith('m2', others), '--yes'])
  expect(removed.code, removed.stderr).toBe(0)
  started.splice(2)
  // Its first attempt is killed as soon as its etcd has a log, when it is still a learner.
  const interrupted = startMaster('m3', await confWith('m3', others))
  const log = join(cluster.directory, 'm3', 'data', 'etcd', 'm3', 'member', 'wal')
  await until('the new member has a log', () => existsSync(log), 60_000)
  await interrupted.end('SIGKILL')
  started.splice(2)
  startMaster('m3', await confWith('m3', others))
  await until('the third master is back', () => isReady('m3'), 90_000)

  // Two of three are a majority.
  await started[0]?.end('SIGKILL')
  const created = await runCli(['db', 'create', 'third', '--conf', await confWith('m2', others), '--yes'])
  expect(created.code, created.stderr).toBe(0)
  expect(await found()).toMatchObject({documents: [{_id: 'a'}]})
})

test('masters that were added while the first was down are found out, and join it once their data is gone', async () => {
  cluster = await TestCluster.start({ps: 0})
  await cluster.ask('POST', '/dbs/kept')
  await cluster.masters[0]?.process.end()
  const others = await otherMasters()
  const startOthers = async () => {
    for (const name of ['m2', 'm3']) startMaster(name, await confWith(name, others))
    await until('the new masters serve', async () => (await isReady('m2')) && (await isReady('m3')), 90_000)
  }
  await startOthers()
  const conf = join(dirname(cluster.conf), 'grown.toml')
  await writeFile(conf, (await readFile(cluster.conf, 'utf8')).replace('[router]', `${others.join('')}[router]`))
  const first = startMaster('m1', conf)
  await until('the first master has ended', () => !first.isRunning, 60_000)
  expect(first.output).toContain("is another cluster than this master's")

  await Promise.all(started.splice(0).map((process) => process.end()))
  for (const name of ['m2', 'm3']) await rm(join(cluster.directory, name, 'data'), {recursive: true})
  startMaster('m1', conf)
  await until('the first master serves', () => isReady('m1'), 60_000)
  await startOthers()
  const listed = await runCli(['db', 'list', '-q', '--conf', await confWith('m3', others)])
  expect(listed.stdout).toContain('kept')
})

async function isReady(label: string): Promise<boolean> {
  const process = started.find((each) => each.label === label)
  if (process?.isRunning !== true) throw new Error(`${label} ended: ${process?.output}`)
  return /master +ready|master http/.test(process.output)
}
