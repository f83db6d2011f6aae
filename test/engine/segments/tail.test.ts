import {describe, expect, test} from 'vitest'
import {PartList} from '../../../src/engine/segments/part-list.js'
import {engineSchemaOf} from '../../../src/engine/segments/schema.js'
import {Tail} from '../../../src/engine/segments/tail.js'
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

describe('the memory of a tail', () => {
  const schema = engineSchemaOf(spaceOf([{...vectorField(3), nullable: true}]))
  const append = (tail: Tail, ...values: (number | null)[]) => {
    for (const value of values) {
      const vectors = value === null ? {} : {feature: new Float32Array(3).fill(value)}
      tail.append({id: String(tail.count), docid: tail.count, fields: {}, vectors})
    }
    return tail
  }
  const memoryOf = (tail: Tail) => tail.rows.vectors.get('feature')?.buffer ?? new ArrayBuffer(0)
  const floatsOf = (tail: Tail) => [...new Float32Array(memoryOf(tail), 0, 3 * tail.count)]

  test('goes to one other tail, and only after its last reader', () => {
    const first = append(new Tail(schema), 1).retain()
    first.release()
    append(new Tail(schema), 2)
    expect(floatsOf(first)).toEqual([1, 1, 1])
    first.release()
    const later = [append(new Tail(schema), 3), append(new Tail(schema), 4)]
    expect(later.map((tail) => memoryOf(tail) === memoryOf(first))).toEqual([true, false])
  })

  test('has zeros for null and for rows from before the field, not the vectors of another tail', () => {
    const first = append(new Tail(schema), 7, 7, 7)
    first.release()
    const second = append(new Tail(engineSchemaOf(spaceOf([]))), null)
    second.useSchema(schema)
    append(second, null, 1)
    expect(memoryOf(second)).toBe(memoryOf(first))
    expect(floatsOf(second)).toEqual([0, 0, 0, 0, 0, 0, 1, 1, 1])
  })
})
