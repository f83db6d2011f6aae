/**
 * Loads the same documents into every database, then searches them in turns, each with the least effort that finds 95 %
 * of the nearest documents.
 */
import {setTimeout as delay} from 'node:timers/promises'
import {setFlagsFromString} from 'node:v8'
import type {DataSet} from '../engine/data-set.js'
import {leastEffort, recallAmong} from '../engine/recall.js'
import {throughput} from '../http.js'
import {median} from '../table.js'
import {clients, type Document, type Peer, type Prepared} from './peer.js'
import {serverSeconds} from './server-seconds.js'

export const recallWanted = 0.95
const batch = 100
const recallSearches = 200
/** pgvector takes no larger one. */
const effortMax = 1_000
/** Figures are the medians of many short rounds, because the speed of a virtual machine changes within seconds. */
const [rounds, roundMs] = [7, 400]
const [pacedRounds, pacedMs] = [5, 600]
/** In these, a server compiles the code for this kind of search. */
const [firstWarmUpRounds, warmUpRounds, warmUpMs] = [6, 2, 1_000]

/** The share of the documents that a search may find, in percent. */
export const shares = [100, 50, 10, 1] as const
export type Share = (typeof shares)[number]

export interface SearchFigures {
  readonly effort: number
  readonly recall: number
  readonly perSecond: number
  /** At half of that rate. */
  readonly p99Ms: number
  /** Processor time of the server; NaN if it is on another machine. */
  readonly cpuMs: number
  /** Processor time of the clients. */
  readonly loadMs: number
}

type Searches = readonly Prepared<readonly number[]>[]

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
  return ((await throughput(clients, batches, (send) => send())) * documents.length) / batches.length
}

/** Searches among one share of the documents. The peers take turns, so that other work on the machine slows all alike. */
export async function compare(peers: readonly Peer[], set: DataSet, share: Share): Promise<Map<Peer, SearchFigures>> {
  const below = share === 100 ? null : share
  const recallOf = await recallAmong(set, recallSearches, `below-${share}`, (_, row) => groupOf(row) < share)
  const runs = []
  for (const peer of peers) {
    const prepared = async (effort: number, count: number): Promise<Searches> => {
      await peer.useEffort?.(effort)
      return set.queries.slice(0, count).map((vector) => peer.search({vector, below, effort}))
    }
    const recallAt = async (effort: number) => {
      const searches = await prepared(Math.min(effort, effortMax), recallSearches)
      return recallOf(await Promise.all(searches.map((search) => search())))
    }
    const effort = Math.min(await leastEffort(recallWanted, recallAt), effortMax)
    const [recall, searches] = [await recallAt(effort), await prepared(effort, set.queries.length)]
    const none = (): number[] => []
    runs.push({peer, effort, recall, searches, rates: none(), costs: none(), loads: none(), tails: none()})
  }
  for (let left = share === shares[0] ? firstWarmUpRounds : warmUpRounds; left > 0; left--) {
    for (const {searches} of runs) await saturate(searches, warmUpMs)
  }
  for (let round = 0; round < rounds; round++) {
    for (const {peer, searches, rates, costs, loads} of runs) {
      const before = await cpuSeconds(peer)
      const loadBefore = process.cpuUsage()
      const {count, perSecond} = await saturate(searches, roundMs)
      const {user, system} = process.cpuUsage(loadBefore)
      loads.push((user + system) / 1_000 / count)
      rates.push(perSecond)
      costs.push((((await cpuSeconds(peer)) - before) * 1_000) / count)
    }
  }
  // A compiler thread of this process would hold a core for milliseconds.
  setFlagsFromString('--no-turbofan')
  for (let round = 0; round < pacedRounds; round++) {
    for (const {searches, rates, tails} of runs) tails.push(await p99At(searches, median(rates) / 2))
  }
  setFlagsFromString('--turbofan')
  return new Map(
    runs.map(({peer, effort, recall, rates, costs, loads, tails}) => [
      peer,
      {effort, recall, perSecond: median(rates), cpuMs: median(costs), loadMs: median(loads), p99Ms: median(tails)},
    ]),
  )
}

/** Each client sends its next search when it has the answer. */
async function saturate(searches: Searches, ms: number) {
  const startedAt = performance.now()
  let count = 0
  const client = async () => {
    while (performance.now() - startedAt < ms) await searches[count++ % searches.length]?.()
  }
  await Promise.all(Array.from({length: clients}, client))
  return {count, perSecond: (count * 1_000) / (performance.now() - startedAt)}
}

/** Searches begin on schedule whether or not earlier ones are answered, so the wait for a connection counts too. */
async function p99At(searches: Searches, perSecond: number): Promise<number> {
  const timed = async (at: number) => {
    const sentAt = performance.now()
    await searches[at % searches.length]?.()
    return performance.now() - sentAt
  }
  const times: Promise<number>[] = []
  for (let startedAt = performance.now(), ms = 0; ms < pacedMs; ms = performance.now() - startedAt) {
    while (times.length < (ms * perSecond) / 1_000) times.push(timed(times.length))
    await delay(1)
  }
  return (await Promise.all(times)).sort((a, b) => a - b)[Math.floor(times.length * 0.99)] ?? Number.NaN
}

async function cpuSeconds({ports}: Peer): Promise<number> {
  return (await Promise.all(ports.map(serverSeconds))).reduce((sum, each) => sum + each, 0)
}
