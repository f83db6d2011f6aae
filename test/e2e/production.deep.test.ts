/**
 * A bad day in production: three masters, four partition servers and two routers, with TLS and authentication. One client
 * writes from the first step to the last, and after each step the space has all that it was ever told is written.
 */
import {existsSync, statSync} from 'node:fs'
import {mkdir, readdir, readFile, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {afterAll, beforeAll, expect} from 'vitest'
import {secondText} from '../../src/backup/log/log-index.js'
import {TestCluster} from '../harness/cluster.js'
import {runCli, runJson, untilHealthy} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {describe, it} from '../harness/with-etcd.js'
import {missingIn, Writer} from '../harness/writer.js'
import {type Caller, schema, type Teams, teamsOf, where} from './two-teams.js'

const orders = {db_name: 'red', space_name: 'orders'}

let cluster: TestCluster
let storage: string
let teams: Teams
let red: Caller
let writer: Writer

const words = (line: string) => [...line.split(' '), '--conf', cluster.conf]
const rows = async (line: string) => (await runJson(words(line))).body.data ?? []

async function change(line: string): Promise<void> {
  const {code, stderr} = await runCli(words(`${line} --yes`))
  expect(code, `${line}: ${stderr}`).toBe(0)
}

async function deleteAndUndelete(): Promise<void> {
  await change('space delete red/orders')
  await until('it is gone', async () => (await red('POST /document/count', orders)).code !== 0)
  await change('space undelete red/orders')
  expect(await cluster.ask('GET', '/alias/current')).toEqual({name: 'current', ...orders})
}

async function undoMassDelete(): Promise<void> {
  const isShipped = (second: number) => async () =>
    (await rows(`backup list red/orders --from ${storage}`)).some((row) => Date.parse(`${row.until}`) >= second * 1_000)
  await until('the schedule has a backup and a log', isShipped(Math.ceil(Date.now() / 1_000)), 90_000, 500)
  // These documents are in no backup, only in the log.
  await writer.hasLostNothing()
  const [{next}, earlier] = [writer, [...writer.acknowledged]]
  const second = Math.ceil(Date.now() / 1_000) + 1
  await until('that second has begun', () => Date.now() > second * 1_000 + 100)
  await cluster.ask('POST', '/document/delete', {...orders, ...where('n', '<', next), all: true})
  const gone = earlier.filter((id) => id !== `w${next}`)
  await until('they are gone', async () => (await missingIn(cluster, orders, gone)).length === gone.length)
  await until('the log is shipped', isShipped(second), 90_000, 500)
  await change(`backup restore red/orders --from ${storage} --as red/before --at ${secondText(second)}`)
  const file = join(cluster.directory, 'before.jsonl')
  await change(`documents export red/before --to ${file}`)
  await change(`documents import ${file} --into red/orders`)
}

async function flipBit(): Promise<void> {
  const {partitions} = await cluster.ask<{partitions: {pid: number}[]}>('GET', '/dbs/red/spaces/orders')
  const liveIn = (data: string) => join(data, 'data', `${partitions[0]?.pid}`, 'live')
  const {data} = cluster.servers.find((server) => existsSync(liveIn(server.data))) ?? expect.unreachable()
  const isFound = async () => /damaged/.test(await readFile(join(data, '..', 'logs', 'PS.INFO.log'), 'utf8'))
  expect(await isFound()).toBe(false)
  // While writes go on, a follower may have all its documents in memory, and a flush concerns the leader alone.
  await cluster.ask('POST', '/index/forcemerge', orders)
  // The file of a segment is empty while it is being built.
  const isWritten = (name: string) => Boolean(statSync(join(liveIn(data), name), {throwIfNoEntry: false})?.size)
  const segment = async () =>
    (await readdir(liveIn(data)).catch(() => [])).find((one) => one.endsWith('.segment') && isWritten(one))
  // A merge may replace the file before a scrub has read it.
  for (let attempt = 1; !(await isFound()); attempt++) {
    expect(attempt).toBeLessThan(10)
    await until('the replica has a segment', async () => (await segment()) !== undefined)
    const name = await segment()
    if (name === undefined) continue
    const path = join(liveIn(data), name)
    const read = () => readFile(path).catch(() => Buffer.of())
    const bytes = await read()
    if (bytes.length === 0) continue
    bytes.writeUInt8(bytes.readUInt8(bytes.length >> 1) ^ 4, bytes.length >> 1)
    await writeFile(path, bytes, {flag: 'r+'}).catch(() => {})
    await until('the file is replaced', async () => !(await read()).equals(bytes), 60_000, 200)
  }
}

/** The command dies at its first step. The masters continue, and another machine follows the rest. */
async function restartAll(): Promise<void> {
  const before = await cluster.pids()
  const restart = words('node restart --all --yes --force=quorum')
  const first = await runCli(restart, {
    onStart: (child) => child.stderr?.on('data', (text) => /restarting master/.test(text) && child.kill('SIGKILL')),
  })
  expect(first.code, first.stderr).toBeNull()
  const replaced = async () => (await cluster.pids()).filter((pid, at) => pid !== null && pid !== before[at])
  await until('the masters have restarted themselves and a server', async () => (await replaced()).length > 3, 90_000)
  const done = await replaced()
  const second = await runCli(restart, {environment: {HOME: join(cluster.directory, 'elsewhere')}})
  expect(second.code, second.stderr).toBe(0)
  expect(await replaced()).toHaveLength(before.length)
  expect(await replaced()).toEqual(expect.arrayContaining(done))
  expect(await rows('tasks list')).not.toContainEqual(expect.objectContaining({id: 'restart'}))
}

describe('a cluster in production', () => {
  beforeAll(async () => {
    const shape = {masters: 3, ps: 4, routers: 2, withTls: true, withAuth: true, detached: true}
    cluster = await TestCluster.start({...shape, psLines: 'scrub_interval = 3'})
    storage = join(cluster.directory, 'backups')
    await mkdir(storage)
    teams = teamsOf(cluster, {kind: 'directory', path: storage})
    red = await teams.settle()
    await cluster.ask('POST', '/dbs/red/spaces?timeout=30000', {...schema('orders'), replica_num: 3})
    await cluster.ask('POST', '/alias/current/dbs/red/spaces/orders')
    await change(`backup schedule red/orders --to ${storage} --log-every=1s`)
    writer = new Writer(cluster, orders, (n) => ({n, v: [n, 1]}))
  })

  afterAll(async () => {
    await writer?.stop()
    await cluster?.stopDetached()
  })

  it('loses no acknowledged write to mistakes, damage and a restart, and keeps teams apart', {
    timeout: 900_000,
  }, async () => {
    await writer.hasLostNothing()
    for (const step of [deleteAndUndelete, undoMassDelete, flipBit, restartAll, () => teams.expectNothingOfBlue(red)]) {
      await step()
      await writer.hasLostNothing()
      await untilHealthy(cluster.conf)
    }
    await writer.stop()
    expect(await missingIn(cluster, orders, writer.acknowledged)).toEqual([])
    const verified = await runJson(words('partitions verify --deep --node-timeout 10s'))
    expect(verified.code, JSON.stringify(verified.body)).toBe(0)
  })
})
