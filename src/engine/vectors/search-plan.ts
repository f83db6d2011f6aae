/** Chooses how to search a part, by the number of its accepted rows. */
import {bitsMicros} from './hamming.js'
import {type Probing, probingMicros, probingOf} from './lists-search.js'
import type {SearchedPart, SearchTerms} from './query-search.js'
import {codeMicros, readMicros, scoreMicros, screenMicros, walkMicros} from './search-costs.js'
import {firstPoolRows} from './walk.js'

export type PartPlan = {readonly part: number; readonly micros: number} & (
  | {readonly by: 'vectors' | 'codes' | 'bits'}
  | {readonly by: 'graph'; readonly ef: number}
  | {readonly by: 'lists'; readonly probing: Probing}
)

/** For index types that have no `efSearch`. */
const usualEf = 64

export function acceptedRows({vectors, accepted}: SearchedPart): number {
  return accepted?.count ?? vectors.rows
}

/** The effort of a scan or a walk; null for exact hits. */
export function efOf({effort}: SearchTerms): number | null {
  return effort === null ? null : (effort.ef ?? usualEf)
}

/** Returns the plans of the parts that have accepted rows. The largest is first, because its hits spare the others work. */
export function planSearch(terms: SearchTerms): PartPlan[] {
  const plans: PartPlan[] = []
  const {parts} = terms
  for (let part = 0; part < parts.length; part++) {
    const searched = parts[part] as SearchedPart
    if (acceptedRows(searched) > 0) plans.push(planPart(terms, searched, part, acceptedRows(searched)))
  }
  const rowsOf = ({part}: PartPlan) => acceptedRows(parts[part] as SearchedPart)
  return plans.length < 2 ? plans : plans.sort((a, b) => rowsOf(b) - rowsOf(a))
}

/** The time of one query, with the reading of its hits. */
export function plannedMicros(terms: SearchTerms, plans: readonly PartPlan[]): number {
  const vectors = terms.parts[plans[0]?.part ?? 0]?.vectors
  if (vectors === undefined) return 0
  const hitsMicros = Math.min(terms.topK, vectors.rows) * (readMicros(vectors) + scoreMicros(vectors, terms))
  return plans.reduce((sum, {micros}) => sum + micros, hitsMicros)
}

function planPart(terms: SearchTerms, searched: SearchedPart, part: number, rows: number): PartPlan {
  const {index, accepted} = searched
  const ef = Math.max(efOf(terms) ?? Infinity, terms.topK)
  const poolRows = index === null ? null : firstPoolRows({index, accepted}, ef)
  if (poolRows !== null) return {part, by: 'graph', ef, micros: walkMicros(terms.length, poolRows)}
  const scan = planScan(terms, searched, part, rows)
  const probing = index === null || terms.effort === null ? null : probingOf(index, terms.effort, terms.topK)
  if (index === null || probing === null) return scan
  const micros = probingMicros(index, probing, rows)
  return micros < scan.micros ? {part, by: 'lists', probing, micros} : scan
}

function planScan(terms: SearchTerms, {vectors, index}: SearchedPart, part: number, rows: number): PartPlan {
  if (index?.coding === 'bits') return {part, by: 'bits', micros: rows * bitsMicros(terms.length)}
  if (index?.coding !== 'bytes') {
    const reads = Math.min(rows, vectors.rows - rows + 1)
    return {part, by: 'vectors', micros: reads * readMicros(vectors) + rows * scoreMicros(vectors, terms)}
  }
  const rowMicros = terms.effort === null ? codeMicros(terms.length) : screenMicros(terms.length)
  return {part, by: 'codes', micros: rows * rowMicros}
}
