/**
 * `node stop` on the machine of the server: it must not stop the server of a directory that was copied, nor other roles
 * in the same process.
 */
import {execSync} from 'node:child_process'
import {cp, mkdtemp, rename, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, onTestFinished, test} from 'vitest'
import {startOf} from '../../src/env/process/process-info.js'
import {NodeProcess} from '../harness/cluster.js'
import {freeBase} from '../harness/etcd.js'
import {runCli} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {WholeCluster} from '../harness/whole-cluster.js'

let directory: string
let cluster: WholeCluster
let data: string
const run = (...args: string[]) =>
  runCli([...args, '--conf', cluster.conf, '--timeout', '60s', '--node-timeout', '20s'])

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'node-stop-'))
  cluster = await WholeCluster.start({directory})
  data = join(directory, 'data')
})
afterAll(async () => {
  await cluster?.process.end('SIGKILL')
  await rm(directory, {recursive: true, force: true, maxRetries: 5})
})

/** Starts two more partition servers with one command. */
async function startServers(flag: '--ps' | '--processes'): Promise<NodeProcess> {
  const base = await freeBase(20)
  const ports = ['rpc', 'raft-heartbeat', 'raft-replicate'].flatMap((name, at) => [`--${name}-port`, `${base + at}`])
  const place = ['--conf', cluster.conf, '--data-dir', join(directory, flag.slice(2))]
  const servers = new NodeProcess('servers', ['ps', flag, '2', ...place, ...ports], {})
  onTestFinished(async () => void (await servers.end('SIGTERM')))
  servers.start()
  await until('they are ready', () => /^READY/m.test(servers.output), 60_000)
  return servers
}

describe('several servers of one command', () => {
  test('node stop ID names and guards all servers of the process', async () => {
    await startServers('--ps')
    const fields = [{name: 'v', type: 'vector', dimension: 2, index: {name: 'v', type: 'FLAT'}}]
    await cluster.ask('POST', '/dbs/db')
    await cluster.ask('POST', '/dbs/db/spaces', {name: 'items', partition_num: 1, replica_num: 3, fields})
    onTestFinished(async () => void (await cluster.ask('DELETE', '/dbs/db/spaces/items')))
    expect((await run('health', '--wait', 'ok')).code).toBe(0)
    const {code, stderr} = await run('node', 'stop', '2', '-y')
    expect([code, stderr]).toEqual([6, expect.stringContaining('--force=quorum')])
  })

  test('node logs leaves out the other processes that use the same directory', async () => {
    const {stdout} = await run('node', 'logs', '1', '-n', '10000', '--columns', 'file')
    expect([stdout.includes('ALL.'), stdout.includes('PS.')]).toEqual([true, false])
  })

  test('node restart refuses one of several processes, which it cannot start alone', async () => {
    await startServers('--processes')
    const {code, stderr} = await run('node', 'restart', '5', '-y')
    expect([code, stderr]).toEqual([6, expect.stringContaining('node restart --all')])
    // The other advice needs no healthy cluster.
    const [kill = '', pid] = /ps -o args= .* kill -9 (\d+)/.exec(stderr) ?? []
    execSync(kill)
    await until('the server runs in a new process', async () => {
      const shown = await run('node', 'log-level', '5', '--columns', 'pid')
      return shown.code === 0 && !shown.stdout.includes(`${pid}`)
    })
  })

  test('node stop --pid-file stops all processes of --processes, and not the program that started them', async () => {
    const servers = await startServers('--processes')
    const pidFile = join(directory, 'processes.pid')
    const stop = async (pid: number | undefined) => {
      await writeFile(pidFile, `${pid}\n`)
      return run('node', 'stop', '--pid-file', pidFile, '-y', '--columns', 'node')
    }
    expect((await stop(process.pid)).code).toBe(3)
    const {code, stdout} = await stop(servers.pid)
    expect([code, stdout.match(/\d+/g)]).toEqual([0, ['4', '5']])
    expect(await startOf(servers.pid ?? 0)).toBeNull()
  })
})

describe('node stop', () => {
  test('is refused if other roles run in the same process, however the server is named', async () => {
    const pidFile = join(directory, 'pid')
    await writeFile(pidFile, `${cluster.process.pid}\n`)
    for (const named of [['1'], [], ['--data-dir', data], ['--pid-file', pidFile]]) {
      const {code, stderr} = await run('node', 'stop', ...named, '-y')
      expect([named, code, stderr]).toEqual([named, 6, expect.stringContaining('also runs master and router')])
    }
    const restarted = await run('node', 'restart', cluster.conf, '-y')
    expect([restarted.code, restarted.stderr]).toEqual([6, expect.stringContaining('also runs master and router')])
    expect(cluster.process.isRunning).toBe(true)
  })

  test('finds no server for a copy of its data directory, which can be verified', async () => {
    const copy = join(directory, 'copy')
    await cp(data, copy, {recursive: true, preserveTimestamps: true})
    const stopped = await run('node', 'stop', '--data-dir', copy, '-y', '--force', 'roles', '--force', 'quorum')
    expect([stopped.code, stopped.stderr]).toEqual([3, expect.stringContaining(`uses ${copy}`)])
    expect((await run('partitions', 'disk', '--verify', '--data-dir', copy)).stderr).not.toContain('is using')
    expect(cluster.process.isRunning).toBe(true)
  })

  test('is refused for a copy in the place of the original', async () => {
    await rename(data, join(directory, 'moved'))
    await cp(join(directory, 'moved'), data, {recursive: true, preserveTimestamps: true})
    const {code, stderr} = await run('node', 'stop', '--data-dir', data, '-y', '--force', 'roles', '--force', 'quorum')
    expect([code, stderr]).toEqual([6, expect.stringContaining('may be a copy')])
    expect(cluster.process.isRunning).toBe(true)
  })
})
