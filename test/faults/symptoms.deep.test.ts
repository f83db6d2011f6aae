/** Faults of a server that answers every command, and whose cause no check knows. */
import {afterEach, expect} from 'vitest'
import {forgeRecord, withoutBuilds} from '../harness/damaged-record.js'
import {until} from '../harness/until.js'
import {test} from '../harness/with-etcd.js'
import {ClusterUnderFault} from './cluster-under-fault.js'

const items = {db_name: 'db', space_name: 'items'}

let under: ClusterUnderFault
afterEach(() => under?.stop())

async function restartWith(failpoints: string): Promise<void> {
  const [server] = under.cluster.servers
  if (server === undefined) throw new Error('there is no server')
  await server.process.end(server.process.environment.VEARCHCTL_FAILPOINTS ? 'SIGKILL' : 'SIGTERM')
  server.process.environment = {VEARCHCTL_FAILPOINTS: failpoints}
  server.process.start()
  await under.says(['health'], /^OK /m)
}

function write(): Promise<unknown> {
  return under.cluster.request('POST', '/document/upsert?timeout=1000', {...items, documents: [{_id: 'd0', v: [1, 2]}]})
}

test('the engine of the only replica hangs', async () => {
  under = await ClusterUnderFault.start({ps: 1})
  await restartWith('apply.write.before=delay:600000')
  await write()
  const {code} = await under.operator.names(
    'the engine of the only replica hangs',
    ['doctor'],
    /VC154 +critical +partition \d +node 1 applies no new entries.* vearchctl node logs 1/,
  )
  expect(code).toBe(11)
  await under.says(['health', '--explain'], /^CRITICAL\n[\s\S]*1 partition cannot be written/)
  await restartWith('')
  await under.operator.isHealthyAfter('a restart')
  expect(await under.documents()).toHaveLength(100)
})

test('an engine that fails again and again leaves a trace, and is not called damaged', async () => {
  under = await ClusterUnderFault.start({ps: 1})
  await restartWith('apply.write.before=error:2,apply.write.after=error:6,apply.after=error:20')
  const isReported = async () => {
    await write()
    return (await under.run('doctor', 'VC157')).code !== 0
  }
  await until('the replica has failed three times', isReported, 120_000, 100)
  await under.says(['health'], /^OK /m)
  const {stdout} = await under.operator.names(
    'an engine fails again and again',
    ['doctor'],
    /VC157 +warning +partition \d +its replica on node 1 has failed 3 times, first \d+ s ago and last \d+ s ago.* EIO/,
  )
  expect(stdout).not.toMatch(/damaged/)
  await under.operator.isHealthyAfter('nothing')
  expect(await under.documents()).toHaveLength(100)
})

test('a partition takes all the load', async () => {
  under = await ClusterUnderFault.start({ps: 1})
  for (let read = 0; read < 400; read++) await under.documents(['d0'])
  const {stdout, code} = await under.operator.names(
    'a partition takes all the load',
    ['doctor', 'VC158'],
    /VC158 +note +partition \d +it takes (99|100)% of the calls to the 2 partitions of db\/items/,
  )
  expect(code).toBe(0)
  const top = await under.run('top', '--partitions', '--sort', 'rate:desc', '--json')
  const [hot, other] = JSON.parse(top.stdout).data
  expect(stdout).toContain(`partition ${hot.id} `)
  expect(hot.requestsPerSecond).toBeGreaterThan(100 * other.requestsPerSecond)
  await under.operator.isHealthyAfter('nothing')
})

test('a replica differs from the others, and a partition keeps electing leaders', async () => {
  under = await ClusterUnderFault.start({}, withoutBuilds)
  const {cluster, operator} = under
  // The first of two writes of one id gets another id in the log of one server, which then has a document more.
  for (const v of [1, 2])
    await cluster.ask('POST', '/document/upsert', {...items, documents: [{_id: 'twice', v: [v, v]}]})
  const [server] = cluster.servers
  if (server === undefined) throw new Error('there is no server')
  await until('all replicas have both writes', async () => (await under.run('partitions', 'verify')).code === 0)
  const node = await under.nodeIdOf(server)
  await server.process.end('SIGKILL')
  const id = String(await forgeRecord(server.data, 'twice'))
  server.process.start()
  const named = `node ${node} differs from the majority[\\s\\S]*vearchctl repair VC120 ${id}`
  const {code} = await operator.names('a replica differs', ['doctor'], new RegExp(`VC120 +critical .*${named}`))
  expect(code).toBe(11)
  await under.says(['why', 'partition', id], new RegExp(named))
  const {stdout} = await under.run('partitions', 'verify', id, '--deep', '--json')
  const ids = JSON.parse(stdout).data[0].deep.versions.map((version: {id: string | null}) => version.id)
  expect(ids).toEqual(expect.arrayContaining(['twice', null]))
  await operator.does('repair', 'VC120', id)
  await operator.isHealthyAfter('vearchctl repair VC120')
  expect((await under.run('partitions', 'verify', id, '--deep')).code).toBe(0)

  let turn = 0
  const isReported = async () => {
    await operator.does('partitions', 'transfer-leader', id, '--to', String(1 + (turn++ % 3)))
    return /partition \d has held/.test((await under.run('doctor', 'VC157')).stdout)
  }
  await until('the elections are reported', isReported, 60_000, 100)
  await under.says(
    ['doctor'],
    /VC157 +note +space db\/items +partition \d has held at least \d elections, first .* ago and last/,
  )
})
