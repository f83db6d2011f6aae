import {setTimeout as delay} from 'node:timers/promises'
import type {Etcd3} from 'etcd3'
import {afterAll, beforeAll, expect} from 'vitest'
import {startEtcd, type TestEtcd} from '../harness/etcd.js'
import {etcdClient} from '../harness/etcd-client.js'
import {until} from '../harness/until.js'
import {describe, test} from '../harness/with-etcd.js'
import {ClusterUnderFault} from './cluster-under-fault.js'

const quotaBytes = 8_000_000
/** Of another program that uses the same etcd. */
const key = '/other/history'
const chunk = 'x'.repeat(100_000)

describe('etcd', () => {
  let etcd: TestEtcd
  let client: Etcd3
  let under: ClusterUnderFault
  beforeAll(async () => {
    etcd = await startEtcd({args: ['--quota-backend-bytes', String(quotaBytes)]})
    client = etcdClient(etcd.endpoint)
    const port = etcd.endpoint.split(':')[1]
    const global = `self_manage_etcd = true\n[etcd]\naddress = ["127.0.0.1"]\netcd_client_port = ${port}`
    under = await ClusterUnderFault.start({ps: 1, global})
  })
  afterAll(async () => {
    client?.close()
    await under?.stop()
    await etcd?.stop()
  })

  test.each([
    {state: 'gone', next: 'start', damage: () => etcd.kill(), repair: () => etcd.restart(), by: 'starting etcd'},
    {
      state: 'frozen',
      next: 'restart',
      damage: async () => etcd.pause(),
      repair: async () => etcd.resume(),
      by: 'kill -CONT',
    },
  ])('is $state: it is named, and the servers are asked all the same', async ({state, next, damage, repair, by}) => {
    const {operator} = under
    await damage()
    try {
      const health = await operator.names(`etcd is ${state}`, ['health', '--explain'], /cannot read the status of etcd/)
      expect(health.stdout).toMatch(/^DEGRADED\nWRITABLE 2\/2 {3}READABLE 2\/2\n/)
      expect(health.stdout).not.toContain('master')
      const advice = `systemctl ${next} etcd  # on 127.0.0.1`
      expect(health.stdout).toContain(advice)
      expect((await operator.run('doctor', 'VC140')).stdout).toMatch(new RegExp(`cluster .*${advice}\n$`))
      expect((await operator.run('partitions', 'list')).stderr).toContain(advice)
      expect((await operator.run('documents', 'count', 'db/items')).stdout).toMatch(/^db\/items +100$/m)
      expect(await under.documents()).toHaveLength(100)
    } finally {
      await repair()
    }
    await operator.isHealthyAfter(by)
  })

  test('is frozen seconds after a space was deleted: that space is no fault, and the age of the records is said', async () => {
    const {cluster, operator} = under
    const index = {name: 'v', type: 'FLAT', params: {metric_type: 'L2'}}
    const fields = [{name: 'v', type: 'vector', dimension: 2, index}]
    await cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {name: 'brief', partition_num: 1, replica_num: 1, fields})
    await operator.says(['health'], /^OK .* 3\/3 /m)
    await cluster.ask('DELETE', '/dbs/db/spaces/brief')
    await operator.says(['health'], /^OK .* 2\/2 /m)
    etcd.pause()
    try {
      const health = await operator.run('health')
      expect([health.code, health.stdout]).toEqual([10, expect.stringMatching(/^DEGRADED +2\/2 +2\/2 /m)])
      expect(health.stderr).toMatch(/does not respond: the records are \d+ s old, from 20/)
    } finally {
      etcd.resume()
    }
    await operator.says(['health'], /^OK /m)
  })

  test('is near its quota: it is named before etcd refuses anything', async () => {
    const {operator} = under
    // etcd counts what it has written to disk, which it does ten times a second.
    while (Number((await client.maintenance.status()).dbSize) < 0.82 * quotaBytes) {
      await client.put(key).value(chunk)
      await delay(20)
    }
    await operator.names('etcd is near its quota', ['health', '--explain'], /^DEGRADED\n.*\n- etcd uses [89]\d/)
    await operator.says(['doctor', 'VC125'], /critical .* vearchctl master etcd compact --reclaim/)
    await operator.does('master', 'etcd', 'compact')
    await operator.does('master', 'etcd', 'defrag')
    await operator.isHealthyAfter('vearchctl master etcd compact, defrag')
  })

  test('has reached its quota: a master starts all the same, and one command repairs it', async () => {
    const {cluster, operator} = under
    await until('etcd is full', async () => {
      return client
        .put(key)
        .value(chunk)
        .then(
          () => false,
          () => true,
        )
    })
    const health = await operator.names(
      'etcd has a NOSPACE alarm',
      ['health', '--explain'],
      /etcd has reached its quota/,
    )
    expect([health.code, health.stdout]).toEqual([10, expect.stringContaining('WRITABLE 2/2   READABLE 2/2')])
    await operator.says(['doctor', 'VC125'], /critical +cluster +etcd has reached .* compact --reclaim/)
    const space =
      '{"name": "more", "partition_num": 1, "replica_num": 1, "fields": [{"name": "v", "type": "vector", "dimension": 2}]}'
    await operator.says(['space', 'create', 'db/more', space, '--check'], /store .*refused .*NOSPACE/)

    const [master] = cluster.masters
    await master?.process.end()
    master?.process.start()
    await until('the master says what to do', () =>
      /etcd is full: run vearchctl master etcd compact/.test(master?.process.output ?? ''),
    )
    await operator.does('master', 'etcd', 'compact')
    // The command of the doctor also finishes a repair that was begun.
    await operator.does('master', 'etcd', 'compact', '--reclaim')
    await operator.isHealthyAfter('vearchctl master etcd compact --reclaim')
    await cluster.ask('POST', '/dbs/another')
  })

  test('has no records of the wanted cluster: the clusters that there are are named', async () => {
    const health = await under.operator.run('health', '--cluster', 'vearch')
    expect([health.code, health.stderr]).toEqual([
      3,
      expect.stringContaining('has no records of cluster vearch, only of test'),
    ])
  })

  test('lost the record of a space, or has it without valid JSON: its last value is written back', async () => {
    const {operator} = under
    const [{key: record = ''} = {}] = (await operator.run('meta', 'show', 'spaces', '--output', 'jsonl')).stdout
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line) as {key: string})
    const before = await client.get(record).string()
    const remove = () => client.delete().key(record)
    const forget = async () => {
      const {header} = await remove()
      await client.kv.compact({revision: header.revision, physical: true})
    }
    const damages = [
      {fault: 'a space record is no JSON', damage: () => client.put(record).value('{"id":')},
      {fault: 'a space record is deleted', damage: remove},
      {fault: 'a space record is deleted, and so is its history', damage: forget},
    ]
    for (const {fault, damage} of damages) {
      await damage()
      const next = new RegExp(`critical .* vearchctl meta recover ${record}$`, 'm')
      expect((await operator.names(fault, ['doctor'], next)).code).toBe(11)
      if (fault !== 'a space record is no JSON') {
        expect((await operator.run('health')).stdout).toMatch(/^CRITICAL /m)
        expect((await operator.run('why', 'space', 'db/items')).stdout).toMatch(`→ vearchctl meta recover ${record}\n`)
      }
      await operator.does('meta', 'recover', record)
      expect(JSON.parse((await client.get(record).string()) ?? '')).toEqual(JSON.parse(before ?? ''))
      await operator.isHealthyAfter('vearchctl meta recover')
    }
  })
})
