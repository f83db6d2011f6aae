/** `node stop` and `node restart` on all machines at once, as a tool for configuration management runs them. */
import type {ChildProcess} from 'node:child_process'
import {hostname} from 'node:os'
import {expect, onTestFinished, test} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {etcdClient} from '../harness/etcd-client.js'
import {runCli, runProcess} from '../harness/run-cli.js'
import {until} from '../harness/until.js'

const at = (conf: string | undefined) => ['--conf', `${conf}`, '--timeout', '100s']
const stop = (conf: string | undefined, ...flags: string[]) => runProcess(['node', 'stop', '-y', ...flags, ...at(conf)])

/** Each of the servers has a replica of one partition. */
async function startCluster(ps: number, embedded = true) {
  const cluster = await TestCluster.start({ps, embedded})
  const confs = cluster.servers.map(({conf}) => conf)
  onTestFinished(async () => {
    // A restarted server is no child of the test.
    await stop(confs[0], '--force=quorum')
    await cluster.stop()
  })
  await cluster.createSpace({name: 'items', partition_num: 1, replica_num: ps, dimension: 4})
  expect((await runCli(['health', '--wait', 'ok', ...at(cluster.conf)])).code).toBe(0)
  const isLocked = async () => (await runCli(['locks', 'list', ...at(cluster.conf)])).stdout.includes('node-stop')
  return {cluster, confs, isLocked}
}

test('of three stops at once, one is done', async () => {
  const {confs, isLocked} = await startCluster(3)
  const ends = await Promise.all(confs.map((conf) => stop(conf)))
  expect(ends.map(({code}) => code).sort()).toEqual([0, 6, 6])
  expect(await isLocked()).toBe(false)
})

test('a restart refuses others that are not forced, until it is killed', async () => {
  const {cluster, confs, isLocked} = await startCluster(5)
  // Without this server, the restart waits in vain for a healthy partition.
  await cluster.servers[4]?.process.end('SIGKILL')
  let command: ChildProcess | undefined
  const restart = runProcess(['node', 'restart', `${confs[0]}`, '-y', ...at(confs[0])], {
    onStart: (child) => {
      command = child
    },
  })
  await until('the server has ended', () => cluster.servers[0]?.process.isRunning === false, 60_000)
  const isAllowed = async () => (await stop(confs[1], '--dry-run')).code === 0
  await until('the server is back', isAllowed, 60_000)
  const refusal = {code: 6, stderr: expect.stringContaining(`node restart is running on ${hostname()}`)}
  expect(await runCli(['node', 'restart', `${confs[1]}`, '-y', ...at(confs[1])])).toMatchObject(refusal)
  expect(await stop(confs[1])).toMatchObject(refusal)
  expect(await stop(confs[1], '--force=quorum')).toMatchObject({code: 0})
  command?.kill('SIGKILL')
  await restart
  await until('the lock has ended', async () => !(await isLocked()), 30_000)
})

/** Arguments for node that run `code` in a command at the moment when it has asked the server `pid` to stop. */
function whenAskedToStop(code: string): string[] {
  const hook = `const {kill} = process
    process.kill = (pid, name) => { kill(pid, name); if (name === 'SIGCONT') { ${code} } return true }`
  return ['--import', `data:text/javascript,${encodeURIComponent(hook)}`]
}

test('a restart succeeds if a supervisor starts the server first', async () => {
  const {cluster, confs} = await startCluster(3)
  const server = cluster.servers[0]?.process
  let command: ChildProcess | undefined
  const restart = runProcess(['node', 'restart', `${confs[0]}`, '-y', ...at(confs[0])], {
    nodeArgs: whenAskedToStop("kill(process.pid, 'SIGSTOP')"),
    onStart: (child) => {
      command = child
    },
  })
  await server?.exited()
  server?.start()
  await server?.whenReady().finally(() => command?.kill('SIGCONT'))
  expect([(await restart).code, server?.isRunning]).toEqual([0, true])
})

test('a restart that is interrupted during the stop gives the command that starts the server', async () => {
  const {cluster, confs} = await startCluster(3)
  const {code, stderr} = await runProcess(['node', 'restart', `${confs[0]}`, '-y', ...at(confs[0])], {
    nodeArgs: whenAskedToStop("kill(pid, 'SIGSTOP'); kill(process.pid, 'SIGINT')"),
  })
  expect([code, stderr]).toEqual([
    130,
    expect.stringContaining('this command has ended before it could start it again'),
  ])
  const server = cluster.servers[0]?.process
  server?.signal('SIGCONT')
  await server?.exited()
  const [, words = ''] = /start it with: vearchctl (.*)/.exec(stderr) ?? []
  expect((await runProcess(words.split(' '))).code).toBe(0)
  expect((await runCli(['health', '--wait', 'ok', ...at(cluster.conf)])).code).toBe(0)
})

test('only the server whose turn it is in a rolling restart may be stopped, and that outdates a turn in flight', async () => {
  const {cluster, confs} = await startCluster(3)
  const client = etcdClient(`${cluster.masters[0]?.etcd}`)
  onTestFinished(() => client.close())
  const {instance} = (await client.get('/test/vearchctl/servers/1').json()) as {instance: string}
  const turn = {steps: [{name: 'node 1', instance}], at: 0, sinceMs: Date.now(), changedMs: Date.now()}
  const key = '/test/vearchctl/restart'
  await client.put(key).value(JSON.stringify({...turn, version: null, asked: null, forced: null}))
  const stored = async () => (await client.get(key).exec()).kvs[0]
  const before = await stored()
  const refusal = {code: 6, stderr: expect.stringContaining('a rolling restart is about to stop node 1')}
  for (const verb of ['stop', 'restart'])
    expect(await runCli(['node', verb, '2', '-y', ...at(confs[0])])).toMatchObject(refusal)
  expect(await runCli(['node', 'stop', '1', '-y', ...at(confs[0])])).toMatchObject({code: 0})
  const after = await stored()
  expect(after?.value).toEqual(before?.value)
  expect(after?.mod_revision).not.toBe(before?.mod_revision)
})

test('a full etcd does not prevent a stop', async () => {
  const {cluster, confs} = await startCluster(3, false)
  const client = etcdClient(`${cluster.masters[0]?.etcd}`)
  onTestFinished(() => client.close())
  const {header} = await client.maintenance.status()
  await client.maintenance.alarm({action: 'Activate', alarm: 'Nospace', memberID: header.member_id})
  expect(await stop(confs[0])).toMatchObject({code: 0, stderr: expect.stringContaining('no lock prevents other stops')})
})
