/** What `node restart --all` says and refuses. `production.deep.test.ts` restarts a whole cluster. */
import {spawnSync} from 'node:child_process'
import {cp, mkdtempDisposable, readFile, symlink, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {packageRoot} from '../../src/env/process/package-root.js'
import {binary, TestCluster} from '../harness/cluster.js'
import {runCli, runJson, untilHealthy} from '../harness/run-cli.js'
import {until} from '../harness/until.js'

describe('a rolling restart', {timeout: 300_000}, () => {
  let cluster: TestCluster
  const restart = (...words: string[]) => ['node', 'restart', '--all', '--conf', cluster.conf, ...words]
  const tasks = async () => (await runJson(['tasks', 'list', '--conf', cluster.conf])).body.data

  beforeAll(async () => {
    cluster = await TestCluster.start({embedded: true, ps: 2, routers: 2, withAuth: true, detached: true})
    await cluster.createSpace({name: 'one', partition_num: 1, replica_num: 1, dimension: 2})
    await untilHealthy(cluster.conf)
  })

  afterAll(() => cluster?.stopDetached())

  test('states the pause of a partition with one replica, and needs leave for it', async () => {
    const {body} = await runJson(restart('--dry-run'))
    expect(body.data?.map(({step}) => /^restart (\w+)/.exec(String(step))?.[1])).toEqual(
      'master node node router router'.split(' '),
    )
    expect(body.data?.filter(({step}) => String(step).endsWith('paused until it is back: partition 1'))).toHaveLength(1)
    expect((await runJson(restart('--yes'))).body.error?.hint).toBe('to do it anyway, add --force=quorum')
    expect((await runJson(restart('--upgrade', '--yes'))).body).toMatchObject({ok: true, data: []})
    expect(await tasks()).toEqual([])
  })

  test('ends where the command of the operator fails, and can be given up', async () => {
    const {body} = await runJson(restart('--yes', '--force=quorum', '--exec', 'test {role}@{host} = {name}'))
    expect(body.error?.message).toContain("test master@127.0.0.1 = 'master m1' has ended with 1")
    expect(await tasks()).toMatchObject([{id: 'restart', state: 'master m1', progress: {done: 0, of: 5}}])
    expect((await runJson(restart('--upgrade', '--yes'))).body.error?.hint).toBe('vearchctl tasks cancel restart')
    expect((await runCli(['tasks', 'cancel', 'restart', '--yes', '--conf', cluster.conf])).code).toBe(0)
    expect(await tasks()).toEqual([])
  })

  test('ends the command of the operator and its children at a timeout', async () => {
    expect((await runJson(restart('--yes', '--exec', ' '))).body.error?.message).toBe('--exec needs a command')
    const pidFile = join(cluster.directory, 'child.pid')
    const script = `sh -c 'trap "" TERM; echo $$ > ${pidFile}; exec sleep 60 >/dev/null 2>&1'; true`
    const {body} = await runJson(restart('--yes', '--force=quorum', '--timeout', '8s', '--exec', script))
    const pid = (await readFile(pidFile, 'utf8')).trim()
    expect(spawnSync('ps', ['-o', 'stat=', '-p', pid], {encoding: 'utf8'}).stdout).toMatch(/^(Z|$)/)
    expect(body.error?.message).toContain('was stopped, but its work on other machines may still be running')
    expect((await runCli(['tasks', 'cancel', 'restart', '--yes', '--conf', cluster.conf])).code).toBe(0)
  })

  test('stops no process whose configuration has become invalid', async () => {
    const before = await cluster.pids()
    // The master was started with this file, so the commands use that of a server.
    const {conf} = cluster
    const words = ['--conf', cluster.servers[0]?.conf ?? '']
    const valid = await readFile(conf, 'utf8')
    await writeFile(conf, `${valid}\nbroken = "`)
    const {body} = await runJson(['node', 'restart', '--all', '--yes', '--force=quorum', '--timeout', '5s', ...words])
    expect(body.error?.code).toBe('NOT_YET')
    await until('the log has the reason', async () => {
      return (await runCli(['node', 'logs', 'm1', ...words])).stdout.includes('node.restart.refused')
    })
    expect((await runCli(['tasks', 'cancel', 'restart', '--yes', ...words])).code).toBe(0)
    await writeFile(conf, valid)
    expect(await cluster.pids()).toEqual(before)
  })

  test('an upgrade restarts only what runs another version, by the command of the operator if that is too old', async () => {
    const before = await cluster.pids()
    const key = `/test/vearchctl/routers/${cluster.routers[1]?.url.replace('http://', '')}`
    expect(
      await runCli(['meta', 'put', key, '{"sinceMs":1}', '--force=blind', '--yes', '--conf', cluster.conf]),
    ).toMatchObject({
      code: 0,
    })
    expect((await runJson(restart('--upgrade', '--yes'))).body.error?.message).toContain('cannot restart itself')
    const home = join(cluster.directory, 'router2')
    const start = `${process.execPath} ${binary} node start {role} --conf config.toml --pid-file pid --detach`
    const exec = `cd ${home} && kill $(cat pid) && while [ -e pid ]; do sleep 0.1; done && ${start}`
    const {body} = await runJson(restart('--upgrade', '--yes', '--exec', exec), {input: ''})
    expect(body.data).toMatchObject([{process: expect.stringMatching(/^router/), paused: []}])
    expect((await cluster.pids()).map((pid, at) => pid !== before[at])).toEqual([...Array(4).fill(false), true])
  })
})

test('a rolling restart stops no process whose program cannot start again', async () => {
  await using installation = await mkdtempDisposable(join(tmpdir(), 'program-'))
  const own = (name: string) => join(installation.path, name)
  for (const name of ['bin', 'package.json']) await cp(join(packageRoot, name), own(name), {recursive: true})
  for (const name of ['dist', 'node_modules']) await symlink(join(packageRoot, name), own(name))
  const cluster = await TestCluster.start({embedded: true, ps: 1, detached: true, program: own('bin/run.cjs')})
  const restart = ['node', 'restart', '--all', '--yes', '--conf', cluster.conf]
  const manifest = JSON.parse(await readFile(own('package.json'), 'utf8'))
  try {
    await untilHealthy(cluster.conf)
    const before = await cluster.pids()
    for (const [change, reason] of [
      [{engines: {node: '>=999.0'}}, 'needs Node.js 999.0'],
      [{dependencies: {absent: '1.0.0'}}, "Cannot find package 'absent'"],
    ] as const) {
      await writeFile(own('package.json'), JSON.stringify({...manifest, ...change}))
      expect((await runJson([...restart, '--timeout', '5s'])).body.error?.code).toBe('NOT_YET')
      await until('the log has the reason', async () => {
        const {stdout} = await runCli(['node', 'logs', 'm1', '--conf', cluster.conf])
        return new RegExp(`node.restart.refused.*${reason}`).test(stdout)
      })
      expect(await cluster.pids()).toEqual(before)
    }
    await writeFile(own('package.json'), JSON.stringify(manifest))
    expect((await runJson(restart)).body.data).toHaveLength(before.length)
  } finally {
    await cluster.stopDetached()
  }
})
