/**
 * The processor time of a search for the ten nearest, beside other engines, each at the least effort that reaches the
 * same recall. The engines take turns with a fifth of the queries each time, and a ratio is the median of these rounds.
 */
import {existsSync} from 'node:fs'
import {readFile, writeFile} from 'node:fs/promises'
import {type Goal, goalRow, median, type Row} from '../table.js'
import {Contender, type ContenderKind, contenderKinds, ownName, type SearchResult} from './contender.js'
import {type DataSet, dataSets} from './data-set.js'
import {filterName, type RankFilter, rankFields, rankRange} from './rank-filters.js'
import {leastEffort, recallFor} from './recall.js'
import {progress, type Settings} from './settings.js'

interface Case {
  readonly filter: RankFilter | null
  readonly target: number
  readonly queries: number
}

interface Measured {
  readonly contender: Contender
  readonly effort: number
  readonly recall: number
  /** For one search, in each round. */
  readonly micros: number[]
}

const rounds = 5
/** The compiler's threads count as processor time, and their work ends after some thousand searches. */
const warmRuns = 8
const percents = [0.1, 1, 10, 50]
/** The cases with filters are many, and slow in some engines, so each takes this share of the queries. */
const filterQueryShare = 0.25

/** The time of this build's engine, divided by that of the peer. */
const goals: Readonly<Record<'embeddings' | 'points', Readonly<Record<string, Goal>>>> = {
  embeddings: {zvec: {must: 1 / 3}, qdrant: {aim: 0.5}, symphonyqg: {aim: 1.5}},
  points: {zvec: {must: 1, aim: 0.5}},
}

/** Counts the runs of searches, so that no two have the same filter. */
let repetition = 0

export async function searchSection(settings: Settings): Promise<Row[]> {
  const cases = [0.95, 0.99].map((target) => ({filter: null, target, queries: settings.queries}))
  return compareAll(await dataSets(settings), contenderKinds(settings), cases, settings)
}

export async function filterSection(settings: Settings): Promise<Row[]> {
  const queries = Math.ceil(settings.queries * filterQueryShare)
  const cases = rankFields.flatMap((field) =>
    percents.map((percent) => ({filter: {field, percent}, target: 0.95, queries})),
  )
  const sets = await dataSets(settings)
  const embeddings = sets.filter(({isEmbedding}) => isEmbedding)
  const kinds = contenderKinds(settings).filter(({hasFilters}) => hasFilters)
  return compareAll(embeddings.length > 0 ? embeddings : sets, kinds, cases, settings)
}

async function compareAll(
  sets: readonly DataSet[],
  kinds: readonly ContenderKind[],
  cases: readonly Case[],
  {links}: Settings,
): Promise<Row[]> {
  const rows: Row[] = []
  for (const set of sets) {
    const contenders: Contender[] = []
    try {
      // The neighbours of the points are so hard to find that their graphs need more links.
      for (const kind of kinds) contenders.push(await Contender.start(kind, set, links ?? (set.isEmbedding ? 16 : 32)))
      for (const {kind, loadSeconds} of contenders) {
        const what = `${set.name}, load and index: ${kind.name}`
        if (loadSeconds !== null) rows.push({what, figure: `${loadSeconds.toFixed(1)} s of processor`})
      }
      for (const each of cases) {
        const queries = Math.max(rounds, Math.min(each.queries, set.queries.length))
        rows.push(...rowsOf(set, each, await measure(set, contenders, {...each, queries})))
      }
    } finally {
      await Promise.all(contenders.map((contender) => contender.stop()))
    }
  }
  return rows
}

async function measure(set: DataSet, contenders: readonly Contender[], {filter, target, queries}: Case) {
  progress(`${set.name}, ${filterName(filter)}: searching at recall ${target}`)
  const recallOf = await recallFor(set, queries, filter)
  const search = (contender: Contender, effort: number, from = 0, to = queries): Promise<SearchResult> => {
    repetition++
    const searches = Array.from({length: to - from}, (_, at) => from + at).map((query) => ({
      query,
      range: filter && rankRange(set, filter, query, repetition),
    }))
    return contender.search({effort, searches})
  }
  const measured: Measured[] = []
  for (const contender of contenders) {
    const recallAt = async (effort: number) => recallOf((await search(contender, effort)).rows)
    const path = contender.cache && `${contender.cache}.effort-${filterName(filter)}-${target}-${queries}`
    const effort = await cachedNumber(path, () => leastEffort(target, recallAt))
    if (contender.kind.name === ownName) for (let run = 0; run < warmRuns; run++) await search(contender, effort)
    // This run also maps the pages of files.
    measured.push({contender, effort, recall: await recallAt(effort), micros: []})
  }
  for (let round = 0; round < rounds; round++) {
    const [from, to] = [Math.round((round * queries) / rounds), Math.round(((round + 1) * queries) / rounds)]
    for (const {contender, effort, micros} of measured)
      micros.push((await search(contender, effort, from, to)).micros / (to - from))
  }
  return measured
}

async function cachedNumber(path: string | null, find: () => Promise<number>): Promise<number> {
  if (path === null) return find()
  if (!existsSync(path)) await writeFile(path, String(await find()))
  return Number(await readFile(path, 'utf8'))
}

/** A peer that misses the recall would need more time than it took, so the ratio is then an upper bound. */
function rowsOf(set: DataSet, {filter, target}: Case, all: readonly Measured[]): Row[] {
  const title = `${set.name}, ${filter === null ? `recall ${target}` : `${filter.percent} % ${filter.field}`}`
  const own = all.find(({contender}) => contender.kind.name === ownName)
  return all.map((measured) => {
    const {name} = measured.contender.kind
    const {effort, recall, micros} = measured
    const figure = `${Math.round(median(micros))} µs, effort ${effort}, recall ${recall.toFixed(3)}`
    const row = {what: `${title}: ${name}`, figure}
    if (own === undefined) return row
    if (measured === own) return recall >= target ? row : {...row, wanted: `recall ${target}`, reached: false}
    const ratio = median(micros.map((time, round) => (own.micros[round] ?? Number.NaN) / time))
    const goal = own.recall >= target ? goals[set.isEmbedding ? 'embeddings' : 'points'][name] : undefined
    const text = `${figure}; own takes ${recall < target ? 'under ' : ''}${ratio.toFixed(2)} of it`
    return goalRow(row.what, text, ratio, goal ?? {})
  })
}
