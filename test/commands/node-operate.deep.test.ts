/**
 * Commands that operate partition servers from any machine: logs, profiles and stopping. One server is started in the
 * background.
 */
import {mkdir, readdir, readFile, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, onTestFinished, test} from 'vitest'
import {exitCode} from '../../src/errors/codes.js'
import {NodeProcess, TestCluster} from '../harness/cluster.js'
import {freePorts} from '../harness/etcd.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'

let cluster: TestCluster
/** Long timeouts, so that a busy machine is not taken for a dead one. */
const longTimeouts = ['--timeout', '60s', '--node-timeout', '20s']
const run = (...args: string[]) => runCli([...args, '--conf', cluster.conf, ...longTimeouts])
const json = (...args: string[]) => runJson([...args, '--conf', cluster.conf, ...longTimeouts])

beforeAll(async () => {
  cluster = await TestCluster.start({ps: 2, embedded: true})
  await cluster.createSpace({name: 'seen', partition_num: 2, replica_num: 1, dimension: 4})
})
afterAll(() => cluster?.stop())

test('a master reports the disk that holds its metadata', async () => {
  const disk = await cluster.ask<{total_in_bytes: number; used_in_bytes: number}>('GET', '/members/disk')
  expect(disk.used_in_bytes).toBeGreaterThan(0)
  expect(disk.total_in_bytes).toBeGreaterThanOrEqual(disk.used_in_bytes)
})

describe('node logs', () => {
  test('shows the lines that match its filters', async () => {
    const {code, body} = await json('node', 'logs', '1', '2', '--grep', 'step=heartbeat')
    expect([code, body.data?.map(({node, event}) => [node, event]).sort()]).toEqual([
      0,
      [
        [1, 'ps.start.step'],
        [2, 'ps.start.step'],
      ],
    ])
    const last = await json('node', 'logs', '1', '-n', '3')
    expect(last.body.data).toHaveLength(3)
    expect((await json('node', 'logs', '1', '--level', 'fatal')).body.data).toEqual([])
    expect((await run('node', 'logs', '1', '--grep', '(')).code).toBe(2)
    expect((await run('node', 'logs', '9')).code).toBe(3)
  })

  test('reads the logs of masters and routers too', async () => {
    const router = new URL(cluster.routers[0]?.url ?? '').host
    const {code, body} = await json('node', 'logs', 'm1', router, '1', '--grep', 'start')
    expect([code, new Set(body.data?.map(({file}) => String(file).split('.')[0]))]).toEqual([
      0,
      new Set(['MASTER', 'ROUTER', 'PS']),
    ])
    expect(body.data?.map(({node}) => node)).toContain('m1')
    expect((await json('node', 'logs', 'm1', '--level', 'fatal', '--since', '1h')).body.data).toEqual([])
    expect((await run('node', 'logs', 'm9')).code).toBe(3)
    const following = run('node', 'logs', 'm1', '-f', '--grep', 'path=/dbs/followed', '--limit', '2')
    await cluster.ask('POST', '/dbs/followed')
    await cluster.ask('DELETE', '/dbs/followed')
    expect((await following).stdout).toMatch(/POST[^\n]*\n[^\n]*DELETE/)
    for (const query of ['level=loud', 'sinceMs=x', 'position=%7B', 'position=%7B%22a%22%3A-1%7D'])
      expect((await fetch(`http://${router}/logs?${query}`)).status, query).toBe(400)
  })

  test('follows the log, and node log-level changes the level at once', async () => {
    const before = await json('node', 'log-level', '1')
    expect(before.body.data).toMatchObject([{node: 1, logLevel: 'info', roles: ['ps']}])
    const following = runCli([
      'node',
      'logs',
      '1',
      '-f',
      '--grep',
      'ps.log.level',
      '--conf',
      cluster.conf,
      '--limit',
      '2',
    ])
    expect((await run('node', 'log-level', '1', 'debug', '--dry-run')).code).toBe(0)
    expect((await json('node', 'log-level', '1', 'debug')).body.data).toMatchObject([{logLevel: 'debug'}])
    expect((await json('node', 'log-level', '1')).body.data).toMatchObject([{logLevel: 'debug'}])
    expect((await json('node', 'log-level', '1', 'info')).code).toBe(0)
    const {code, stdout} = await following
    const changes = stdout
      .trimEnd()
      .split('\n')
      .map((line) => (JSON.parse(line) as {fields: {now: string}}).fields.now)
    expect([code, changes]).toEqual([0, ['debug', 'info']])
    expect((await run('node', 'log-level', '1', 'loud')).code).toBe(2)
    const {body} = await json('audit', 'list', '--filter', 'action == "node log-level"')
    expect(body.data).toHaveLength(2)
  })
})

