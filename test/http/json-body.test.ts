import {Buffer} from 'node:buffer'
import {describe, expect, test} from 'vitest'
import {parseJsonBody} from '../../src/http/json-body.js'
import {openJsonPath} from '../../src/http/json-path.js'
import {JsonReader, readWhole} from '../../src/http/json-reader.js'
import {spaceRequest} from '../../src/http/routes/master-bodies.js'

describe('the path in which a JSON text ends', () => {
  test.each([
    ['', ''],
    ['[', '[0]'],
    ['{"a', 'a'],
    ['{"a":1,"documents":[{"_id":"x","t":[1,2]},{"_id":"', 'documents[1]._id'],
    ['{"documents":[{"_id":"a\\"],","v":[1,2],"title":"x', 'documents[0].title'],
    ['{"a":{"b":[[1],[2,{"c":"d","e":', 'a.b[1][1].e'],
    ['{"a":{"b":1},', ''],
  ])('%s', (text, path) => expect(openJsonPath(text)).toBe(path))
})

test('text in GBK is refused with its document', () => {
  const body = Buffer.from('{"documents":[{"_id":"北京"},{"_id":"b","title":"\xb1\xb1\xbe\xa9"}]}', 'latin1')
  const bytes = Buffer.concat([Buffer.from('{"documents":[{"_id":"北京"},'), body.subarray(body.indexOf('{"_id":"b"'))])
  expect(() => parseJsonBody(bytes)).toThrow(
    'not UTF-8: byte 0xb1 at offset 51, line 1, in documents[1].title; it looks like GBK, so convert it to UTF-8',
  )
})

describe('keys', () => {
  const read = (body: object) =>
    readWhole(body, 'Struct', (reader) => [reader.string('db_name'), reader.integer('limit')])

  test('are found in any letter case, and the last of equal ones counts, but not null', () => {
    expect(read({Db_Name: 'a', LIMIT: 3})).toEqual(['a', 3])
    expect(read({db_name: 'a', DB_NAME: 'b', Limit: 3, limit: null})).toEqual(['b', 3])
  })

  test('that nobody knows are refused, with the nearest', () => {
    expect(() => read({DbName: 'a'})).toThrow('json: unknown key "DbName" in Struct: did you mean "db_name"?')
    expect(() => read({constructor: 1})).toThrow('unknown key "constructor"')
    expect(new JsonReader({}, 'Struct').any('constructor')).toBeUndefined()
  })

  test('of type double take an integer beyond 2^53, unless it is infinite as a double', () => {
    const reader = new JsonReader({wide: -(10n ** 22n), infinite: 10n ** 400n}, 'Struct')
    expect(reader.number('wide')).toBe(-1e22)
    expect(() => reader.number('infinite')).toThrow('of type float64')
  })

  test('that nobody knows have no effect if they ask for nothing', () => {
    expect(read({db_name: 'a', documents: [], vectors: null})).toEqual(['a', undefined])
    for (const value of [0, '', false, {}, [0]]) expect(() => read({filter: value})).toThrow('unknown key "filter"')
  })
})

describe('the description of a space', () => {
  const vector = {name: 'v', type: 'vector', dimension: 2, index: {name: 'i', type: 'FLAT', params: {Any: 1}}}

  test('is read in any letter case, and keeps what it does not know', () => {
    const upper = {Name: 'v', TYPE: 'vector', Dimension: 2, Index: {NAME: 'i', Type: 'FLAT', Params: {Any: 1}}}
    const read = spaceRequest({NAME: 's', Fields: [upper, {name: 'x', type: 'date', comment: 'y'}], anything: 1})
    expect(read).toEqual({name: 's', fields: [vector, {name: 'x', type: 'date', comment: 'y'}]})
  })

  test.each([
    [{fields: [{...vector, dimention: 2}]}, 'unknown key "dimention" in fields[0]: did you mean "dimension"?'],
    [{fields: [vector, {name: 'x', indx: {}}]}, 'unknown key "indx" in fields[1]: did you mean "index"?'],
    [{fields: [{...vector, index: {typ: 'HNSW'}}]}, 'unknown key "typ" in fields[0].index: did you mean "type"?'],
    [{indexes: [{name: 'i', feild_name: 'v'}]}, 'unknown key "feild_name" in indexes[0]: did you mean "field_name"?'],
    [{partion_num: 2}, 'unknown key "partion_num" in Space: did you mean "partition_num"?'],
    [{partitions: 2}, 'cannot unmarshal number 2 into Go struct field Space.partitions'],
  ])('with a misspelt key is refused: %j', (body, text) => {
    expect(() => spaceRequest({name: 's', ...body})).toThrow(text)
  })
})
