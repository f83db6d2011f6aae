/** Commands that maintain the etcd of the metadata, on a real etcd and on the embedded store. */
import {type ChildProcess, spawn} from 'node:child_process'
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, expect} from 'vitest'
import {startEmbedded, type TestStore} from '../harness/embedded-store.js'
import {freePorts, startEtcd, type TestEtcd} from '../harness/etcd.js'
import {etcdClient} from '../harness/etcd-client.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {describe, test} from '../harness/with-etcd.js'
import {openStore} from '../meta/stores.js'

let etcd: TestEtcd
let embedded: TestStore
let directory: string
const on = (words: string, endpoint = etcd.endpoint) =>
  runJson([...words.split(' '), '--etcd', endpoint, '--cluster', 'vearch'])

beforeAll(async () => {
  etcd = await startEtcd()
  embedded = await startEmbedded()
  directory = await mkdtemp(join(tmpdir(), 'etcd-member-'))
  for (let n = 0; n < 20; n++) await etcd.ctl('put', '/vearch/alias/a', JSON.stringify({name: 'a', n}))
})
afterAll(async () => {
  await embedded?.stop()
  await etcd?.stop()
  await rm(directory, {recursive: true, force: true})
})

describe('master etcd and master members', () => {
  test('show the status of each endpoint', async () => {
    const {code, body} = await on('master etcd status', `${etcd.endpoint},127.0.0.1:1`)
    expect([code, body.data]).toMatchObject([
      8,
      [
        {name: 'test', role: 'leader', alarms: [], silence: null, dbBytes: expect.any(Number)},
        {endpoint: '127.0.0.1:1', role: null, silence: expect.stringContaining('127.0.0.1:1')},
      ],
    ])
    expect((await on('master etcd status', '127.0.0.1:1')).code).toBe(4)
  })

  test('find a master at the port that its record names', async () => {
    await etcd.ctl('put', '/vearch/member/1', JSON.stringify({name: 'm1', address: '127.0.0.1', api_port: 9}))
    const {body} = await on('db create shop -y')
    await etcd.ctl('del', '/vearch/member/1')
    expect(body.error?.message).toContain('127.0.0.1:9')
  })

  test('compact and defragment etcd only after confirmation', async () => {
    const {body} = await on('master etcd compact --dry-run')
    const last = Number(/\d+/.exec(String(body.data?.[0]?.subject))?.[0])
    expect((await on('master etcd compact')).code).toBe(7)
    expect((await on(`meta get alias/a --at ${last - 3}`)).code).toBe(0)
    expect((await on('master etcd compact -y')).body.data).toEqual([{revision: last}])
    expect((await on(`meta get alias/a --at ${last - 3}`)).body.error?.code).toBe('META_COMPACTED')
    const {code, body: defragmented} = await on('master etcd defrag -y')
    const [{beforeBytes, afterBytes} = {}] = defragmented.data ?? []
    expect([code, Number(afterBytes) <= Number(beforeBytes)]).toEqual([0, true])
    const audit = await on('audit list --limit 2')
    expect(audit.body.data?.map(({action, outcome}) => `${action} ${outcome}`)).toEqual([
      'master etcd defrag done',
      'master etcd compact done',
    ])
  })

  test('show an alarm of a full database until it is disarmed', async () => {
    const client = etcdClient(etcd.endpoint)
    await client.maintenance.alarm({action: 'Activate', memberID: '0', alarm: 'Nospace'})
    client.close()
    const {code, body} = await on('master etcd alarm')
    expect([code, body.data]).toMatchObject([10, [{alarm: 'NOSPACE'}]])
    expect((await on('master etcd status')).code).toBe(10)
    expect((await on('master etcd alarm --disarm -y')).code).toBe(0)
    expect((await on('master etcd alarm')).body.data).toEqual([])
  })

  test('add and remove members, but refuse to lose the majority', async () => {
    const [client = 0, peer = 0] = await freePorts(2)
    const url = `http://127.0.0.1:${peer}`
    const refused = await on(`master members add ${url} -y`)
    expect([refused.code, refused.body.error?.hint]).toEqual([6, 'to do it anyway, add --force=quorum'])
    expect((await on('master members add 127.0.0.1 -y')).code).toBe(2)
    for (const port of [0, 99_999]) expect((await on(`master members add http://127.0.0.1:${port} -y`)).code).toBe(2)
    expect((await on('master members remove test -y')).code).toBe(6)
    const {body} = await on(`master members add ${url} -y --force quorum`)
    const initial = String(body.data?.[0]?.initialCluster).replace('NAME', 'other')
    expect((await on(`master members add ${url} -y`)).body.error?.message).toContain('belongs to member')
    const store = openStore(etcd.endpoint)
    const reports = await store.memberReports().finally(() => store.close())
    expect(reports.at(-1)).toMatchObject({endpoint: url, errors: [expect.stringContaining('has never started')]})
    const status = await on('master etcd status')
    expect([status.code, status.body.data?.at(-1)]).toMatchObject([
      8,
      {endpoint: url, silence: 'it was added and has never started'},
    ])
    const other = startMember(client, url, initial)
    try {
      let id: unknown
      const answers = async () => {
        const {code, body} = await on('master etcd status', `127.0.0.1:${client}`)
        id = body.data?.[0]?.member
        return code === 0
      }
      await until('the new member answers', answers, 40_000)
      // The first key is that of a master of Vearch, the second that of a master of this program.
      await etcd.ctl('put', `/vearch/member/${id}`, JSON.stringify({name: 'other'}))
      await etcd.ctl('put', '/vearch/member/12345', JSON.stringify({name: 'other'}))
      await etcd.ctl('put', '/vearch/member/67890', JSON.stringify({name: 'another'}))
      const byHexId = await on(`master members remove ${BigInt(String(id)).toString(16)} --dry-run`, etcd.endpoint)
      expect([byHexId.code, byHexId.body.data?.[0]?.subject]).toEqual([0, `member ${id}`])
      const removed = await on('master members remove other -y', etcd.endpoint)
      expect([removed.code, removed.body.error ?? null, removed.body.data]).toMatchObject([
        0,
        null,
        [{id, name: 'other'}],
      ])
      const codes = [id, 12_345, 67_890].map(async (key) => (await on(`meta get member/${key}`)).code)
      expect(await Promise.all(codes)).toEqual([3, 3, 0])
      const again = await on('master members remove another -y')
      expect([again.code, again.body.error?.hint]).toEqual([3, expect.stringContaining('/vearch/member/67890')])
    } finally {
      other.kill('SIGKILL')
    }
  })

  test('work on the embedded store as far as it supports them', async () => {
    const endpoint = `127.0.0.1:${embedded.store.port}`
    expect((await on('master etcd status', endpoint)).body.data).toMatchObject([{name: 'embedded', role: 'leader'}])
    expect((await on('master etcd alarm', endpoint)).body.data).toEqual([])
    const {stderr, code} = await runCli(['master', 'etcd', 'defrag', '-y', '--etcd', endpoint, '--cluster', 'vearch'])
    expect([code, stderr]).toEqual([1, expect.stringMatching(/etcd/)])
  })
})

function startMember(client: number, peer: string, initial: string): ChildProcess {
  const url = `http://127.0.0.1:${client}`
  return spawn(
    'etcd',
    [
      ['--name', 'other', '--data-dir', directory, '--log-level', 'error', '--logger', 'zap', '--unsafe-no-fsync'],
      ['--listen-client-urls', url, '--advertise-client-urls', url],
      ['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
      ['--initial-cluster', initial, '--initial-cluster-state', 'existing'],
      ['--heartbeat-interval', '20', '--election-timeout', '200'],
    ].flat(),
    {stdio: 'ignore'},
  )
}
