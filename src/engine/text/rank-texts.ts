/** Finds the best rows of several parts. Segments are ranked in a task of the runtime, so that text searches use all cores. */
import type {Packing, Task, TaskPause} from '../runtime/runtime.js'
import {BestTexts, type ScoredText} from './best-texts.js'
import {MaxScore, type RankedPart} from './max-score.js'
import type {StoredTexts} from './searched-texts.js'
import {SegmentTexts} from './text-index.js'
import {type TextStatistics, WordWeight} from './text-score.js'
import {textScratchOf} from './text-scratch.js'
import {WordPages} from './word-pages.js'

/** `containing` is in the order of the query. */
interface TextRanking extends Omit<TextStatistics, 'words'> {
  readonly topK: number
  /** No row with a lower score is wanted. */
  readonly scoreMin: number
}

export interface SegmentToRank extends Pick<RankedPart, 'accepted'> {
  readonly stored: StoredTexts
}

export interface BestOfParts {
  /** For each part, best first: all of its rows that are among the best, and maybe others. */
  readonly found: readonly (readonly ScoredText[])[]
  /** The number of rows that got a score, or a part of one. */
  readonly scored: number
}

interface SegmentsInput {
  readonly ranking: TextRanking
  readonly segments: readonly SegmentToRank[]
}

/** The largest part should be the first, because it gives the highest threshold for the others. */
export async function rankTexts(
  parts: readonly RankedPart[],
  ranking: TextRanking,
  pause: TaskPause,
): Promise<BestOfParts> {
  const {containing, topK, scoreMin} = ranking
  const weights = containing.map((count) => new WordWeight(ranking, count))
  let scored = 0
  const found: ScoredText[][] = []
  // The best scores of the parts so far.
  let ascending = new Float64Array()
  for (const part of parts) {
    const best = new BestTexts(part.texts, topK, ascending.at(-topK) ?? scoreMin)
    const maxScore = new MaxScore(part, weights, best)
    await maxScore.collect(pause)
    scored += maxScore.scored
    const sorted = best.sorted()
    if (found.push(sorted) < parts.length && sorted.length > 0)
      ascending = Float64Array.from([...ascending.subarray(-topK), ...sorted.map(({score}) => score)]).sort()
  }
  return {found, scored}
}

const [listMicros, postingMicros, hitMicros] = [6, 0.003, 2]

/** A rough estimate of the processor time of `rankSegments`. */
export function rankingMicros({ranking, segments}: SegmentsInput): number {
  let micros = ranking.topK * hitMicros
  for (const {stored} of segments) {
    for (const place of stored.places) if (place !== null) micros += listMicros + place.count * postingMicros
  }
  return micros
}

const packing: Packing<SegmentsInput, BestOfParts> = {
  putInput({ranking: {documents, averageLength, topK, scoreMin, containing}, segments}, slot, keyOf) {
    for (const number of [documents, averageLength, topK, scoreMin]) slot.put(number)
    slot.putList(containing, (count) => slot.put(count))
    slot.putList(segments, ({stored: {words, rows, resident, places}, accepted}) => {
      for (const number of [keyOf(words), rows, keyOf(resident)]) slot.put(number)
      slot.putList(places, (place) => {
        slot.put(Number(place !== null))
        if (place === null) return
        for (const number of [place.count, place.position, place.skipsBytes, place.blocksBytes]) slot.put(number)
      })
      slot.put(Number(accepted !== null))
      if (accepted !== null) slot.putArray(accepted)
    })
  },

  nextInput: (slot, kept) => ({
    ranking: {
      documents: slot.next(),
      averageLength: slot.next(),
      topK: slot.nextInteger(),
      scoreMin: slot.next(),
      containing: slot.nextList(() => slot.next()),
    },
    segments: slot.nextList(() => ({
      stored: {
        words: kept(slot.nextInteger()),
        rows: slot.nextInteger(),
        resident: kept(slot.nextInteger()),
        places: slot.nextList(() =>
          slot.next() === 1
            ? {count: slot.nextInteger(), position: slot.next(), skipsBytes: slot.next(), blocksBytes: slot.next()}
            : null,
        ),
      },
      accepted: slot.next() === 1 ? slot.nextWords() : null,
    })),
  }),

  putOutput({found, scored}, slot) {
    const putText = ({row, score, frequencies, length}: ScoredText) => {
      slot.put(row)
      slot.put(score)
      slot.putList(frequencies, (frequency) => slot.put(frequency))
      slot.put(length)
    }
    slot.putList(found, (texts) => slot.putList(texts, putText))
    slot.put(scored)
  },

  nextOutput(slot) {
    const nextText = () => ({
      row: slot.nextInteger(),
      score: slot.next(),
      frequencies: slot.nextList(() => slot.nextInteger()),
      length: slot.nextInteger(),
    })
    return {found: slot.nextList(() => slot.nextList(nextText)), scored: slot.next()}
  },
}

export const rankSegments: Task<SegmentsInput, BestOfParts> = {
  name: 'rank texts',
  packing,
  run({ranking, segments}, {disk, attach, pause}) {
    const parts = segments.map(({stored, accepted}) => {
      const arena = attach(stored.resident)
      const texts = new SegmentTexts(new WordPages(disk, stored.words), stored, arena.buffer)
      return {texts, rows: stored.rows, accepted, scratch: textScratchOf(arena)}
    })
    return rankTexts(parts, ranking, pause)
  },
}
