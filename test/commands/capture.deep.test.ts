/**
 * `debug capture` on a real etcd, with a fault that comes and goes, an etcd that stops and returns, and a process that
 * is killed.
 */
import {appendFile, readFile, rm, stat, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {afterAll, beforeAll, expect} from 'vitest'
import {startEtcd, type TestEtcd} from '../harness/etcd.js'
import {home, runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {describe, test} from '../harness/with-etcd.js'

let etcd: TestEtcd
const target = () => ['--etcd', etcd.endpoint, '--cluster', 'vearch']
const command = (words: string, ...rest: string[]) => runJson([...words.split(' '), ...rest, ...target()])
const put = (key: string, value: unknown) => etcd.ctl('put', '--', `/vearch/${key}`, JSON.stringify(value))
const status = async () => (await command('debug capture status')).body.data ?? []
const current = async () => (await status()).at(-1) as Record<string, number & string>
const start = (file: string, ...flags: string[]) =>
  command('debug capture start', file, '--every', '200ms', '--timeout', '30s', ...flags)

const partition = (leader: number) => ({
  id: 3,
  space_id: 1,
  db_id: 1,
  partition_slot: 0,
  replicas: [1, 2],
  leader_name: leader,
})

beforeAll(async () => {
  etcd = await startEtcd()
  await put('id/partition', 3)
  await put('partition/3', partition(1))
  await put('user/root', {name: 'root', password: 'a-secret', role_name: 'root'})
})
afterAll(async () => {
  for (const {id, state} of await status()) if (state === 'running') await command(`debug capture stop ${id}`)
  await etcd?.stop()
})

/** Waits until two more samples have been taken successfully. */
async function sampled(what: string): Promise<void> {
  const successes = async () => {
    const {samples, failed} = await current()
    return Number(samples) - Number(failed)
  }
  const before = await successes()
  await until(what, async () => (await successes()) > before + 1, 60_000)
}

describe('a capture', () => {
  const file = join(home, 'night.jsonl')
  const leaderIn = async (...at: string[]) => {
    const {body} = await runJson(['meta', 'get', 'partition/3', '--raw', '--snapshot', file, ...at])
    return (JSON.parse(String(body.data?.[0]?.value)) as {leader_name: number}).leader_name
  }

  test('takes its first sample at the start, and is listed', async () => {
    const {code, body} = await start(file)
    expect([code, body.data]).toEqual([0, [expect.objectContaining({state: 'running', file, samples: 1})]])
    expect(await start(file)).toMatchObject({code: 6, body: {error: {code: 'GUARD_FAILED'}}})
    expect(await status()).toMatchObject([{state: 'running', file}])
  })

  test('records a short fault, and continues after etcd was unavailable', async () => {
    await put('partition/3', partition(0))
    await sampled('the fault is seen')
    await put('partition/3', partition(2))
    await sampled('the end of the fault is seen')
    await etcd.kill()
    await until('a sample has failed', async () => Number((await current()).failed) > 0, 60_000)
    await etcd.restart()
    await sampled('etcd answers again')
    await put('partition/3', partition(1))
    await sampled('the next change is seen')
  })

  test('becomes a private bundle without secrets when it is stopped', async () => {
    const {code, body} = await command('debug capture stop')
    expect([code, body.data]).toEqual([
      0,
      [expect.objectContaining({state: 'ended', ended: 'stopped', file, pid: null})],
    ])
    expect((await stat(file)).mode & 0o777).toBe(0o600)
    const text = await readFile(file, 'utf8')
    expect(text).toMatch(/user\/root.*\*\*\*/)
    expect(text).not.toContain('a-secret')
    expect(await command('debug capture stop')).toMatchObject({code: 3})
    expect(await start(file)).toMatchObject({code: 6})
  })

  test('contains the events in order, and the state at each sample', async () => {
    const events = await runCli(['events', '--snapshot', file, '--kind', 'leader', '--json'])
    const changes = events.stdout
      .split('\n')
      .flatMap((line) => (line === '' ? [] : [JSON.parse(line).change as string]))
    expect(changes.filter((change) => change.includes('→'))).toEqual(['1 → 0', '0 → 2', '2 → 1'])
    const samples = (await runJson(['debug', 'capture', 'show', file])).body.data ?? []
    expect(samples.map(({health}) => health)).toContain(null)
    const leaders: number[] = []
    const isNew = (at: number) => samples.findIndex(({revision}) => revision === samples[at]?.revision) === at
    for (const {at} of samples.filter(({revision}, at) => revision !== null && isNew(at))) {
      leaders.push(await leaderIn('--at', String(at)))
    }
    expect(leaders).toEqual([1, 0, 2, 1])
    expect(await leaderIn()).toBe(1)
    const [first] = samples
    const diff = await runJson(['meta', 'diff', `${file}@${first?.revision}`, file, '--cluster', 'vearch'])
    expect([diff.code, diff.body.data]).toEqual([0, []])
    expect((await runCli(['health', '--snapshot', file, '--at', String(first?.at)])).code).not.toBe(3)
    expect((await runCli(['health', '--snapshot', file, '--at', '2001-01-01'])).code).toBe(3)
  })

  test('ends after its duration, or before it exceeds its size limit', async () => {
    const [short, small, none] = ['short', 'small', 'none'].map((name) => join(home, `${name}.jsonl`))
    expect((await start(short ?? '', '--for', '300ms')).code).toBe(0)
    await until('the capture ends after its duration', async () => (await current()).ended === 'time', 60_000)
    expect((await start(none ?? '', '--size-limit', '1KB')).code).toBe(6)
    expect((await start(small ?? '', '--size-limit', '8KB')).code).toBe(0)
    await put('alias/long', {name: 'long', db_name: 'web', space_name: 'x'.repeat(8_000)})
    await until('the capture ends at its size limit', async () => (await current()).ended === 'size', 60_000)
    expect((await stat(small ?? '')).size).toBeLessThanOrEqual(8_000)
    expect((await runJson(['debug', 'bundle', 'analyze', small ?? ''])).body.ok).toBe(true)
  })

  test('whose process was killed can still be stopped, and becomes a bundle', async () => {
    const killed = join(home, 'killed.jsonl')
    await start(killed)
    const {pid} = await current()
    // A signal to the pid 0 would reach the process group of this test.
    expect(pid).toBeGreaterThan(1)
    process.kill(Number(pid), 'SIGKILL')
    await until('the killed capture is cut off', async () => (await current()).state === 'cut off')
    const {id, samples} = await current()
    // An incomplete last line, as after a write that was interrupted.
    await appendFile(join(home, '.local/state/vearchctl/captures-vearch', String(id), 'samples.jsonl'), '{"at":"2026')
    const {body} = await command('debug capture stop')
    expect(body.data).toMatchObject([{state: 'ended', ended: 'cut off', file: killed, samples}])
    expect((await runCli(['debug', 'capture', 'show', killed])).code).toBe(0)
  })

  test('does not start if the cluster does not answer', async () => {
    const away = ['--etcd', '127.0.0.1:1', '--cluster', 'vearch', '--timeout', '2s']
    const {code, body} = await runJson(['debug', 'capture', 'start', join(home, 'away.jsonl'), ...away])
    expect([code, body.error?.exit]).toEqual([4, 4])
    expect((await status()).every(({state}) => state === 'ended')).toBe(true)
  })
})

describe('the file of a capture', () => {
  const file = join(home, 'taken.jsonl')

  test('is not overwritten if it appears meanwhile, and must be writable at the start', async () => {
    const id = String((await start(file)).body.data?.[0]?.id)
    await writeFile(file, 'mine')
    expect((await command('debug capture stop', id)).body.error?.hint).toContain(`debug capture stop ${id}`)
    expect(await readFile(file, 'utf8')).toBe('mine')
    expect((await start(join(file, 'below'))).body.error?.message).toContain('EEXIST')
    await rm(file)
    expect((await command('debug capture stop', id)).body.data).toMatchObject([{state: 'ended'}])
  })

  test('may be named after --', async () => {
    const named = join(home, 'named.jsonl')
    const {code, stdout} = await runCli(['debug', 'capture', 'start', ...target(), '--json', '--', named])
    expect([code, JSON.parse(stdout).data]).toMatchObject([0, [{state: 'running', file: named}]])
    await command('debug capture stop')
  })

  test('is not restored, because it has no passwords', async () => {
    expect((await command('meta restore', file, '-y')).body.error?.message).toContain('comes from a debug bundle')
    expect(await etcd.ctl('get', '/vearch/user/root')).toContain('a-secret')
  })
})
