/** `events` on a real etcd: the reported changes, the start revision, and a compacted history. */
import {afterAll, beforeAll, expect} from 'vitest'
import {nodeId} from '../../src/entity/ids.js'
import {Keys} from '../../src/meta/keys.js'
import {startEtcd, type TestEtcd} from '../harness/etcd.js'
import {runCli, runJson, runWhileChanging} from '../harness/run-cli.js'
import {describe, test} from '../harness/with-etcd.js'

let etcd: TestEtcd
let first: number
const target = () => ['--etcd', etcd.endpoint, '--cluster', 'vearch']
const put = (key: string, value: unknown) => etcd.ctl('put', '--', `/vearch/${key}`, JSON.stringify(value))
const revision = async () =>
  Number(/"revision":(\d+)/.exec(await etcd.ctl('get', '/vearch/none', '-w', 'json'))?.[1] ?? 0)
const lines = async (...words: string[]) => {
  const {code, stdout} = await runCli(['events', ...words, '--timeout', '30s', ...target()])
  const rows = stdout
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as {kind: string; subject: string; change: string; at: string | null})
  return {code, rows, answered: rows.map(({kind, subject, change}) => `${kind} ${subject} ${change}`)}
}

const server = {name: 3, ip: '10.0.0.1', rpc_port: 8081}
const partition = {id: 3, replicas: [1, 2], leader_name: 1}

beforeAll(async () => {
  etcd = await startEtcd()
  await put('server/3', server)
  await put('partition/3', partition)
  first = (await revision()) + 1
  await put('partition/3', {...partition, leader_name: 2})
  await etcd.ctl('del', '/vearch/server/3')
  await put('server/3', server)
})
afterAll(() => etcd?.stop())

describe('events', () => {
  test('reports earlier changes in order and without a time', async () => {
    const {code, answered, rows} = await lines('--since', String(first), '--limit', '3')
    expect([code, answered]).toEqual([
      0,
      ['leader partition 3 1 → 2', 'lease node 3 down: 10.0.0.1:8081', 'lease node 3 up: 10.0.0.1:8081'],
    ])
    expect(rows.map(({at}) => at)).toEqual([null, null, null])
  })

  test('begins a period after the last change that is known to be older, or else with the oldest one', async () => {
    expect((await lines('--since', '5m', '--limit', '1')).answered).toEqual(['lease node 3 up: 10.0.0.1:8081'])
    const other = await startEtcd()
    try {
      const cordon = (node: number, agoMs: number) =>
        other.ctl(
          'put',
          new Keys('vearch').cordon(nodeId(node)),
          JSON.stringify({reason: '', sinceMs: Date.now() - agoMs}),
        )
      await cordon(1, 7_200_000)
      await cordon(2, 3_600_000)
      await other.ctl('put', '/vearch/server/4', JSON.stringify({...server, name: 4}))
      await cordon(3, 0)
      const asked = ['events', '--since', '5m', '--limit', '1', '--etcd', other.endpoint, '--cluster', 'vearch']
      expect(JSON.parse((await runCli(asked)).stdout)).toMatchObject({subject: 'node 4', kind: 'lease'})
    } finally {
      await other.stop()
    }
  })

  test('reports only the selected kind', async () => {
    expect((await lines('--since', 'all', '--kind', 'leader', '--limit', '1')).answered).toEqual([
      'leader partition 3 1 → 2',
    ])
  })

  test('reports new changes with their time', async () => {
    const {code, stdout} = await runWhileChanging(
      ['events', '--kind', 'leader', '--limit', '1', '--json', '--timeout', '30s', ...target()],
      (round) => put('partition/3', {...partition, leader_name: 1 + (round % 2)}),
    )
    expect([code, JSON.parse(stdout)]).toEqual([
      0,
      expect.objectContaining({at: expect.stringMatching(/Z$/), kind: 'leader', subject: 'partition 3'}),
    ])
  })

  test('refuses a future revision and an invalid one', async () => {
    expect((await runJson(['events', '--since', '999999', '--timeout', '30s', ...target()])).code).toBe(3)
    expect((await runJson(['events', '--since', 'yesterday', ...target()])).code).toBe(2)
  })

  // This test is the last one, because it compacts the history.
  test('reports a compacted history, and continues with the remaining changes', async () => {
    await put('alias/a', {name: 'a'})
    const kept = await revision()
    await put('alias/b', {name: 'b'})
    await etcd.ctl('compact', String(kept))
    const {code, rows, answered} = await lines('--since', String(first), '--limit', '2')
    expect([code, rows[0]?.kind, rows[0]?.subject, answered[1]]).toEqual([
      0,
      'history',
      `revision ${first}`,
      'metadata alias b created',
    ])
    expect((await lines('--since', 'all', '--limit', '1')).answered).toEqual(['metadata alias b created'])
  })
})
