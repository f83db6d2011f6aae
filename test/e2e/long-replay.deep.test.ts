import {afterEach, expect, test} from 'vitest'
import {Operator} from '../faults/operator.js'
import {TestCluster} from '../harness/cluster.js'

let cluster: TestCluster
let operator: Operator
afterEach(() => Promise.all([cluster?.stop(), operator?.leave()]))

test('a server that applies a long log serves its other partitions meanwhile, and shows how far it is', async () => {
  cluster = await TestCluster.start({embedded: true})
  operator = await Operator.with(cluster.conf)
  const n = {name: 'n', type: 'integer', index: {name: 'n', type: 'INVERTED'}}
  const shape = {partition_num: 1, replica_num: 1}
  await cluster.createSpace({name: 'short', dimension: 2, fields: [n], ...shape})
  const fields = [n, {name: 'v', type: 'vector', dimension: 2, index: {name: 'v', type: 'FLAT'}}]
  await cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {name: 'long', fields, ...shape})
  for (const [space_name, length] of Object.entries({short: 1, long: 10_000})) {
    const documents = Array.from({length}, (_, n) => ({_id: `d${n}`, n, v: [n, 0]}))
    await cluster.ask('POST', '/document/upsert?timeout=60000', {db_name: 'db', space_name, documents})
  }
  const restart = async (VEARCHCTL_FAILPOINTS: string) => {
    for (const {process} of cluster.servers) {
      await process.end('SIGKILL')
      process.environment = {VEARCHCTL_FAILPOINTS}
      process.start()
    }
  }
  await restart('wal.recover.before=delay:100000')
  await operator.says(['health', '--explain'], /node 1 is starting/)
  await operator.says(['why', 'node', '1'], /vearchctl health --wait ok/)
  await restart('apply.write.before=delay:2000')
  await operator.says(['documents', 'get', 'db/short', 'd0'], /^d0\b/m)
  await operator.says(['partitions', 'list', '-o', 'wide'], /long .* degraded .*applied its log: entry \d+ of \d+/)
  await operator.says(['doctor'], /critical +partition 2 .*applied its log/)
  await expect(
    cluster.ask('POST', '/document/query', {db_name: 'db', space_name: 'long', document_ids: ['d9999']}),
  ).rejects.toThrow(/has not caught up/)
  const filters = {operator: 'AND', conditions: [{field: 'n', operator: '=', value: 9_999}]}
  const deleted = cluster.ask('POST', '/document/delete?timeout=1000', {db_name: 'db', space_name: 'long', filters})
  await expect(deleted).rejects.toThrow(/time ?out/)
  expect(await operator.run('documents', 'count', 'db/long', '--timeout', '3s')).toMatchObject({
    stdout: '',
    stderr: expect.stringContaining('error'),
  })
  await restart('')
  await operator.says(['documents', 'count', 'db/long'], /10000/)
})
