import {describe, expect, it} from 'vitest'
import type {EngineStatus, IndexStatus} from '../../src/engine/engine.js'
import {type IndexingState, indexDue, isRested, shouldBuild} from '../../src/engine/index-policy.js'
import {spaceOf, vectorField} from './spaces.js'

const state: IndexingState = {
  documents: 100_000,
  indexed: 99_000,
  obsolete: 0,
  wasWasteful: false,
  trainingThreshold: 0,
  automatic: true,
  refreshIntervalMs: 1000,
  quiet: false,
  rested: true,
}

describe('shouldBuild', () => {
  it.each<[string, Partial<IndexingState>, boolean]>([
    ['returns false for a small unindexed part while documents are still written', {}, false],
    ['returns true if a tenth of all documents is not indexed', {indexed: 90_000}, true],
    [
      'returns false if a tenth of all documents is not indexed but the space is small',
      {documents: 1_000, indexed: 0},
      false,
    ],
    ['returns true for the first 5,000 documents', {documents: 5_000, indexed: 0}, true],
    [
      'returns true for 50,000 documents without an index, however large the space is',
      {documents: 10_000_000, indexed: 9_950_000},
      true,
    ],
    ['returns true when writes have stopped', {quiet: true}, true],
    [
      'returns false for a few documents without an index in a large space, even if writes have stopped',
      {indexed: 99_950, quiet: true},
      false,
    ],
    [
      'returns true for one document without an index in a small space if writes have stopped',
      {documents: 10_000, indexed: 9_999, quiet: true},
      true,
    ],
    [
      'returns false for one document without an index in a small space soon after the last build',
      {documents: 10_000, indexed: 9_999, quiet: true, rested: false},
      false,
    ],
    [
      'returns true for a tenth without an index when writes have stopped, even soon after the last build',
      {documents: 10_000, indexed: 9_000, quiet: true, rested: false},
      true,
    ],
    ['returns true if a third of all rows is of deleted documents', {indexed: 100_000, obsolete: 54_000}, true],
    ['returns false if fewer are', {indexed: 100_000, obsolete: 50_000}, false],
    ['returns false if they take little space', {documents: 0, indexed: 0, obsolete: 999}, false],
    ['returns false if all documents are indexed', {indexed: 100_000, quiet: true}, false],
    ['returns false below the training threshold', {indexed: 0, quiet: true, trainingThreshold: 100_001}, false],
    ['returns false if the refresh interval of the space is negative', {indexed: 0, refreshIntervalMs: -1}, false],
    ['returns false if the index is built only on request', {indexed: 0, automatic: false}, false],
  ])('%s', (_, change, expected) => expect(shouldBuild({...state, ...change})).toBe(expected))

  const churn = {...state, documents: 40_000, indexed: 20_000, obsolete: 40_000, rested: false, wasWasteful: true}
  it.each<[string, Partial<IndexingState>, boolean]>([
    ['waits', {}, false],
    ['builds after a rest', {rested: true}, true],
    ['builds the first time', {wasWasteful: false}, true],
    ['builds if searches scan too many documents', {documents: 70_000}, true],
    ['builds if there are very many obsolete rows', {obsolete: 200_000}, true],
  ])('while the same documents are replaced again and again, %s', (_, change, expected) =>
    expect(shouldBuild({...churn, ...change})).toBe(expected),
  )
})

it('builds for a short tail take a fiftieth of the time, and wait a minute at most', () => {
  expect([isRested(0, 0), isRested(200, 9_999), isRested(200, 10_000)]).toEqual([true, false, true])
  expect([isRested(100_000, 59_999), isRested(100_000, 60_000)]).toEqual([false, true])
})

describe('indexDue', () => {
  const status = (documents: number, indexed: number, indexStatus: IndexStatus = 0): EngineStatus => ({
    documents,
    indexed,
    indexStatus,
    indexes: {},
    bytesOnDisk: 0,
    isOutdated: false,
    obsolete: 0,
  })
  const last = {rested: true, wasWasteful: false}

  it('returns true when the status has not changed between two calls', () => {
    const due = indexDue(spaceOf([vectorField(4, 'HNSW')]))
    expect([status(10, 0), status(20, 0), status(20, 0)].map((at) => due(at, last))).toEqual([false, false, true])
  })
  it('returns false while a build runs', () => {
    const due = indexDue(spaceOf([vectorField(4, 'HNSW')]))
    expect([status(20_000, 0, 1), status(20_000, 0, 1)].map((at) => due(at, last))).toEqual([false, false])
  })
  it('returns false for a static index', () => {
    const due = indexDue(spaceOf([vectorField(4, 'DISKANN_STATIC')]))
    expect([status(20_000, 0), status(20_000, 0)].map((at) => due(at, last))).toEqual([false, false])
  })
  it('returns false until there are enough documents to train an inverted file', () => {
    const due = indexDue(spaceOf([vectorField(4, 'IVFFLAT', {ncentroids: 100})]))
    expect([status(19_999, 0), status(20_000, 0)].map((at) => due(at, last))).toEqual([false, true])
  })
})
