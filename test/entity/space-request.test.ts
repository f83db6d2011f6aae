import {describe, expect, test} from 'vitest'
import {planSpace, type SpaceRequest, spaceFault} from '../../src/entity/space-request.js'

const vector = {name: 'v', type: 'vector', dimension: 8, index: {name: 'gamma', type: 'FLAT'}}
const limits = {limitedReplicaNum: false}
const request = (more: Readonly<Record<string, unknown>> = {}): SpaceRequest => ({name: 's', fields: [vector], ...more})
const withFields = (...fields: unknown[]) => request({fields: [...fields, vector]})
const withVector = (more: Readonly<Record<string, unknown>>) => request({fields: [{...vector, ...more}]})
const withIndex = (index: unknown) => withVector({index})
const params = (type: string, values: Readonly<Record<string, unknown>>) => withIndex({name: 'g', type, params: values})

const k = {name: 'k', type: 'string'}
const n = {name: 'n', type: 'long'}
const t = {name: 't', type: 'date'}
const withIndexes = (...indexes: unknown[]) => request({fields: [k, n, t, vector], indexes})
const withRule = (rule: unknown, more: Readonly<Record<string, unknown>> = {}) =>
  request({fields: [k, t, vector], partition_rule: rule, ...more})
const range = (name: unknown, value: unknown) => ({name, value})
const ranges = (...list: unknown[]) => withRule({type: 'RANGE', field: 't', ranges: list})

describe('spaceFault accepts', () => {
  test.each<[string, SpaceRequest]>([
    ['one vector field', request()],
    ...[
      'text',
      'keyword',
      'string',
      'date',
      'integer',
      'long',
      'float',
      'double',
      'stringArray',
      'StringArray',
      'string_array',
    ].map((type): [string, SpaceRequest] => [`a ${type}`, withFields({name: 'f', type})]),
    ...['FLAT', 'HNSW', 'IVFFLAT', 'IVFPQ', 'IVFRABITQ', 'DISKANN_STATIC', 'DISKANN'].map(
      (type): [string, SpaceRequest] => [`an index ${type}`, withIndex({name: 'g', type})],
    ),
    ...['SCALAR', 'INVERTED', 'BITMAP'].map((type): [string, SpaceRequest] => [
      `an index ${type} on a scalar`,
      withFields({...k, index: {name: 'i', type}}),
    ]),
    ['two inline indexes without names', withFields({...k, index: {type: 'SCALAR'}}, {...n, index: {type: 'SCALAR'}})],
    ['an empty metric', params('FLAT', {metric_type: ''})],
    ['an unknown parameter', params('FLAT', {anything: 'x'})],
    ['nlinks at its lower bound', params('HNSW', {nlinks: 8})],
    ['nlinks at its upper bound', params('HNSW', {nlinks: 96})],
    ['nlinks of 0, the default', params('HNSW', {nlinks: 0})],
    ['efConstruction at its bounds', params('HNSW', {efConstruction: 1024})],
    ['ncentroids with enough training', params('IVFPQ', {ncentroids: 256, training_threshold: 256, nprobe: 256})],
    ['the fewest centroids that train', params('IVFFLAT', {ncentroids: 7})],
    ['a composite index', withIndexes({name: 'c', type: 'COMPOSITE', field_names: ['k', 'n']})],
    [
      'composites of the same fields in another order',
      withIndexes(
        {name: 'c', type: 'COMPOSITE', field_names: ['k', 'n']},
        {name: 'd', type: 'COMPOSITE', field_names: ['n', 'k']},
      ),
    ],
    [
      'a composite over an indexed field',
      withIndexes(
        {name: 'i', type: 'SCALAR', field_name: 'k'},
        {name: 'c', type: 'COMPOSITE', field_names: ['k', 'n']},
      ),
    ],
    [
      'a vector index in the list `indexes`',
      request({fields: [{...vector, index: undefined}], indexes: [{name: 'g', type: 'HNSW', field_name: 'v'}]}),
    ],
    ['null for indexes', request({indexes: null})],
    ['null for the rule', request({partition_rule: null})],
    ['the type short', withFields({name: 'k', type: 'short'})],
    ['the type byte', withFields({name: 'k', type: 'byte'})],
    ['a format for a date field', withFields({...t, format: 'anything'})],
    ['a normalised vector', withVector({format: 'normalization'})],
    ['a normal vector', withVector({format: 'normal'})],
    ['a vector with the format "no"', withVector({format: 'no'})],
    ['a store type', withVector({store_type: 'MemoryOnly', store_param: {cache_size: 1}})],
    ['the dimension divided into subvectors', params('IVFPQ', {nsubvector: 4, nbits_per_idx: 8})],
    ['-1 for the default number of subvectors', params('IVFPQ', {nsubvector: -1, hnsw: {nlinks: -1}})],
    ['an odd dimension whose half divides it', request({fields: [{...vector, dimension: 3, index: {type: 'IVFPQ'}}]})],
    ['codes of 1 to 9 bits', params('IVFRABITQ', {nb_bits: 9, qb: 0})],
    ['HNSW in memory', withVector({store_type: 'MemoryOnly', index: {type: 'HNSW'}})],
    ['IVFFLAT on disk', withVector({store_type: 'RocksDB', index: {type: 'IVFFLAT'}})],
    ['FLAT on disk', withVector({store_type: 'RocksDB'})],
    ['the largest dimension', withVector({dimension: 20_000})],
    ['unknown keys', withFields({...k, anything: {a: 1}})],
    ['1024 partitions', request({partition_num: 1_024})],
    [
      '128 fields with an index',
      request({
        fields: [...Array.from({length: 128}, (_, at) => ({name: `f${at}`, type: 'integer'})), vector],
        indexes: Array.from({length: 128}, (_, at) => ({name: `i${at}`, type: 'INVERTED', field_name: `f${at}`})),
      }),
    ],
    ['ranges by dates', ranges(range('a', '2024-01-01'), range('b', '2024-02-01'))],
    ['ranges by seconds', ranges(range('a', '100'), range('b', '200'))],
    ['a negative partition number', request({partition_num: -3})],
  ])('%s', (_, given) => expect(spaceFault(given, limits)).toBeNull())
})

