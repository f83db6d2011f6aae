import {expect, test} from 'vitest'
import {PartList} from '../../../src/engine/segments/part-list.js'
import {engineSchemaOf} from '../../../src/engine/segments/schema.js'
import {spaceOf, vectorField} from '../spaces.js'

test('a tail is full at 16 MiB, and at 2 MiB once it has been searched', () => {
  const parts = new PartList(engineSchemaOf(spaceOf([vectorField(16_384)])), [])
  const vectors = {feature: new Float32Array(16_384)}
  let docid = 0
  const rowsUntilFull = () => {
    const first = docid
    for (; !parts.isTailFull; docid++) parts.upsert({id: String(docid), docid, fields: {}, vectors})
    parts.seal()
    return docid - first
  }
  parts.noteSearch()
  expect([rowsUntilFull(), rowsUntilFull()]).toEqual([32, 256])
})
