import {expect, test} from 'vitest'
import type {StoredDocument} from '../../src/entity/document.js'
import type {PartitionId} from '../../src/entity/ids.js'
import {limits} from '../../src/entity/limits.js'
import {PageDocuments} from '../../src/router/page-documents.js'
import type {ReadBody, Scatter} from '../../src/router/scatter.js'
import {makeSpace} from './spaces.js'

test('documents that were deleted or changed during the search are left out if the filter excludes them', async () => {
  const space = makeSpace({n: {type: 'integer'}, s: {type: 'string'}})
  const stored = (id: string, fields: StoredDocument['fields'] = {}): StoredDocument => {
    return {id, docid: 0, fields, vectors: {}}
  }
  const current = new Map([
    ['same', stored('same', {n: 5, s: 'a'})],
    ['changed', stored('changed', {n: 0, s: 'b'})],
    ['by text', stored('by text', {n: 7, s: 'c'})],
  ])
  const asked: unknown[] = []
  const read = async (_space: unknown, partitionId: PartitionId, _method: string, request: ReadBody<'get'>) => {
    asked.push({partitionId, ...request})
    return {documents: request.ids.flatMap((id: string) => current.get(id) ?? []), shown: 9}
  }
  const page = new PageDocuments({read} as unknown as Scatter, {
    space,
    filter: {operator: 'AND', conditions: [{field: 'n', operator: '>', value: 1}]},
    projection: {fields: ['s'], vectors: []},
    loadBalance: 'random',
    context: {} as never,
  })
  const found = ['same', 'changed', 'deleted'].map((id) => ({document: stored(id), score: 1}))
  const ofText = {document: stored('by text'), score: 1}
  const answer = async (shown: number, documents: readonly StoredDocument[]) => {
    await page.noting(
      async () => ({shown}),
      () => documents,
    )(1 as PartitionId)
  }
  await answer(
    7,
    found.map(({document}) => document),
  )
  await answer(6, [ofText.document])
  expect(await page.read([[...found, ofText]])).toEqual({
    hits: [[stored('same', {s: 'a'}), stored('by text', {s: 'c'})].map((document) => ({document, score: 1}))],
    failure: {},
  })
  expect(asked).toEqual([
    {
      partitionId: 1,
      bytesMax: limits.result.max,
      atLeast: 7,
      ids: ['same', 'changed', 'deleted', 'by text'],
      projection: {fields: ['s', 'n'], vectors: []},
    },
  ])
})