describe('spaceFault refuses', () => {
  test.each<[string, SpaceRequest, string]>([
    ['an empty name', request({name: ''}), 'space name can not set empty string'],
    ['a name that begins with a digit', request({name: '1s'}), 'space name : 1s can not start with num'],
    ['a name with a hyphen', request({name: 'a-b'}), 'can not has char'],
    ['1025 partitions', request({partition_num: 1_025}), 'partition_num:[1025] should not exceed 1024'],
    [
      '65 vector fields',
      request({fields: Array.from({length: 65}, (_, at) => ({...vector, name: `v${at}`, index: {type: 'FLAT'}}))}),
      '65 vector fields, but a space has at most 64',
    ],
    [
      '1023 scalar fields',
      withFields(...Array.from({length: 1_023}, (_, at) => ({name: `f${at}`, type: 'integer'}))),
      '1023 scalar fields, but a space has at most 1022',
    ],
    [
      '129 fields with an index',
      withFields(
        ...Array.from({length: 129}, (_, at) => ({name: `f${at}`, type: 'integer', index: {type: 'INVERTED'}})),
      ),
      '129 fields have an index for filters, but a space has at most 128',
    ],
    [
      '129 indexes that have an empty field_names beside their field',
      request({
        fields: [...Array.from({length: 129}, (_, at) => ({name: `f${at}`, type: 'integer'})), vector],
        indexes: Array.from({length: 129}, (_, at) => ({
          name: `i${at}`,
          type: 'INVERTED',
          field_name: `f${at}`,
          field_names: [],
        })),
      }),
      '129 fields have an index for filters',
    ],
    ['a dynamic string', withFields({...k, dynamic: true}), 'only type json can'],
    ['a nullable that is a text', withFields({...k, nullable: 'yes'}), 'nullable should be true or false'],
    ['a request without fields', request({fields: undefined}), 'fields should be a list'],
    ['an empty list of fields', request({fields: []}), 'at least one field'],
    ['fields that are an object', request({fields: {v: 1}}), 'fields should be a list'],
    ['a field that is a string', withFields('k'), 'fields[0] should be an object'],
    ['a field that is null', withFields(null), 'fields[0] should be an object'],
    ['a field without a name', withFields({type: 'string'}), 'fields[0] name can not be empty'],
    ['a field named by a number', withFields({name: 1, type: 'string'}), 'fields[0] name can not be empty'],
    ['the field _id', withFields({name: '_id', type: 'string'}), 'field name [_id] is reserved'],
    ['the field __proto__', withFields({name: '__proto__', type: 'string'}), 'field name [__proto__] is reserved'],
    ['the field _score', withFields({name: '_score', type: 'string'}), 'field name [_score] is reserved'],
    ['a field name with half a surrogate pair', withFields({name: '\ud800', type: 'string'}), 'is not valid text'],
    ['two fields of the same name', withFields(k, k), 'field name [k] can not be duplicate'],
    ['a field without a type', withFields({name: 'k'}), 'field [k] type should be a string'],
    ['the type int', withFields({name: 'k', type: 'int'}), 'space invalid field type: int'],
    ['the type Vector', withFields({name: 'k', type: 'Vector'}), 'space invalid field type: Vector'],
    [
      'a vector without a dimension',
      withVector({dimension: undefined}),
      'dimension should be an integer larger than 0',
    ],
    ['dimension 0', withVector({dimension: 0}), 'dimension should be an integer'],
    ['dimension -1', withVector({dimension: -1}), 'dimension should be an integer'],
    ['dimension 1.5', withVector({dimension: 1.5}), 'dimension should be an integer'],
    ['dimension "8"', withVector({dimension: '8'}), 'dimension should be an integer'],
    ['dimension 20001', withVector({dimension: 20_001}), 'should not exceed 20000'],
    ['a dimension on a string field', withFields({...k, dimension: 3}), 'type:[STRING] can not set dimension'],
    ['a dimension on a date field', withFields({...t, dimension: 3}), 'type:[DATE] can not set dimension'],
    ['a format on a string field', withFields({...k, format: 'x'}), 'type:[STRING] can not set format'],
    ['a format on a long field', withFields({...n, format: 'x'}), 'type:[LONG] can not set format'],
    ['a date format that is a number', withFields({...t, format: 1}), 'format should be a string'],
    ['an unknown vector format', withVector({format: 'l2'}), 'format:[l2] should be'],
    ['an unknown store type', withVector({store_type: 'Disk'}), 'store_type:[Disk] should be'],
    ['a store parameter that is a string', withVector({store_param: 'x'}), 'store_param should be an object'],
    ['an index that is a string', withVector({index: 'FLAT'}), 'field [v] index should be an object'],
    ['an index without a type', withIndex({name: 'g'}), 'index type is null'],
    ['an index with an empty type', withIndex({name: 'g', type: ''}), 'index type is null'],
    ['an index name that is a number', withIndex({name: 1, type: 'FLAT'}), 'index name should be a string'],
    ['an index type in lower case', withIndex({type: 'flat'}), 'index type not support: flat'],
    ...['INVERTED_LIST', 'SSG', 'SCANN', 'IVFPQ_RELAYOUT', 'GPU_IVFPQ', 'IVFPQFastScan', '7'].map(
      (type): [string, SpaceRequest, string] => [
        `an index ${type}`,
        withIndex({type}),
        `index type not support: ${type}`,
      ],
    ),
    ['binary vectors of 12 bits', withVector({dimension: 12, index: {type: 'BINARYIVF'}}), 'should be a multiple of 8'],
    ['parameters that are a list', withIndex({type: 'FLAT', params: [1]}), 'index params should be an object'],
    [
      'the metric L1',
      params('FLAT', {metric_type: 'L1'}),
      'index params metric_type not support: L1, should be L2 or InnerProduct or Cosine',
    ],
    ['a metric that is a number', params('FLAT', {metric_type: 1}), 'metric_type not support: 1'],
    ['nlinks 7', params('HNSW', {nlinks: 7}), 'index params nlinks:7 should in [8, 96]'],
    ['nlinks 97', params('HNSW', {nlinks: 97}), 'index params nlinks:97 should in [8, 96]'],
    ['nlinks as text', params('HNSW', {nlinks: '32'}), 'index params nlinks should be an integer'],
    ['nlinks 8.5', params('HNSW', {nlinks: 8.5}), 'index params nlinks should be an integer'],
    ['efConstruction 15', params('HNSW', {efConstruction: 15}), 'index params efConstruction:15 should in [16, 1024]'],
    ['efConstruction 1025', params('HNSW', {efConstruction: 1_025}), 'should in [16, 1024]'],
    ...['IVFPQ', 'IVFFLAT', 'IVFRABITQ'].flatMap((type): [string, SpaceRequest, string][] => [
      [`${type} ncentroids -1`, params(type, {ncentroids: -1}), 'index params ncentroids:-1 should in [1, 262144]'],
      [`${type} ncentroids 262145`, params(type, {ncentroids: 262_145}), 'should in [1, 262144]'],
      [
        `${type} with a training threshold below ncentroids`,
        params(type, {ncentroids: 512, training_threshold: 511}),
        `${type} training_threshold:[511] should more than ncentroids:[512]`,
      ],
      [
        `${type} with a training threshold below 256`,
        params(type, {training_threshold: 255}),
        `${type} training_threshold:[255] should more than [256]`,
      ],
      [
        `${type} with too few centroids for the smallest training threshold`,
        params(type, {ncentroids: 6}),
        `${type} training_threshold:[234] should more than [256]; by default it is 39 times ncentroids`,
      ],
      [
        `${type} with nprobe above ncentroids`,
        params(type, {ncentroids: 256, nprobe: 257}),
        `${type} nprobe:[257] should less than ncentroids:[256]`,
      ],
      [
        `${type} with nprobe but without ncentroids`,
        params(type, {nprobe: 1}),
        `${type} nprobe:[1] should less than ncentroids:[0]`,
      ],
      [`${type} with nprobe below 0`, params(type, {nprobe: -1}), 'should not be less than 0'],
      [
        `${type} with a training threshold that is a string`,
        params(type, {training_threshold: '256'}),
        'training_threshold should be an integer',
      ],
    ]),
    [
      'subvectors that do not divide the dimension',
      params('IVFPQ', {nsubvector: 3}),
      'field[v] Dimension [8] cannot divide by nsubvector [3]',
    ],
    [
      'a dimension that half of it does not divide',
      request({fields: [{...vector, dimension: 5, index: {type: 'IVFPQ'}}]}),
      'field[v] Dimension [5] cannot divide by nsubvector [2]',
    ],
    ['nsubvector -2', params('IVFPQ', {nsubvector: -2}), 'invalid nsubvector =-2'],
    ['nsubvector as text', params('IVFPQ', {nsubvector: '4'}), 'invalid nsubvector =4'],
    ['nbits_per_idx -2', params('IVFPQ', {nbits_per_idx: -2}), 'invalid nbits_per_idx =-2'],
    [
      'a rotation into parts that do not fit',
      params('IVFPQ', {opq: {nsubvector: 3}}),
      'cannot divide by opq nsubvector',
    ],
    ['a coarse graph with nlinks -2', params('IVFPQ', {hnsw: {nlinks: -2}}), 'invalid nlinks =-2'],
    ['codes of 0 bits', params('IVFRABITQ', {nb_bits: 0}), 'invalid nb_bits =0 should be integer in [1, 9]'],
    ['codes of 10 bits', params('IVFRABITQ', {nb_bits: 10}), 'invalid nb_bits =10 should be integer in [1, 9]'],
    ['queries of 9 bits', params('IVFRABITQ', {qb: 9}), 'invalid qb =9 should be integer in [0, 8]'],
    ['queries of -1 bits', params('IVFRABITQ', {qb: -1}), 'invalid qb =-1 should be integer in [0, 8]'],
    [
      'HNSW on disk',
      withVector({store_type: 'RocksDB', index: {type: 'HNSW'}}),
      'field[v] HNSW can only work in memory only mode',
    ],
    [
      'IVFFLAT in memory',
      withVector({store_type: 'MemoryOnly', index: {type: 'IVFFLAT'}}),
      'field[v] IVFFLAT should use RocksDB, now store_type = MemoryOnly',
    ],
    [
      'the same in the list `indexes`',
      request({
        fields: [{...vector, index: undefined, store_type: 'RocksDB'}],
        indexes: [{name: 'g', type: 'HNSW', field_name: 'v'}],
      }),
      'indexes[0] field[v] HNSW can only work in memory only mode',
    ],
    [
      'a scalar index on a vector field',
      withIndex({type: 'SCALAR'}),
      'field [v] is a vector field, scalar index type [SCALAR] is not allowed',
    ],
    [
      'a vector index on a string field',
      withFields({...k, index: {type: 'HNSW'}}),
      'field [k] is a scalar field, index type [HNSW] is not allowed',
    ],
    [
      'a composite index inside a field',
      withFields({...k, index: {type: 'COMPOSITE'}}),
      'COMPOSITE can only be set in indexes',
    ],
    [
      'two inline indexes of the same name',
      withFields({...k, index: {name: 'i', type: 'SCALAR'}}, {...n, index: {name: 'i', type: 'SCALAR'}}),
      'index name can not be duplicate',
    ],
    [
      'a vector field without an index',
      request({fields: [k, {...vector, index: undefined}]}),
      'space vector field index should not be empty',
    ],
    [
      'a space that has only a scalar index',
      request({fields: [{...k, index: {type: 'SCALAR'}}]}),
      'space vector field index should not be empty',
    ],
    ['indexes that are an object', request({indexes: {}}), 'indexes should be a list'],
    ['an entry of `indexes` that is a string', withIndexes('x'), 'indexes[0] should be an object'],
    [
      'an entry of `indexes` without a name',
      withIndexes({type: 'SCALAR', field_name: 'k'}),
      'indexes[0] name can not be empty',
    ],
    [
      'an entry of `indexes` without a type',
      withIndexes({name: 'i', field_name: 'k'}),
      'indexes[0] index type is null',
    ],
    [
      'an entry of `indexes` without a field',
      withIndexes({name: 'i', type: 'SCALAR'}),
      'indexes[0] requires field_name to be set',
    ],
    [
      'an entry of `indexes` for an unknown field',
      withIndexes({name: 'i', type: 'SCALAR', field_name: 'x'}),
      'indexes[0] field[x] not found in fields',
    ],
    [
      'an entry of `indexes` whose field is a number',
      withIndexes({name: 'i', type: 'SCALAR', field_name: 7}),
      'field[7] not found',
    ],
    [
      'an entry of `indexes` with a scalar type on a vector field',
      withIndexes({name: 'i', type: 'BITMAP', field_name: 'v'}),
      'field[v] is a vector field, scalar index types are not allowed',
    ],
    [
      'an entry of `indexes` with a vector type on a string field',
      withIndexes({name: 'i', type: 'FLAT', field_name: 'k'}),
      'field[k] is a scalar field, use scalar index types instead',
    ],
    [
      'a second index on the vector field',
      withIndexes({name: 'i', type: 'HNSW', field_name: 'v'}),
      'indexes[0] field[v] index duplicated',
    ],
    [
      'two indexes on the same field',
      withIndexes({name: 'i', type: 'SCALAR', field_name: 'k'}, {name: 'j', type: 'BITMAP', field_name: 'k'}),
      'indexes[1] field[k] index duplicated',
    ],
    [
      'two indexes of the same name',
      withIndexes({name: 'i', type: 'SCALAR', field_name: 'k'}, {name: 'i', type: 'SCALAR', field_name: 'n'}),
      'indexes[1] index name can not be duplicate',
    ],
    [
      'an index with the name of an inline index',
      withIndexes({name: 'gamma', type: 'SCALAR', field_name: 'k'}),
      'can not be duplicate',
    ],
    [
      'an index with both field_name and field_names',
      withIndexes({name: 'i', type: 'SCALAR', field_name: 'k', field_names: ['n']}),
      'can not be set together',
    ],
    [
      'a composite index of one field',
      withIndexes({name: 'c', type: 'COMPOSITE', field_names: ['k']}),
      'requires at least 2 fields, got 1',
    ],
    [
      'a composite index of no fields',
      withIndexes({name: 'c', type: 'COMPOSITE'}),
      'requires at least 2 fields, got 0',
    ],
    [
      'a composite index whose fields are a string',
      withIndexes({name: 'c', type: 'COMPOSITE', field_names: 'k,n'}),
      'requires at least 2 fields, got 0',
    ],
    [
      'a composite index that has a field twice',
      withIndexes({name: 'c', type: 'COMPOSITE', field_names: ['k', 'k']}),
      'duplicate field[k] in field_names',
    ],
    [
      'a composite index with a vector field',
      withIndexes({name: 'c', type: 'COMPOSITE', field_names: ['k', 'v']}),
      'field[v] is a vector field, composite index only supports scalar fields',
    ],
    [
      'a composite index with an unknown field',
      withIndexes({name: 'c', type: 'COMPOSITE', field_names: ['k', 'x']}),
      'field[x] not found in fields',
    ],
    [
      'a composite index with field_name',
      withIndexes({name: 'c', type: 'COMPOSITE', field_name: 'k'}),
      'takes field_names',
    ],
    [
      'two composite indexes of the same fields in the same order',
      withIndexes(
        {name: 'c', type: 'COMPOSITE', field_names: ['k', 'n']},
        {name: 'd', type: 'COMPOSITE', field_names: ['k', 'n']},
      ),
      'index duplicated',
    ],
    ['a partition rule that is a string', withRule('RANGE'), 'partition_rule should be an object'],
    [
      'a partition rule of another type than RANGE',
      withRule({type: 'HASH'}),
      'now only support partition type of RANGE',
    ],
    [
      'a partition rule without a field',
      withRule({type: 'RANGE', ranges: [range('a', '1')]}),
      'partition field [] not in space fields',
    ],
    [
      'a partition rule on an unknown field',
      withRule({type: 'RANGE', field: 'x', ranges: []}),
      'partition field [x] not in space fields',
    ],
    [
      'a partition rule on a string field',
      withRule({type: 'RANGE', field: 'k', ranges: []}),
      'currently only partition field with DATE data type are supported',
    ],
    ['a partition rule without ranges', ranges(), 'ranges can not be empty'],
    [
      'a partition rule with 1025 ranges',
      ranges(...Array.from({length: 1_025}, (_, i) => range(`r${i}`, String(i)))),
      'should not exceed 1024',
    ],
    [
      'more than 16384 partitions in total',
      withRule(
        {type: 'RANGE', field: 't', ranges: Array.from({length: 17}, (_, i) => range(`r${i}`, String(i)))},
        {partition_num: 1_000},
      ),
      'partitions:[17000] should not exceed 16384',
    ],
    ['a range without a name', ranges(range('', '1')), 'ranges[0] name can not be empty'],
    ['a range without a value', ranges(range('a', '')), 'ranges[0] value can not be empty'],
    ['a range value that is a number', ranges(range('a', 1)), 'ranges[0] value can not be empty'],
    ['a range that is a string', ranges('a'), 'ranges[0] name can not be empty'],
    [
      'two ranges of the same name',
      ranges(range('a', '1'), range('a', '2')),
      'range partition name [a] can not be duplicate',
    ],
    ['a range value that is not a date', ranges(range('a', 'soon')), 'can not be parsed as date'],
    [
      'two ranges of the same value',
      ranges(range('a', '1'), range('b', '1')),
      'range partition value needs to be increasing',
    ],
    [
      'range values that decrease',
      ranges(range('a', '2024-02-01'), range('b', '2024-01-01')),
      'range partition value needs to be increasing',
    ],
  ])('%s', (_, given, text) => expect(spaceFault(given, limits)).toContain(text))

  test.each([1, 2])('%d replicas if the cluster requires at least 3', (replica_num) => {
    expect(spaceFault(request({replica_num}), {limitedReplicaNum: true})).toContain('should not be less than 3')
  })
})

