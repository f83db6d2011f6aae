/** A node of several processes, whose routers share a port. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, onTestFinished, test} from 'vitest'
import {holderOf} from '../../src/env/process/directory-lock.js'
import {basic} from '../harness/cluster.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {WholeCluster} from '../harness/whole-cluster.js'

const count = 60

let directory: string
let cluster: WholeCluster
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'processes-test-'))
  cluster = await WholeCluster.start({directory, servers: 2, isApart: true})
  await cluster.ask('POST', '/dbs/db')
  await fill('items', 1)
  await fill('copies', 2)
})
afterAll(async () => {
  await cluster?.process.end('SIGKILL')
  await rm(directory, {recursive: true, force: true, maxRetries: 5})
})

const processOf = (server: 1 | 2) => holderOf(join(directory, 'data', ...(server === 1 ? [] : ['ps2'])))
/** The URL at which only the router of this process answers. */
const routerOf = (server: 1 | 2) => cluster.url.replace(/\d+$/, (port) => String(Number(port) + 10 * server))

async function fill(name: string, replicas: number): Promise<void> {
  const fields = [{name: 'v', type: 'vector', dimension: 2, index: {name: 'v', type: 'FLAT'}}]
  await cluster.ask('POST', '/dbs/db/spaces', {name, partition_num: 2, replica_num: replicas, fields})
  const documents = Array.from({length: count}, (_, id) => ({_id: `d${id}`, v: [id, 1]}))
  await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: name, documents})
}

/** Each request has a connection of its own, so at the shared port the processes take turns. */
async function findAll(space_name = 'items', url = `${cluster.url}/document/search`): Promise<number> {
  const body = JSON.stringify({db_name: 'db', space_name, limit: count, vectors: [{field: 'v', feature: [0, 1]}]})
  const headers = {authorization: basic('root', 'secret'), connection: 'close'}
  const response = await fetch(url, {method: 'POST', headers, body})
  const {data} = (await response.json()) as {data?: {documents?: unknown[][]}}
  return data?.documents?.[0]?.length ?? 0
}

test('shows one router address, and has a partition server in each process', async () => {
  expect(cluster.process.output.match(/router http:\S+/g)).toEqual([`router ${cluster.url}`])
  const {body} = await runJson(['node', 'list', '--role', 'ps', '--conf', cluster.conf])
  expect(body.data).toMatchObject([
    {id: '1', state: 'up'},
    {id: '2', state: 'up'},
  ])
  expect(await processOf(1)).not.toBe(await processOf(2))
})

test('every process answers at the shared port, with the documents of all', async () => {
  for (let search = 0; search < 10; search++) expect(await findAll()).toBe(count)
  for (const server of [1, 2] as const) {
    const headers = {authorization: basic('root', 'secret')}
    const response = await fetch(`${routerOf(server)}/requests/rates`, {headers})
    const {data} = (await response.json()) as {data: {requests: number}}
    expect(data.requests).toBeGreaterThanOrEqual(5)
  }
})

test('a process that has a replica searches it, so it does not wait for one that hangs', async () => {
  // The timeout is shorter than a lease, at whose end a router would give up on the other process.
  const find = () => findAll('copies', `${routerOf(1)}/document/search?timeout=3000`)
  await until('the replicas have every document', async () => (await find()) === count)
  const other = (await processOf(2)) ?? Number.NaN
  process.kill(other, 'SIGSTOP')
  onTestFinished(() => void process.kill(other, 'SIGCONT'))
  for (let search = 0; search < 4; search++) expect(await find()).toBe(count)
})

test('starts a process that crashed again, while the others continue', async () => {
  const crashed = await processOf(2)
  process.kill(crashed ?? 0, 'SIGKILL')
  await until('the other process answers', async () => (await fetch(`${cluster.url}/`).catch(() => null)) !== null)
  await until('every document is found again', async () => (await findAll()) === count, 60_000, 100)
  // A process that is still starting does not stop in order.
  await until('it has started', () => cluster.process.output.match(/router2 +http/g)?.length === 2)
  expect(cluster.process.output).toContain('process 2 ended: SIGKILL; it is started again in 1 s')
  expect(await processOf(2)).not.toBe(crashed)
})

test('stops all processes in order', async () => {
  expect(await cluster.process.end('SIGTERM')).toBe(0)
  expect([await processOf(1), await processOf(2)]).toEqual([null, null])
  expect(cluster.process.output).toMatch(/SIGTERM: stopping\nstopped\n$/)
})

test('ends a process that hangs when the time for the stop is up', async () => {
  cluster.process.start()
  await cluster.process.whenReady()
  process.kill((await processOf(2)) ?? Number.NaN, 'SIGSTOP')
  expect(await cluster.process.end('SIGTERM')).toBe(0)
  await until('no server runs', async () => (await processOf(2)) === null)
})

test('no process survives the one that started it', async () => {
  cluster.process.start()
  await until('both servers run', async () => (await processOf(1)) !== null && (await processOf(2)) !== null, 60_000)
  await cluster.process.end('SIGKILL')
  await until('no server runs', async () => (await processOf(1)) === null && (await processOf(2)) === null)
})

test.each([
  [['all', '--processes', '0'], '--processes: expected an integer greater than or equal to 1'],
  [['all', '--processes', '2', '--ps', '2'], '--ps'],
  [['master', '--processes', '2'], '--processes needs the role ps or router'],
  [['ps', '--processes', '2', '--node-id', '7'], '--processes starts several'],
])('refuses %j', async (args, reason) => {
  const run = await runCli(['node', 'start', ...args, '--conf', cluster.conf])
  expect(run).toMatchObject({code: 2, stderr: expect.stringContaining(reason)})
})
