import {expect, test} from 'vitest'
import type {Metadata} from '../../src/admin/session/records/metadata.js'
import {documentFields} from '../../src/admin/topics/documents/document-schema.js'
import {createSpace} from '../../src/admin/topics/entities/requests.js'
import {separateIndexes} from '../../src/admin/topics/entities/space-definition.js'
import {MigrationPlan, planSpaces} from '../../src/admin/topics/migration/migration-plan.js'
import {targetSpace} from '../../src/admin/topics/migration/target-space.js'
import type {Space} from '../../src/entity/space.js'
import {planSpace} from '../../src/entity/space-request.js'

const fields = [
  {name: 'at', type: 'date', nullable: true},
  {name: 'n', type: 'long'},
  {name: 'v', type: 'vector', dimension: 4, format: 'normalization', index: {name: '', type: 'FLAT'}},
]
const indexes = [{name: 'both', type: 'COMPOSITE', field_names: ['at', 'n']}]
const partition_rule = {
  type: 'RANGE',
  field: 'at',
  ranges: ['2025', '2026'].map((name) => ({name, value: `${name}-01-01`})),
}
const definition = {fields, indexes, partition_rule, partition_num: 2, replica_num: 3}
const {partitionNames, ...planned} = planSpace({name: 'old', ...definition})
const record = {id: 7, version: 2, ...planned} as unknown as Space
const bodyOf = (printed: unknown) => createSpace({db: 'db', space: 'new'}, JSON.stringify(printed)).body

test.each([
  ['a record', record],
  ['space show', {apiVersion: 'vearchctl/v1', data: [{fields: 3, record}]}],
  ...[2, 4].map((partition_num): [string, object] => {
    const schema = {fields, indexes: record.indexes}
    const partitions = partitionNames.map((name) => ({name}))
    return [
      `a description that counts ${partition_num} partitions`,
      {code: 0, data: {schema, partitions, partition_rule, partition_num, replica_num: 3}},
    ]
  }),
])('%s gives the definition of the space under another name', (_, printed) => {
  expect(bodyOf(printed)).toMatchObject({...definition, name: 'new'})
  expect(Object.keys(Object(bodyOf(printed)))).not.toContain('partitions')
})

test('space schema gives the fields and each index once', () => {
  const data = fields.map((field) => ({definition: field, indexes: field.name === 'v' ? [] : separateIndexes(record)}))
  expect(bodyOf({data})).toEqual({name: 'new', fields, indexes})
})

test('a table is refused with the flag that prints the whole', () => {
  expect(() => createSpace({db: 'db', space: 'new'}, 'FIELD   TYPE   DIMENSION\nv   vector   4')).toThrow(
    expect.objectContaining({hint: 'print it with -o json'}),
  )
})

test('a migration replaces an index type that we lack, keeps its metric, and says so', () => {
  const index = {name: 'g', type: 'GPU_IVFPQ', params: {metric_type: 'L2', nsubvector: 64}}
  const space = {
    ...record,
    fields: [{name: 'v', type: 'vector', dimension: 4, index}],
    indexes: [{...index, field_name: 'v'}],
  }
  const {definition, differences} = targetSpace(
    space,
    {servers: new Map(), cordons: new Map()},
    {isOfVearch: true, replicas: 3},
  )
  expect([definition.fields[0]?.index, definition.indexes, differences]).toEqual([
    {name: 'g', type: 'IVFPQ', params: {metric_type: 'L2'}},
    undefined,
    ['index g is IVFPQ instead of GPU_IVFPQ'],
  ])
})

const indexOn = (field_name: string) => ({name: field_name, type: 'INVERTED', field_name, field_names: []})

test('a migration tells indexes with an empty field_names apart', () => {
  const cluster = (...indexed: string[]) => {
    const value = {...record, db_id: 1, partitions: [], indexes: [...(record.indexes ?? []), ...indexed.map(indexOn)]}
    return {
      ...{dbs: new Map([[1, {value: {name: 'db'}}]]), dbIds: new Map([['db', {}]]), spaces: new Map([[7, {value}]])},
      ...{servers: new Map(), cordons: new Map(), aliases: new Map(), members: new Map(), startedServers: new Map()},
      ...{failServers: new Map(), others: [], keys: {spaceConfig: () => ''}},
    } as unknown as Metadata
  }
  const plan = new MigrationPlan(cluster('at', 'n'), cluster('at'), {})
  planSpaces(plan, {names: [], replicas: null})
  expect(plan.changes.map(({step}) => step)).toEqual(['add index n to db/old'])
})

test('the commands for documents see an index with an empty field_names', () => {
  const [at, n] = documentFields(fields, [indexOn('n')])
  expect([at?.isIndexed, n?.isIndexed]).toEqual([false, true])
})
