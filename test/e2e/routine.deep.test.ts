/** The list of tasks and the masters' balancing, on real processes. */
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {runCli, runJson, untilHealthy} from '../harness/run-cli.js'
import {until} from '../harness/until.js'

describe('routine work', () => {
  let cluster: TestCluster
  const at = (line: string) => [...line.split(' '), '--conf', cluster.conf]
  /** Runs as a process with a journal of its own. */
  const elsewhere = (line: string) => runCli(at(line), {environment: {HOME: join(cluster.directory, 'elsewhere')}})
  const tasks = async () => (await runJson(at('tasks list'))).body.data ?? []
  const partitions = () => cluster.ask<{id: number; leader_name: number; replicas: number[]}[]>('GET', '/partitions')
  const perNode = (nodes: readonly number[]) => [1, 2, 3].map((node) => nodes.filter((one) => one === node).length)
  const leaders = async () => perNode((await partitions()).map(({leader_name}) => leader_name))
  const listed = async (kind: string) => {
    let found: Readonly<Record<string, unknown>> | undefined
    await until(`a ${kind} is listed`, async () => {
      found = (await tasks()).find((task) => task.kind === kind)
      return found !== undefined
    })
    return found
  }
  const cancel = async (id: unknown) => expect(await runCli(at(`tasks cancel ${id} --yes`))).toMatchObject({code: 0})
  const untilIdle = () => until('no task runs', async () => (await tasks()).length === 0)

  beforeAll(async () => {
    const global = 'auto_balance = "replicas"\nauto_balance_time = 1\nresource_limit_rate = 1.0'
    cluster = await TestCluster.start({ps: 3, embedded: true, global})
    await runCli(at('node cordon 3'))
    await cluster.createSpace({name: 's', partition_num: 3, replica_num: 2, dimension: 64})
    const documents = Array.from({length: 300}, (_, id) => ({_id: `d${id}`, v: Array(64).fill(id)}))
    await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: 's', documents})
    await untilHealthy(cluster.conf)
  })

  afterAll(() => cluster.stop())

  test('masters leave a cordoned server empty, and even out replicas and leaders once it is not', async () => {
    const replicas = async () => perNode((await partitions()).flatMap(({replicas}) => replicas))
    await delay(2_000)
    expect(await replicas()).toEqual([3, 3, 0])
    await runCli(at('node uncordon 3'))
    await until('replicas are even', async () => String(await replicas()) === '2,2,2', 60_000)
    await untilIdle()
  })

  test('masters give leaders to a server that has restarted, but not against an operator', async () => {
    const fields = [{name: 'v', type: 'vector', dimension: 2, index: {name: 'v', type: 'FLAT'}}]
    await cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {name: 't', partition_num: 3, replica_num: 3, fields})
    const [first] = cluster.servers
    await first?.process.end()
    await until('the others lead', async () => (await leaders()).includes(0))
    first?.process.start()
    await until('leaders are even', async () => String(await leaders()) === '2,2,2', 60_000)
    expect(await runCli(at('partitions transfer-leader --from 1 --yes'))).toMatchObject({code: 0})
    await delay(3_000)
    expect((await leaders())[0]).toBe(0)
  })

  test('a backup is listed, and leaves no version when it is cancelled', async () => {
    const place = join(cluster.directory, 'backups')
    const saving = elsewhere(`backup create db/s --to ${place} --rate 1KB --yes`)
    expect(await listed('backup')).toMatchObject({id: 'backup:db/s', state: 'running'})
    await cancel('backup:db/s')
    expect((await saving).stderr).toContain('cancelled on request')
    await untilIdle()
    expect((await runJson(at(`backup list --from ${place}`))).body.data).toEqual([])
  })

  test('a split is listed, and is undone when it is cancelled', async () => {
    // The split cannot end while one of its partitions has no majority.
    const third = cluster.servers[2]?.process
    if (third === undefined) throw new Error('no third server')
    await third.end()
    const splitting = cluster.request('PUT', '/dbs/db/spaces/s?timeout=60000', {partition_num: 4})
    expect(await listed('split')).toMatchObject({id: 'split:db/s', what: '4 new partitions for 3'})
    await cancel('split:db/s')
    // The next tests need new replicas that take their time.
    third.environment = {VEARCHCTL_FAILPOINTS: 'partition.create.before=delay:8000'}
    third.start()
    expect((await splitting).body.msg).toContain('cancelled on request')
    await untilIdle()
    expect((await runJson(at('tasks cancel split:db/s --yes'))).body.error?.code).toBe('NOT_FOUND')
  })

  test('a plan of another machine is listed with its move, and is cancelled', async () => {
    await untilHealthy(cluster.conf)
    const to = Number(/ps (\d+) on /.exec(cluster.servers[2]?.process.output ?? '')?.[1])
    const {id, replicas = []} = (await partitions()).find(({replicas}) => !replicas.includes(to)) ?? {}
    const moving = elsewhere(`partitions move ${id} --from ${replicas[0]} --to ${to} --yes`)
    expect(await listed('move')).toMatchObject({id: `move:${id}`, what: expect.stringContaining(`to node ${to}`)})
    const plan = await listed('plan')
    expect(plan).toMatchObject({state: 'running', progress: {done: 0, of: 1, unit: 'steps'}})
    await cancel(plan?.id)
    expect((await moving).stderr).toContain('cancelled on request')
    await untilIdle()
    expect((await partitions()).find((one) => one.id === id)?.replicas.toSorted()).toEqual(replicas.toSorted())
  })

  test('a restore is listed, and leaves no space when it is cancelled', async () => {
    const place = join(cluster.directory, 'backups')
    expect(await runCli(at(`backup create db/t --to ${place} --yes`))).toMatchObject({code: 0})
    const restoring = runCli(at(`backup restore db/t --as db/r --from ${place} --yes`), {input: ''})
    expect(await listed('restore')).toMatchObject({id: 'restore:db/r', state: 'running'})
    await cancel('restore:db/r')
    expect((await restoring).stderr).toContain('cancelled on request')
    await until('the space is gone', async () => (await runJson(at('space list'))).body.data?.length === 2)
  })
})