describe('planSpace', () => {
  test('fills in every default', () => {
    expect(planSpace(request())).toMatchObject({
      resource_name: 'default',
      partition_num: 1,
      replica_num: 3,
      refresh_interval: 1000,
      enable_id_cache: false,
      enable_realtime: false,
      partitionNames: [''],
    })
  })

  test('names unnamed indexes after their field and type, and puts inline indexes before the others', () => {
    const plan = planSpace(
      request({
        fields: [{...k, index: {type: 'BITMAP'}}, n, vector],
        indexes: [{name: 'i', type: 'SCALAR', field_name: 'n'}],
      }),
    )
    expect(plan.indexes).toEqual([
      {name: '__idx__k_BITMAP', type: 'BITMAP', field_name: 'k'},
      {name: 'gamma', type: 'FLAT', field_name: 'v'},
      {name: 'i', type: 'SCALAR', field_name: 'n'},
    ])
    expect(plan.space_properties).toMatchObject({
      k: {field_type: 4, type: 'string', option: 5},
      n: {field_type: 1, type: 'long'},
      v: {field_type: 5, dimension: 8, option: 1},
    })
  })

  test('keeps the fields as the client wrote them', () => {
    const fields = [{...k, anything: {b: 1, a: 2}}, vector]
    expect(planSpace(request({fields})).fields).toBe(fields)
  })
})

test.each<[string, (value: unknown) => SpaceRequest]>([
  ['store_type', (store_type) => withVector({store_type})],
  ['format', (format) => withVector({format})],
  ['the type of an index', (type) => withIndex({name: 'g', type})],
  ['metric_type', (metric_type) => params('FLAT', {metric_type})],
  ['analyzer', (analyzer) => withFields({...k, index: {type: 'FTS', params: {analyzer}}})],
  ['field_name', (field_name) => withIndexes({name: 'i', type: 'SCALAR', field_name})],
  ['field_names', (name) => withIndexes({name: 'i', type: 'COMPOSITE', field_names: ['k', name]})],
  ['the field of a rule', (field) => withRule({type: 'RANGE', field})],
])('an object as %s is shown as it was sent', (_, requestWith) => {
  expect(spaceFault(requestWith({toString: 1}), limits)).toContain('{"toString":1}')
})
