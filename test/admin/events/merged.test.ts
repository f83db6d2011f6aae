import {expect, test} from 'vitest'
import {merged} from '../../../src/admin/topics/events/merged.js'

async function* numbers(from: number, to: number): AsyncGenerator<number> {
  for (let at = from; at <= to; at++) yield at
}

async function* idle(signal: AbortSignal, onEnd: () => void): AsyncGenerator<number> {
  await new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve(), {once: true}))
  onEnd()
}

async function* failing(): AsyncGenerator<number> {
  yield 1
  throw new Error('broken')
}

const never = new AbortController().signal
const all = async (stream: AsyncIterable<number>) => {
  const seen: number[] = []
  for await (const each of stream) seen.push(each)
  return seen
}

test('a stream without values does not block the others, and ends with them', async () => {
  let isEnded = false
  const seen = await all(merged(never, (signal) => [idle(signal, () => (isEnded = true)), numbers(1, 3)]))
  expect([seen, isEnded]).toEqual([[1, 2, 3], true])
})

test('all streams end when the consumer stops reading', async () => {
  let isEnded = false
  for await (const each of merged(never, (signal) => [idle(signal, () => (isEnded = true)), numbers(1, 9)])) {
    if (each === 2) break
  }
  expect(isEnded).toBe(true)
})

test('the merged stream fails if one of its streams fails', async () => {
  await expect(all(merged(never, (signal) => [idle(signal, () => {}), failing()]))).rejects.toThrow('broken')
})
