import {describe, expect, it} from 'vitest'
import {vectorIndexType} from '../../src/engine/index-types/registry.js'
import {metricOf} from '../../src/engine/metric.js'
import {indexedScalars, indexesOf} from '../../src/engine/space-indexes.js'
import {vectorFields} from '../../src/engine/vectors/vector-field.js'
import {indexed, spaceOf, vectorField} from './spaces.js'

describe('vector index types', () => {
  it.each([
    ['HNSW', {}, {kind: 'GRAPH', links: 32, efConstruction: 100}],
    ['HNSW', {nlinks: 16, efConstruction: 200}, {kind: 'GRAPH', links: 16, efConstruction: 200}],
    ['IVFFLAT', {}, {kind: 'LISTS', lists: 2048, isCompressed: false}],
    ['IVFPQ', {ncentroids: '128'}, {kind: 'LISTS', lists: 128, isCompressed: true}],
    ['DISKANN_STATIC', {R: 32}, {kind: 'LISTS', lists: 128, isCompressed: true}],
    ['FLAT', {}, {kind: 'FLAT'}],
  ])('%s with %j is built as %j', (type, params, structure) => {
    expect(vectorIndexType(type).structure(params)).toEqual(structure)
  })
  it.each(['IVFPQ', 'IVFRABITQ', 'DISKANN_STATIC', 'BINARYIVF'])('%s has a note on what serves it', (type) => {
    expect(vectorIndexType(type).note).toBeDefined()
  })
  it.each([
    ['HNSW', {}, {}, {ef: 64}],
    ['HNSW', {}, {efSearch: 100}, {ef: 100}],
    ['HNSW', {efSearch: 200}, {efSearch: 100}, {ef: 200}],
    ['IVFFLAT', {}, {}, {nprobe: 80, lists: 1_024}],
    ['IVFFLAT', {nprobe: 3}, {nprobe: 5}, {nprobe: 3, lists: 1_024}],
    ['IVFFLAT', {nprobe: 3}, {ncentroids: 20}, {ef: 256}],
    ['DISKANN_STATIC', {l_search: 7}, {}, {nprobe: 7, lists: 128}],
    ['IVFPQ', {recall_num: 50}, {}, {nprobe: 80, lists: 1_024, rerank: 50}],
  ])('%s takes its search effort from the request %j, or else from the index %j', (type, request, index, effort) => {
    expect(vectorIndexType(type).effort(request, index)).toEqual(effort)
  })
  it('refuses another type', () => expect(() => vectorIndexType('GPU_IVFPQ')).toThrow(/index type not support/))
})

describe('a vector field', () => {
  it('is FLAT without an index', () => {
    const space = spaceOf([{name: 'bare', type: 'vector', dimension: 4}])
    expect(vectorFields(space)).toMatchObject([{name: 'bare', length: 4, type: 'FLAT', structure: {kind: 'FLAT'}}])
  })
  it('has an element for eight bits with BINARYIVF, whatever its metric_type and format say', () => {
    const space = spaceOf([{...vectorField(64, 'BINARYIVF'), format: 'normalization'}])
    expect(vectorFields(space)).toMatchObject([{length: 8, metric: 'Hamming', isNormalised: false}])
  })
})

describe('the metric of a field', () => {
  it.each([
    ['L2 for HNSW by default', vectorField(4, 'HNSW', {}), 'L2'],
    ['InnerProduct for other types by default', vectorField(4, 'IVFFLAT', {}), 'InnerProduct'],
    ['the metric of the index if it has one', vectorField(4, 'HNSW', {metric_type: 'InnerProduct'}), 'InnerProduct'],
  ])('is %s', (_, field, metric) => expect(metricOf(spaceOf([field]), 'feature')).toBe(metric))
  it('is taken from an index in the list `indexes`', () => {
    const space = spaceOf(
      [{name: 'feature', type: 'vector', dimension: 4}],
      [{name: 'g', type: 'FLAT', field_name: 'feature', params: {metric_type: 'L2'}}],
    )
    expect(metricOf(space, 'feature')).toBe('L2')
  })
})

describe('the indexes of a space', () => {
  const space = spaceOf(
    [
      vectorField(4),
      indexed('a', 'string'),
      {name: 'b', type: 'integer', index: {name: '', type: 'BITMAP'}},
      {name: 'c', type: 'string'},
      {name: 'd', type: 'string'},
    ],
    [
      {name: 'by_a', type: 'INVERTED', field_name: 'a'},
      {name: 'cb', type: 'COMPOSITE', field_names: ['c', 'b']},
    ],
  )
  it('are each listed once', () => {
    expect(indexesOf(space).map(({name}) => name)).toEqual(['by_feature', 'by_a', '__idx__b_BITMAP', 'cb'])
  })
  it('include the fields of a composite index', () =>
    expect([...indexedScalars(space)].sort()).toEqual(['a', 'b', 'c']))
})
