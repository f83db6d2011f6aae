import {expect, test} from 'vitest'
import {stringifyJson} from '../../src/entity/json.js'
import {systemClock} from '../../src/env/clock.js'
import {threadShare} from '../../src/env/tasks/thread-share.js'
import {jsonInSteps, renderedList} from '../../src/router/answer-steps.js'

const many = <T>(length: number, item: (at: number) => T) => Array.from({length}, (_, at) => item(at))
const withVector = (at: number) => ({_id: `d${at}`, long: 2n ** 62n, v: many(384, (n) => n / 7)})
const withText = (at: number) => ({_id: `d${at}`, texts: many(4, () => 'é"'.repeat(25_000))})
const withJson = (at: number) => ({_id: `d${at}`, json: many(1_000, (n) => ({n, more: [null]}))})

test.each<[string, unknown[]]>([
  ['vectors', many(100, withVector)],
  ['long texts', many(9, withText)],
  ['nested values', many(30, withJson)],
  ['the hits of one query', [many(100, withVector)]],
  ['few hits of many queries', many(100, (at) => [withVector(at)])],
  ['long and empty lists of hits', [[], many(3, withText), [], many(100, withVector), [withVector(0)], []]],
])('a long answer with %s is written in short pieces, with turns for others between them', async (_, list) => {
  let turns = 0
  const soon = (run: () => void) => {
    turns++
    systemClock.soon(run)
  }
  const pieces: string[] = []
  for await (const piece of jsonInSteps(list, {...systemClock, soon})) pieces.push(piece)
  expect(`[${pieces.join('')}]`).toBe(stringifyJson(list))
  expect(Math.max(...pieces.map(({length}) => length))).toBeLessThan(320_000)
  expect(turns).toBeGreaterThanOrEqual(3)
})

test.each([
  [100, false],
  [1_000, true],
])('rendering %i documents pauses for small requests: %s', async (documents, isPaused) => {
  let [nowMs, pauses] = [0, 0]
  const clock = {...systemClock, nowMs: () => nowMs, sleep: async () => void pauses++}
  threadShare(clock).noteSmallRequest()
  const list = many(documents, (id) => ({id, v: new Float32Array(384)}))
  let [rendered, written] = [0, '']
  const answer = renderedList(list, ({id}) => {
    nowMs += 0.1
    rendered++
    return {id}
  })
  for await (const piece of jsonInSteps(answer, clock)) {
    written += piece
    // Nothing is rendered before it is written.
    expect(JSON.parse(`[${written}]`)).toEqual(many(rendered, (id) => ({id})))
  }
  expect(rendered).toBe(documents)
  expect(pauses > 0).toBe(isPaused)
})

test('a long list keeps its 64-bit integers', async () => {
  const list = many(100, withVector)
  const pieces: string[] = []
  for await (const piece of jsonInSteps(
    renderedList(list, ({_id, long}) => ({_id, long})),
    systemClock,
  ))
    pieces.push(piece)
  expect(`[${pieces.join('')}]`).toBe(stringifyJson(list.map(({_id, long}) => ({_id, long}))))
})
