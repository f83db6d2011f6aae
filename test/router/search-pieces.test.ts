import {expect, test} from 'vitest'
import {systemClock} from '../../src/env/clock.js'
import type {QueryVectors} from '../../src/router/query-vectors.js'
import {searchPieces} from '../../src/router/search-pieces.js'

const queries = 600
const features = Uint8Array.from({length: queries * 4}, (_, at) => at >> 2)
const whole: QueryVectors = {queries, weights: [1], vectors: [{field: 'v', features}]}

test.each([
  ['small', 10, 200],
  ['large', 100_000, 84],
])(
  'with %s documents, every vector has its answer in order, and pieces have a bounded size',
  async (_, bytes, most) => {
    const sizes: number[] = []
    const search = async (piece: QueryVectors) => {
      sizes.push(piece.queries)
      const [{features: own} = {features: new Uint8Array()}] = piece.vectors
      const ofQuery = (at: number) => [{_id: own[at * 4], text: 'x'.repeat(bytes)}]
      return {documents: Array.from({length: piece.queries}, (_, at) => ofQuery(at))}
    }
    let text = ''
    for await (const piece of searchPieces(whole, 10, systemClock, search, () => ({}))) text += piece
    const {documents} = JSON.parse(text) as {documents: {_id: number}[][]}
    expect(documents.map(([hit]) => hit?._id)).toEqual(Array.from({length: queries}, (_, at) => at % 256))
    expect(sizes.slice(0, 2)).toEqual([20, 20])
    expect(Math.max(...sizes)).toBeLessThanOrEqual(most)
    expect(Math.max(...sizes)).toBeGreaterThan(most / 2)
  },
)
