import {expect, test} from 'vitest'
import {createSpace} from '../../src/admin/topics/entities/requests.js'
import {separateIndexes} from '../../src/admin/topics/entities/space-definition.js'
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
