/**
 * Loads the same documents into every database, then searches them in turns, each with the least effort that finds 95 %
 * of the nearest documents.
 */
import {setTimeout as sleep} from 'node:timers/promises'
import {setFlagsFromString} from 'node:v8'
import {collectGarbage} from '../../src/env/process/v8-settings.js'
import type {DataSet} from '../engine/data-set.js'
import {leastEffort, type RecallOf, recallAmong, topK} from '../engine/recall.js'
import {throughput} from '../http.js'
import {mean, median} from '../table.js'
import {clients, type Document, fewClients, type Peer, type Prepared} from './peer.js'
import {serverClock} from './server-seconds.js'

export const recallWanted = 0.95
const batch = 100
/** A slow server's recall is that of the searches that it answers in this time. */
const [recallSearches, recallMsMax] = [500, 8_000]
/** pgvector takes no larger one. */
const effortMax = 1_000
/** Figures are taken from many short rounds, because the speed of a virtual machine changes within seconds. */
const [rounds, rateMs, pacedMs] = [15, 250, 600]
/**
 * The median p99 of so few rounds differs by a fifth between runs, which cannot rank two servers that are close. So `own` and the
 * rivals with less than this many times its p99 have more rounds, which count for the p99 alone.
 */
const [closeRatio, closeRounds] = [1.5, 45]
/** In these, a server compiles the code for this kind of search. */
const [firstWarmUpRounds, warmUpRounds, warmUpMs] = [5, 2, 1_000]
/** A server has been idle while the others had their turns, so this much of its own turn is not measured. */
const leadInMs = 100

/** The share of the documents that a search may find, in percent. */
export const shares = [100, 50, 10, 1] as const
export type Share = (typeof shares)[number]

export interface Rate {
  readonly perSecond: number
  /** Processor time of the server; NaN if it is on another machine. */
  readonly cpuMs: number
  /** Processor time of the clients. */
  readonly loadMs: number
}

/** Its rate is the higher one of those with few and with all clients. */
export interface SearchFigures extends Rate {
  readonly effort: number
  readonly recall: number
  /** At half of the rate that it has reached just before; NaN for a contender that is neither `own` nor a rival. */
  readonly p99Ms: number
  /** The p99 of each round, of which `p99Ms` is the median. */
  readonly tailsMs: readonly number[]
  /** Of `own` alone, at half of the rate of the fastest rival. */
  readonly p99AtRivalsLoadMs: number
  readonly withFewClients: Rate
}

interface Sides {
  /** Comes first. Its p99 is measured, and that of the rivals. */
  readonly own: Peer | undefined
  readonly rivals: readonly Peer[]
  /** The same server on fewer cores. It gets the effort of `own`: two builds of one graph can need efforts that are a fifth apart. */
  readonly twin: Peer | undefined
}

type Searches = readonly Prepared<readonly number[]>[]

interface Run {
  readonly peer: Peer
  readonly seconds: () => Promise<number>
  readonly searches: Searches
  readonly few: Rate[]
  readonly all: Rate[]
  readonly tails: number[]
}

const groupOf = (row: number) => row % 100

/** Writes all documents into an empty collection, and returns how many that were in a second. */
export async function write(peer: Peer, set: DataSet): Promise<number> {
  await peer.create(set.dimension)
  const documents: Document[] = Array.from({length: set.documents}, (_, id) => ({
    id,
    g: groupOf(id),
    v: set.vector(id),
  }))
  const batches = Array.from({length: Math.ceil(documents.length / batch)}, (_, at) =>
    peer.add(documents.slice(at * batch, (at + 1) * batch)),
  )
  // Encoding has blocked this thread for seconds. It must see which idle connections the peer has closed meanwhile.
  await sleep(100)
  return ((await throughput(fewClients, batches, (send) => send())) * documents.length) / batches.length
}

/** Searches among one share of the documents. The peers take turns, so that other work on the machine slows all alike. */
export async function compare(
  peers: readonly Peer[],
  {own, rivals, twin}: Sides,
  set: DataSet,
  share: Share,
): Promise<Map<Peer, SearchFigures>> {
  const recallOf = await recallAmong(set, recallSearches, `below-${share}`, (_, row) => groupOf(row) < share)
  const runs = []
  let ownEffort: number | undefined
  for (const peer of peers) {
    const measured = {few: [] as Rate[], all: [] as Rate[], tails: [] as number[], tailsAtRivals: [] as number[]}
    const seconds = await serverClock(peer.ports)
    const found = await searchesAtRecall(peer, set, share, recallOf, peer === twin ? ownEffort : undefined)
    if (peer === own) ownEffort = found.effort
    runs.push({peer, seconds, ...found, ...measured})
  }
  for (let left = share === shares[0] ? firstWarmUpRounds : warmUpRounds; left > 0; left--) {
    for (const {searches} of runs) await saturate(searches, fewClients, warmUpMs)
  }
  const ownRun = runs.find(({peer}) => peer === own)
  for (let round = 0; round < rounds; round++) {
    const rivalLoads = []
    for (const run of runs) {
      const load = await turn(run, run === ownRun || rivals.includes(run.peer))
      if (rivals.includes(run.peer)) rivalLoads.push(load)
    }
    if (rivals.length > 0) ownRun?.tailsAtRivals.push(await pacedTurn(ownRun.searches, Math.max(...rivalLoads)))
  }
  const close = runs.filter(({tails}) => median(tails) < closeRatio * median(ownRun?.tails ?? []))
  for (let round = 0; round < closeRounds && close.length > 1; round++) {
    for (const run of close) await turn(run, true)
  }
  // Each core switches between two speeds. The median rate on one core would reflect only one of them, and that on all cores a mix.
  const average = twin === undefined ? median : mean
  return new Map(
    runs.map(({peer, effort, recall, few, all, tails, tailsAtRivals}) => [
      peer,
      {
        effort,
        recall,
        ...averageRate(higher(few.slice(0, rounds), all.slice(0, rounds)), average),
        p99Ms: median(tails),
        tailsMs: tails,
        p99AtRivalsLoadMs: median(tailsAtRivals),
        withFewClients: averageRate(few.slice(0, rounds), average),
      },
    ]),
  )
}

