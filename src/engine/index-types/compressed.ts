/**
 * The structure of the types that save memory: inverted lists of RaBitQ codes. A search scans codes, and reads
 * the full vectors of its best candidates only, which give exact scores.
 *
 * It is the one compressed index of zvec 0.7.0 that keeps every document and can also search exactly.
 * `test/engine/compressed-faults.deep.test.ts` shows the faults that are avoided here.
 */
import {hasAvx2} from '../../env/has-avx2.js'
import {type IndexPlan, type Params, positive, type Structure} from './index-type.js'

const dimensionMin = 64
const dimensionMax = 4_095

/** With longer codes, zvec may never find a vector that is the centre of its list, such as the only one in it. */
export const bitsPerDimension = 1

/** `uncompressed` serves where codes are not possible. */
export function compressedPlan(dimension: number, nList: number, uncompressed: Structure): IndexPlan {
  const obstacle = obstacleOf(dimension)
  return obstacle === null
    ? {
        structure: {kind: 'IVF_RABITQ', nList},
        uncompressed,
        note: 'uses IVF with RaBitQ codes of one bit per dimension',
      }
    : {structure: uncompressed, note: `uses ${uncompressed.kind} with full vectors, because ${obstacle}`}
}

function obstacleOf(dimension: number): string | null {
  if (dimension < dimensionMin || dimension > dimensionMax)
    return `compression needs ${dimensionMin} to ${dimensionMax} dimensions`
  return hasAvx2() ? null : 'compression needs Linux on x86-64 with AVX2'
}

/** The part of a search's effort that Vearch calls `recall_num`. */
export function rerankEffort(request: Params, index: Params): {readonly rerank?: number} {
  const rerank = positive(request, 'recall_num', positive(index, 'recall_num', 0))
  return rerank === 0 ? {} : {rerank}
}

/** Limit on the candidates of one read, each of which takes zvec about 1 µs and 500 bytes. */
export const rerankMax = 50_000

/**
 * The default number of candidates. Short codes rank badly: among 150,000 vectors of 128 dimensions, 95 % of the ten nearest were
 * within the best 800 by their codes.
 */
export function usualRerank(topK: number, dimension: number): number {
  const factor = Math.max(20, Math.ceil(10_240 / dimension))
  return Math.max(topK, 10) * factor
}
