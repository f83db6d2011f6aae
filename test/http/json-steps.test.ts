import {expect, test} from 'vitest'
import {parseInSteps} from '../../src/http/json-steps.js'

const parse = (text: string) => parseInSteps(Buffer.from(text), async () => {}, 2)

test('keeps long integers', async () => {
  expect(await parse('{"a":[1,2,9007199254740993,4]}')).toEqual({a: [1, 2, 9007199254740993n, 4]})
})

test.each([
  '[10,20,]',
  '[10,,20]',
  '[,[10,20]]',
  '[[10,20][30,40]]',
  '[1 [10,20]]',
  '{[10,20]:1}',
  '[10,20}',
  '[10,20',
  '[10,20]1',
])('refuses %s', (text) => expect(parse(text)).rejects.toThrow(SyntaxError))

test('says where in the body a fault is', async () => {
  await expect(parse('[10,20,x]')).rejects.toThrow(/counted from byte 6 of the body/)
})

test('ends at the next step when nobody waits any more', async () => {
  let steps = 0
  const turn = async () => {
    if (++steps === 3) throw new Error('gone')
  }
  await expect(parseInSteps(Buffer.from(`[${'1,'.repeat(500_000)}1]`), turn)).rejects.toThrow('gone')
})