describe('node profile', () => {
  test.each([
    ['cpu', 'nodes'],
    ['heap', 'head'],
  ])('writes a profile of the %s beside the log', async (kind, content) => {
    const {code, body} = await json('node', 'profile', '1', `--${kind}`, '300ms')
    expect(code).toBe(0)
    const [row] = body.data ?? []
    expect(row).toMatchObject({node: 1, kind, file: expect.stringMatching(/\/ps[12]\/logs\//)})
    expect(JSON.parse(await readFile(String(row?.file), 'utf8'))).toHaveProperty(content)
  })

  test('needs a kind of profile and a duration within the limit', async () => {
    expect((await run('node', 'profile', '1')).code).toBe(2)
    expect((await run('node', 'profile', '1', '--cpu', '1s', '--heap', '1s')).code).toBe(2)
    expect((await run('node', 'profile', '1', '--cpu', '2m')).code).toBe(2)
  })
})

describe('node ping', () => {
  test('can be repeated, and shows the response times', async () => {
    const {code, body} = await json('node', 'ping', '2', '--count', '3')
    expect([code, body.data]).toEqual([0, [expect.objectContaining({node: 2, answered: 3, asked: 3})]])
    expect((await run('node', 'ping', '2', '--count', '2')).stdout).toMatch(/\d+\/\d+\/\d+ ms/)
  })
})

describe('node list', () => {
  test('--wide is the same as -o wide, and has no effect on other formats', async () => {
    const heads = async (...flags: string[]) => (await run('node', 'list', ...flags)).stdout.split('\n')[0]
    expect(await heads('--wide')).toBe(await heads('-o', 'wide'))
    expect(await heads('--wide', '-o', 'csv')).toBe(await heads('-o', 'csv'))
    expect(await heads('--wide')).not.toBe(await heads())
  })

  test('--live shows the state and the figures that the nodes report', async () => {
    const {code, body} = await json('node', 'list', '--live')
    expect([code, body.data]).toEqual([
      0,
      [
        expect.objectContaining({role: 'master', id: 'm1', state: 'up', docs: null}),
        expect.objectContaining({role: 'router', state: 'up', leaseTtl: expect.any(Number), partitions: null}),
        ...['1', '2'].map((id) =>
          expect.objectContaining({
            ...{id, role: 'ps', state: 'up', docs: 0, leaseTtl: expect.any(Number)},
            memoryPercent: expect.any(Number),
          }),
        ),
      ],
    ])
    const {stdout} = await run('node', 'list', '--live', '--role', 'ps')
    expect(stdout).toMatch(
      /^ID +ROLE +ADDRESS +STATE +LEASE-TTL +VERSION +ZONE +PARTS +LEADERS +DOCS +MEM% +DISK% +LAG$/m,
    )
    expect((await json('node', 'list', '--live', '--state', 'silent')).body.data).toEqual([])
    expect((await run('node', 'list', '--state', 'leased')).code).toBe(2)
    expect((await run('node', 'list', '--live', '--state', 'known')).code).toBe(2)
  })
})

describe('node start --detach', () => {
  let conf: string
  let pidFile: string
  let logFile: string
  const detach = (...flags: string[]) =>
    runJson(['node', 'start', 'ps', '--detach', '--pid-file', pidFile, '--log-file', logFile, ...flags, '--conf', conf])

  beforeAll(async () => {
    const home = join(cluster.directory, 'ps3')
    await mkdir(home)
    conf = join(home, 'config.toml')
    pidFile = join(home, 'ps.pid')
    logFile = join(home, 'start.log')
    const like = await readFile(cluster.servers[0]?.conf ?? '', 'utf8')
    await writeFile(conf, like.replaceAll('/ps1/', '/ps3/'))
  })
  afterAll(async () => {
    const pid = Number(await readFile(pidFile, 'utf8').catch(() => ''))
    if (pid > 0) process.kill(pid, 'SIGKILL')
  })

  test('reports a port that is in use, and starts no server', async () => {
    const {code, body} = await detach('--wait', '30s')
    expect([code, body.error?.code]).toEqual([22, 'PORT_TAKEN'])
    // The process tells the command first, and then writes to its file.
    await until('the file has the reason', async () => (await readFile(logFile, 'utf8')).includes('rpc_port'))
    await expect(readFile(pidFile)).rejects.toThrow()
  })

  test('shows what the process in the background says during its start', async () => {
    const {stderr} = await runCli(['node', 'start', 'ps', '--detach', '--conf', conf])
    expect(stderr).toMatch(/^warning: .*temporary directory.*^error: /ms)
  })

  test('returns when the server is ready, applies its flags, and the server can be stopped from another machine', async () => {
    const [rpc = 0, heartbeat = 0, replicate = 0] = await freePorts(3)
    const ports = [
      '--rpc-port',
      `${rpc}`,
      '--raft-heartbeat-port',
      `${heartbeat}`,
      '--raft-replicate-port',
      `${replicate}`,
    ]
    const {code, body} = await detach(...ports, '--zone', 'z1', '--rack', 'r7', '--resource', 'fast', '--private')
    expect([code, body.error]).toEqual([0, undefined])
    expect(String(body.data?.[0]?.pid)).toBe((await readFile(pidFile, 'utf8')).trim())
    const repeated = await detach(...ports, '--wait', '30s')
    expect([repeated.code, repeated.body.error?.code]).toEqual([22, 'PORT_TAKEN'])
    await until('the file names the running process again', async () => {
      return (await readFile(pidFile, 'utf8')).trim() === String(body.data?.[0]?.pid)
    })
    const record = await json('meta', 'get', 'server/3')
    expect(record.body.data?.[0]?.value).toMatchObject({
      rpc_port: rpc,
      raft_heartbeat_port: heartbeat,
      raft_replicate_port: replicate,
      host_zone: 'z1',
      host_rack: 'r7',
      resource_name: 'fast',
      private: true,
    })
    const again = await runCli(['node', 'start', 'ps', '--preflight', 'strict', '--conf', conf])
    expect([again.code, again.stderr]).toEqual([6, expect.stringContaining('node 3 is already up')])
    expect((await run('node', 'stop', '3', '--dry-run')).stdout).toContain('stop node 3')
    const stopped = await json('node', 'stop', '3', '-y')
    expect([stopped.code, stopped.body.data]).toEqual([
      0,
      [expect.objectContaining({node: 3, pid: body.data?.[0]?.pid})],
    ])
    await until(
      'the server process has ended',
      async () => (await readFile(pidFile).catch(() => null)) === null,
      30_000,
    )
    expect((await run('node', 'stop', '3', '-y')).code).toBe(3)
  })

  test('starts a server that node stop --pid-file can stop, without harm to other processes and without a kill', async () => {
    const stop = (file: string, ...flags: string[]) =>
      runCli(['node', 'stop', '--pid-file', file, '-y', ...flags, '--conf', cluster.conf, '--node-timeout', '2s'])
    const another = join(cluster.directory, 'another.pid')
    // The process of this test is alive, but it is not a server.
    for (const word of [`${process.pid}`, 'none']) {
      await writeFile(another, word)
      expect((await stop(another)).code).toBe(3)
    }
    const ports = (await freePorts(3)).map(String)
    const names = ['--rpc-port', '--raft-heartbeat-port', '--raft-replicate-port']
    // These directories differ from those in the configuration.
    const directories = ['here', 'there'].map((name) => join(cluster.directory, name))
    const data = directories.flatMap((directory) => ['--data-dir', directory])
    const {body} = await detach(...names.flatMap((name, at) => [name, ports[at] ?? '']), ...data)
    const pid = Number(body.data?.[0]?.pid)
    for (const directory of directories) {
      expect(await readdir(directory)).toContainEqual(expect.stringMatching(`^LOCK\\.${pid}\\.`))
    }
    const elsewhere = await stop(pidFile, '--cluster', 'other')
    expect([elsewhere.code, elsewhere.stderr]).toEqual([6, expect.stringContaining('not of other')])
    // A frozen process continues, and stops in order.
    process.kill(pid, 'SIGSTOP')
    const late = await stop(pidFile, '--graceful', '0.01ms', '--timeout', '30s')
    expect([late.code, late.stderr]).toEqual([4, expect.stringContaining(`process ${pid} on this machine`)])
    expect(late.stderr).toContain('it was not killed')
    await until(
      'the server process has ended',
      async () => (await readFile(pidFile).catch(() => null)) === null,
      30_000,
    )
    await writeFile(another, `${pid}\n`)
    expect((await stop(another)).code).toBe(3)
    expect((await run('node', 'stop', '1', '--pid-file', another)).code).toBe(2)
  })

  /** A configuration at whose ports nothing listens, so that the server waits for its master. */
  async function withoutMaster(): Promise<string> {
    const [path, like, unused] = [
      join(cluster.directory, 'alone.toml'),
      await readFile(conf, 'utf8'),
      await freePorts(8),
    ]
    await writeFile(
      path,
      like.replace(/(?<=^(?:api|etcd_client|rpc|raft_\w+)_port = )\d+/gm, () => `${unused.pop()}`),
    )
    return path
  }

  // Process 1 is always running.
  test.each([null, '1\n'])('a start that is interrupted leaves the pid file as it was: %j', async (former) => {
    const file = join(cluster.directory, 'interrupted.pid')
    if (former !== null) await writeFile(file, former)
    const text = () => readFile(file, 'utf8').catch(() => null)
    const waiting = new NodeProcess('ps', ['ps', '--conf', await withoutMaster(), '--pid-file', file])
    waiting.start()
    onTestFinished(async () => void (await waiting.end('SIGKILL')))
    await until('the server waits', () => waiting.output.includes('waiting'))
    expect(await text()).toBe(former ?? `${waiting.pid}\n`)
    expect([await waiting.end('SIGTERM'), await text()]).toEqual([exitCode.interrupted, former])
  })

  test('an interrupted command says that the server goes on starting', async () => {
    const file = join(cluster.directory, 'background.pid')
    const words = ['node', 'start', 'ps', '--detach', '--pid-file', file, '--conf', await withoutMaster()]
    const {code, stderr} = await runCli(words, {
      onStart: (child) =>
        child.stderr?.on('data', (text) => String(text).includes('waiting') && !child.killed && child.kill('SIGINT')),
    })
    const pid = Number(await readFile(file, 'utf8'))
    process.kill(pid, 'SIGTERM')
    expect([code, stderr]).toEqual([exitCode.interrupted, expect.stringContaining(`process ${pid} is still starting`)])
    await until('the server has ended', async () => (await readFile(file).catch(() => null)) === null)
  })

  test('does not use another kind of file as its pid file', async () => {
    const before = await readFile(conf, 'utf8')
    const {body} = await runJson(['node', 'start', 'ps', '--detach', '--pid-file', conf, '--conf', conf])
    expect([body.error?.code, await readFile(conf, 'utf8')]).toEqual(['GUARD_FAILED', before])
  })

  test('node restart keeps the zone and the log file, and stops nothing if the configuration is invalid', async () => {
    const names = ['--rpc-port', '--raft-heartbeat-port', '--raft-replicate-port']
    const ports = (await freePorts(3)).flatMap((port, at) => [names[at] ?? '', String(port)])
    const words = ['node', 'start', 'ps', '--detach', '--pid-file', pidFile, '--log-file', logFile, '--conf', conf]
    const environment = {VEARCH_HOST_ZONE: 'east', KEPT: 'a=b\nc', AWS_ACCESS_KEY_ID: 'old', AWS_SESSION_TOKEN: 'old'}
    expect((await runCli([...words, ...ports], {environment})).code).toBe(0)
    const [pid, valid] = await Promise.all([readFile(pidFile, 'utf8'), readFile(conf, 'utf8')])
    await writeFile(conf, `${valid}\nbroken = "`)
    expect((await json('node', 'restart', '3', '-y')).body.error?.code).toBe('CONFIG_ERROR')
    expect(await readFile(pidFile, 'utf8')).toBe(pid)
    await Promise.all([writeFile(conf, valid), writeFile(logFile, '')])
    const shell = {input: '', environment: {AWS_ACCESS_KEY_ID: 'new'}}
    expect((await runCli(['node', 'restart', '3', '-y', '--conf', cluster.conf], shell)).code).toBe(0)
    expect((await json('meta', 'get', 'server/3')).body.data?.[0]?.value).toMatchObject({host_zone: 'east'})
    if (process.platform === 'linux') {
      expect(await readFile(logFile, 'utf8')).not.toBe('')
      const variables = await readFile(`/proc/${Number(await readFile(pidFile, 'utf8'))}/environ`, 'utf8')
      expect(variables.split('\0')).toEqual(expect.arrayContaining(['KEPT=a=b\nc', 'AWS_ACCESS_KEY_ID=new']))
      expect(variables).not.toContain('AWS_SESSION_TOKEN')
    }
    expect((await run('node', 'stop', '3', '-y')).code).toBe(0)
    await until('the server has ended', async () => (await readFile(pidFile).catch(() => null)) === null, 30_000)
  })

  test('node restart keeps the flags of a server that has not recorded its start yet, and tells it from one on another machine', async () => {
    const [rpc, heartbeat, replicate] = await freePorts(3)
    const ports = `--rpc-port ${rpc} --raft-heartbeat-port ${heartbeat} --raft-replicate-port ${replicate}`
    expect((await detach(...ports.split(' '))).code).toBe(0)
    const record = async (key: string) => (await json('meta', 'get', key)).body.data?.[0]?.value as object
    const [third, first] = [await record('vearchctl/servers/3'), await record('vearchctl/servers/1')]
    const putStart = async (id: number, value: object) => {
      const words = ['meta', 'put', `vearchctl/servers/${id}`, JSON.stringify(value), '--force=blind', '-y']
      expect((await run(...words)).code).toBe(0)
    }
    await putStart(1, {...third, pid: 1})
    expect((await run('node', 'restart', '1', '--dry-run')).stderr).toContain('node 1 runs on another machine')
    await putStart(1, {...first, conf: undefined})
    expect((await json('node', 'restart', '1', '--dry-run')).body.error).toMatchObject({
      message: expect.stringContaining('node 1 was started without a configuration file'),
      hint: expect.stringContaining('vearchctl node restart --all'),
    })
    await putStart(1, first)
    await putStart(3, {...third, pid: 1})
    expect((await run('node', 'restart', conf, '-y')).code).toBe(0)
    expect(await record('server/3')).toMatchObject({rpc_port: rpc})
    expect((await run('node', 'stop', '--pid-file', pidFile, '-y')).code).toBe(0)
  })

  test('node stop is refused if a partition would lose its majority', async () => {
    const {code, stderr} = await run('node', 'stop', '1', '-y')
    expect([code, stderr]).toEqual([6, expect.stringContaining('--force=quorum')])
  })
})

describe('node drain with a deadline', () => {
  test('lists the steps that were not done, and leaves a plan that can be resumed', async () => {
    const {code, body} = await json('node', 'drain', '1', '--deadline', '1ms', '-y')
    expect([code, body.data, body.warnings]).toEqual([
      8,
      [],
      [
        expect.stringMatching(/^cordon node 1, .*: not started before the deadline$/),
        expect.stringMatching(/^move the replica of partition \d from node 1 .*: not started before the deadline$/),
      ],
    ])
    const plans = await json('plan', 'list', '--filter', 'state == "paused"')
    expect(plans.body.data).toHaveLength(1)
  })
})

describe('node drain --detach', () => {
  test('continues after the command has ended, and can be followed by its plan', async () => {
    const {code, body} = await json('node', 'drain', '1', '--detach', '-y')
    const plan = (body.data?.[0]?.plan as {id: string} | undefined)?.id ?? ''
    expect([code, plan]).toEqual([0, expect.stringMatching(/^p/)])
    await until(
      'the plan is applied',
      async () => {
        const shown = await json('plan', 'show', plan)
        return shown.body.data?.[0]?.state === 'applied'
      },
      90_000,
    )
    const {body: left} = await json('node', 'decommission', 'status', '1')
    expect(left.data).toEqual([])
  })
})

describe('the metadata of a cluster of vearchctl', () => {
  test('has no unknown fields, and only few that Vearch does not know', async () => {
    expect((await run('node', 'cordon', '1', '--reason', 'disk')).code).toBe(0)
    const notes = async (...flags: string[]) =>
      (await json('meta', 'validate', '--filter', 'code == null', ...flags)).body.data?.map(({fault}) => fault)
    expect(await notes()).toEqual([])
    const strange = new Set(await notes('--schema', 'v3.5'))
    expect([...strange].sort()).toEqual([
      'this Vearch release does not have this key',
      'unknown field term',
      'unknown field uuid',
    ])
    expect((await run('node', 'uncordon', '1')).code).toBe(0)
  })

  test('can be backed up together with the statistics of the servers', async () => {
    const file = join(cluster.directory, 'with-stats.jsonl')
    expect((await run('meta', 'backup', file, '--include-stats')).code).toBe(0)
    const {body} = await runJson(['node', 'stats', '--snapshot', file])
    expect(body.data?.map(({id}) => id)).toEqual([1, 2])
    expect((await runJson(['meta', 'inspect', file])).body.data).toMatchObject([{format: 'backup', cluster: 'test'}])
  })

  test('has no etcd snapshot if the store is embedded', async () => {
    const {code, stderr} = await run('meta', 'backup', join(cluster.directory, 'x.db'), '--etcd-snapshot')
    expect([code, stderr]).toEqual([expect.any(Number), expect.stringContaining('etcd')])
    expect(code).not.toBe(0)
  })
})

describe('node stop --drain', () => {
  const running = () => cluster.servers.filter(({process}) => process.isRunning).length

  test('moves all replicas away and stops the server, with a single confirmation', async () => {
    const dry = await json('node', 'stop', '2', '--drain', '--dry-run')
    expect(dry.body.data?.map(({step}) => String(step).split(' ')[0])).toEqual(['move', 'move', 'stop'])
    expect((await run('node', 'stop', '2', '--drain')).code).toBe(7)
    expect(running()).toBe(2)
    const {code, body} = await json('node', 'stop', '2', '--drain', '-y')
    expect([code, body.error, body.data]).toEqual([0, undefined, [expect.objectContaining({node: 2})]])
    await until('the server process has ended', () => running() === 1, 30_000)
    const left = await json('partitions', 'list')
    expect(left.body.data?.map(({replicas}) => replicas)).toEqual([[1], [1]])
  })

  test('does not stop the server if some replicas cannot be moved', async () => {
    const {code, stderr} = await run('node', 'stop', '1', '--drain', '-y', '--force', 'quorum')
    expect([code, stderr]).toEqual([6, expect.stringContaining('no server can take the replica')])
    expect(running()).toBe(1)
  })
})
