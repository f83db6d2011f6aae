import {afterEach, expect, test} from 'vitest'
import {TestCluster} from '../harness/cluster.js'

let cluster: TestCluster
afterEach(() => cluster?.stop())

test('a date range is divided under writes: every document is once in the range of its date', async () => {
  cluster = await TestCluster.start({embedded: true})
  const months = ['2024-01', '2024-02', '2024-03']
  const [january, february, march] = months.map((name) => ({name, value: `${name}-28`}))
  const partition_rule = {type: 'RANGE', field: 't', ranges: [january, march]}
  const fields = [{name: 't', type: 'date'}]
  const layout = {name: 's', partition_num: 2, replica_num: 1, partition_rule}
  await cluster.createSpace({...layout, dimension: 2, fields})
  const space = {db_name: 'db', space_name: 's'}
  const written: {_id: string; t: string}[] = []
  const write = async (count: number) => {
    const numbers = Array.from({length: count}, (_, at) => written.length + at)
    const documents = numbers.map((n) => ({_id: `d${n}`, t: `${months[n % months.length]}-15`, v: [n, 1]}))
    const answer = await cluster.ask('POST', '/document/upsert?timeout=60000', {...space, documents})
    expect(answer).toMatchObject({total: count})
    written.push(...documents)
  }
  await write(1_500)
  const {cursor} = await cluster.ask<{cursor: string}>('POST', '/document/scroll', {...space, limit: 700})
  let hasEnded = false
  const request = {operator_type: 'ADD', partition_rule: {ranges: [february]}}
  const change = cluster.ask('PUT', '/dbs/db/spaces/s?timeout=100000', request).finally(() => {
    hasEnded = true
  })
  while (!hasEnded) await write(3)
  await change
  await write(3)
  await expect(cluster.ask('POST', '/document/scroll', {...space, cursor})).rejects.toThrow(/have moved/)
  for (const month of months) {
    const page = {...space, partition_names: [month], limit: 10_000}
    const {documents} = await cluster.ask<{documents: {_id: string}[]}>('POST', '/document/scroll', page)
    const expected = written.filter(({t}) => t.startsWith(month))
    expect(documents.map(({_id}) => _id).sort()).toEqual(expected.map(({_id}) => _id).sort())
  }
  await cluster.ask('POST', '/document/upsert', {...space, documents: [{_id: 'd0', t: '2024-02-15', v: [0, 1]}]})
  const twice = await cluster.ask('POST', '/document/query', {...space, document_ids: ['d0']})
  expect(twice).toMatchObject({documents: [{t: '2024-01-15T00:00:00Z'}, {t: '2024-02-15T00:00:00Z'}]})
})
