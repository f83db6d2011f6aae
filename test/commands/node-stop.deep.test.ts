/**
 * `node stop` on the machine of the server: it must not stop the server of a directory that was copied, nor other roles
 * in the same process.
 */
import {cp, mkdtemp, rename, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {runCli} from '../harness/run-cli.js'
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