/** Adds the figures of one turn to the run. Returns the load for its p99. */
async function turn({peer, seconds, searches, few, all, tails}: Run, hasTail: boolean): Promise<number> {
  peer.beforeTurn?.()
  await beginTurn(() => saturate(searches, fewClients, leadInMs))
  few.push(await rateOf(seconds, searches, fewClients))
  all.push(await rateOf(seconds, searches, clients))
  // Half of a rate of some minutes ago could be all that the machine can do now.
  const load = (higher(few, all).at(-1)?.perSecond ?? 0) / 2
  if (hasTail) tails.push(await pacedTurn(searches, load))
  return load
}

/** The garbage of the turn before would count against this peer: after a turn of gRPC calls, a minor collection takes 10 ms. */
function beginTurn(leadIn: () => Promise<unknown>): Promise<unknown> {
  collectGarbage('all')
  return leadIn()
}

async function pacedTurn(searches: Searches, perSecond: number): Promise<number> {
  await beginTurn(() => p99At(searches, perSecond, leadInMs))
  // A compiler thread of this process would hold a core for milliseconds.
  setFlagsFromString('--no-turbofan')
  return p99At(searches, perSecond, pacedMs).finally(() => setFlagsFromString('--turbofan'))
}

async function searchesAtRecall(peer: Peer, set: DataSet, share: Share, recallOf: RecallOf, givenEffort?: number) {
  const below = share === 100 ? null : share
  const prepared = async (effort: number, count: number): Promise<Searches> => {
    await peer.useEffort?.(effort)
    return set.queries.slice(0, count).map((vector) => peer.search({vector, below, effort}))
  }
  const recalls = new Map<number, number>()
  const recallAt = async (wanted: number) => {
    const effort = bounded(wanted)
    const recall = recalls.get(effort) ?? recallOf(await answersTo(await prepared(effort, recallSearches)))
    recalls.set(effort, recall)
    return recall
  }
  const effort = givenEffort ?? bounded(await leastEffort(recallWanted, recallAt))
  return {effort, recall: await recallAt(effort), searches: await prepared(effort, set.queries.length)}
}

/** No server looks at fewer candidates than it returns. */
function bounded(effort: number): number {
  return Math.min(Math.max(topK, effort), effortMax)
}

function averageRate(rates: readonly Rate[], average = median): Rate {
  const of = (figure: keyof Rate) => average(rates.map((rate) => rate[figure]))
  return {perSecond: of('perSecond'), cpuMs: of('cpuMs'), loadMs: of('loadMs')}
}

function higher(one: readonly Rate[], other: readonly Rate[]): readonly Rate[] {
  return averageRate(other).perSecond > averageRate(one).perSecond ? other : one
}

async function rateOf(seconds: () => Promise<number>, searches: Searches, atOnce: number): Promise<Rate> {
  const before = await seconds()
  const loadBefore = process.cpuUsage()
  const {count, perSecond} = await saturate(searches, atOnce, rateMs)
  const {user, system} = process.cpuUsage(loadBefore)
  const cpuMs = (((await seconds()) - before) * 1_000) / count
  return {perSecond, cpuMs, loadMs: (user + system) / 1_000 / count}
}

/** In their order, as many as are answered within `recallMsMax`. */
async function answersTo(searches: Searches): Promise<(readonly number[])[]> {
  const [answers, startedAt] = [[] as (readonly number[])[], performance.now()]
  while (answers.length < searches.length && performance.now() - startedAt < recallMsMax) {
    const next = searches.slice(answers.length, answers.length + batch)
    answers.push(...(await Promise.all(next.map((search) => search()))))
  }
  return answers
}

/** Each client sends its next search when it has the answer. */
async function saturate(searches: Searches, atOnce: number, ms: number) {
  const startedAt = performance.now()
  let count = 0
  const client = async () => {
    while (performance.now() - startedAt < ms) await searches[count++ % searches.length]?.()
  }
  await Promise.all(Array.from({length: atOnce}, client))
  return {count, perSecond: (count * 1_000) / (performance.now() - startedAt)}
}

/** Searches begin on schedule whether or not earlier ones are answered, so the wait for a connection counts too. */
function p99At(searches: Searches, perSecond: number, ms: number): Promise<number> {
  // Nothing else is kept of a search, so that this process collects its garbage quickly.
  const times = new Float64Array(Math.ceil((perSecond * ms) / 1_000))
  const startedAt = performance.now()
  let [sent, answered] = [0, 0]
  return new Promise((resolve, reject) => {
    const send = () => {
      const sentAt = performance.now()
      searches[sent++ % searches.length]?.().then(() => {
        times[answered++] = performance.now() - sentAt
        if (answered === times.length) resolve(times.sort()[Math.floor(answered * 0.99)] ?? Number.NaN)
      }, reject)
    }
    const timer = setInterval(() => {
      const due = Math.min(times.length, ((performance.now() - startedAt) * perSecond) / 1_000)
      while (sent < due) send()
      if (sent === times.length) clearInterval(timer)
    }, 1)
  })
}
