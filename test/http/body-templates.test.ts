/** Searches that differ only in their vector are read once. Each must be the request that it would be without that. */
import {Buffer} from 'node:buffer'
import * as fc from 'fast-check'
import {expect, test} from 'vitest'
import {base64OfFloats} from '../../src/entity/base64-vector.js'
import {FloatList} from '../../src/entity/float-list.js'
import {parseJsonBody} from '../../src/http/json-body.js'
import {BodyTemplates} from '../../src/http/json-vectors.js'
import {searchRequest, searchWith} from '../../src/http/routes/router-bodies.js'
import {filterOf, type SearchRequest} from '../../src/router/search-request.js'
import {property} from '../harness/property.js'
import {makeSpace} from '../router/spaces.js'

const place = {list: 'vectors', key: 'feature'}
const templates = new BodyTemplates(place)

function withTemplate(bytes: Buffer): SearchRequest {
  const {body, vector} = templates.parse(bytes)
  return vector === undefined ? searchRequest(body) : searchWith(body as object, vector)
}

function outcome(read: () => SearchRequest): unknown {
  try {
    const request = read()
    return {...request, vectors: request.vectors.map((one) => ({...one, feature: FloatList.asWritten(one.feature)}))}
  } catch (thrown) {
    return String(thrown)
  }
}

/** `V` is the place of a vector. */
const members = fc.constantFrom(
  ...['"vectors":[{"field":"v","feature":V}]', '"vectors":[{"feature":V,"min_score":1},{"document_id":"a"}]'],
  ...['"vectors":[{"feature":V},{"feature":V}]', '"vectors":[{"feature":V,"Feature":[1]}]', '"vectors":[{"field":V}]'],
  ...['"Vectors":[{"feature":[2]}]', '"texts":[{"text":V}]', '"vectors":[{"feature":V,"feature":"a"}]'],
  ...['"limit":3', '"limit":4', '"limit":"x"', '"db_name":"北京"', '"explain":true', '"limt":1', '"sort":V', '1'],
  '"filters":{"operator":"AND","conditions":[{"field":"n","operator":"<","value":9007199254740993}]}',
)
const floats = fc.array(fc.integer({min: -9, max: 9}), {minLength: 60, maxLength: 64})
const vector = fc.oneof(
  floats.map((numbers) => JSON.stringify(numbers)),
  floats.map((numbers) => `"${base64OfFloats(Float32Array.from(numbers))}"`),
)

property(
  'a search is read in the same way with and without a template',
  [fc.array(members, {minLength: 1, maxLength: 3}), fc.array(vector, {minLength: 2, maxLength: 3})],
  (members, vectors) => {
    for (const vector of vectors) {
      const bytes = Buffer.from(`{${members.join().replaceAll('V}', `${vector}}`).replace(/:V\b/g, `:${vector}`)}}`)
      expect(outcome(() => withTemplate(bytes))).toEqual(outcome(() => searchRequest(parseJsonBody(bytes))))
    }
  },
)

const bodyWith = (first: number, more = '') => Buffer.from(`{"vectors":[{"feature":[${first},2,3,4,5,6,7,8]}]${more}}`)

test('bodies share a template unless they are long, or many others came between them', () => {
  const own = new BodyTemplates(place)
  const templateOf = (first: number, more = '') => own.parse(bodyWith(first, more)).body
  const [first, long] = [templateOf(1), `,"db_name":"${'x'.repeat(3_000)}"`]
  expect(first).toBeDefined()
  expect(templateOf(2)).toBe(first)
  expect(templateOf(1, long)).not.toBe(templateOf(2, long))
  for (let limit = 0; limit < 200; limit++) templateOf(1, `,"limit":${limit}`)
  expect(templateOf(3)).not.toBe(first)
})

test('a shared filter is checked again when its space has changed', () => {
  const request = withTemplate(
    bodyWith(1, ',"filters":{"operator":"AND","conditions":[{"field":"n","operator":"<","value":1}]}'),
  )
  const space = makeSpace({n: {type: 'integer', index: 'SCALAR'}})
  expect(filterOf(space, request)).toBe(filterOf(space, request))
  expect(() => filterOf(makeSpace({m: {type: 'integer'}}), request)).toThrow('field:[n]')
})
