import {expect, test} from 'vitest'
import type {Filter} from '../../src/entity/document.js'
import {isLargeRead, type ReadSize} from '../../src/rpc/call-cost.js'

const among = (count: number): Filter => ({
  operator: 'AND',
  conditions: [{field: 'tag', operator: 'IN', value: Array.from({length: count}, String)}],
})

test.each<[string, boolean, ReadSize]>([
  ['a read by ids', false, {}],
  ['a usual search', false, {queries: 1, topK: 100, filter: among(10)}],
  ['many vectors', true, {queries: 20, topK: 10}],
  ['the last vector of a large search', true, {queries: 1, topK: 10, isPiece: true}],
  ['a deep page', true, {limit: 10, offset: 1_000}],
  ['a long list in a nested filter', true, {limit: 1, filter: {operator: 'OR', conditions: [among(500)]}}],
])('%s is large: %s', (_, isLarge, size) => expect(isLargeRead(size)).toBe(isLarge))
