/**
 * This database beside others, with the same embeddings, at the same recall, in one run. The others must run already: their
 * addresses are given by `--redis redis://…`, `--pgvector postgres://…`, and `--chroma`, `--weaviate` and `--vearch http://…`.
 * `--contenders` chooses among the servers that the benchmark starts itself.
 */
import {availableParallelism} from 'node:os'
import {binary} from '../test/harness/cluster.js'
import {comparedBuilds} from './builds.js'
import {type DataSet, dataSets} from './engine/data-set.js'
import {progress, type Settings} from './engine/settings.js'
import {chroma} from './peers/chroma.js'
import {compare, type Rate, recallWanted, type SearchFigures, type Share, shares, write} from './peers/comparison.js'
import {apart, least, onOneCore, together} from './peers/own.js'
import {fewClients, type Peer} from './peers/peer.js'
import {pgvector} from './peers/pgvector.js'
import {redis} from './peers/redis.js'
import {vearch} from './peers/vearch.js'
import {weaviate} from './peers/weaviate.js'
import {atLeast, goalRow, median, type Row} from './table.js'

const others = {redis, pgvector, chroma, weaviate, vearch}
type OtherName = keyof typeof others
const otherNames = Object.keys(others) as OtherName[]
export const peerFlags = Object.fromEntries(otherNames.map((name) => [name, {type: 'string'}])) as Record<
  OtherName,
  {readonly type: 'string'}
>
export type PeerAddresses = Readonly<Partial<Record<OtherName, string>>>

const writeRounds = 3
const baseline = comparedBuilds().get('baseline')
type Starts = Readonly<Record<string, (() => Promise<Peer>) | null>>

/** Idle servers take processor time too, so each comparison has only `own` and the servers that it needs. */
const comparisons: Readonly<Record<string, Starts>> = {
  cores: {'one-core': () => onOneCore('one core', binary)},
  processes: {
    processes: () => together('2 processes', binary, {processes: 2}),
    'baseline-processes':
      baseline === undefined ? null : () => together('baseline, 2 processes', baseline, {processes: 2}),
  },
  costs: {
    baseline: baseline === undefined ? null : () => together('baseline', baseline),
    least: () => least('least server'),
    apart: () => apart('router apart', binary),
    partitions: () => together('8 partitions', binary, {partitions: 8}),
    'least-partitions': () => least('least server, 8 partitions', 8),
  },
}

/** One load takes seconds, and its rate varies widely. So the builds take turns, each time with a new cluster. */
const writeComparisons = {
  writes: {title: 'one replica', start: together, wanted: 2},
  replicas: {title: 'three replicas', start: (name: string, program: string) => apart(name, program, 3), wanted: 1.5},
}

export async function peersBench(settings: Settings, addresses: PeerAddresses): Promise<Row[]> {
  const isChosen = (name: string) => settings.contenders?.includes(name) ?? true
  const chosen = (starts: Starts) =>
    Object.entries(starts).flatMap(([name, start]) => (start !== null && isChosen(name) ? [{name, start}] : []))
  const own = chosen({own: () => together('vearchctl', binary)})
  const rivals = otherNames.flatMap((name) => {
    const address = addresses[name]
    return address === undefined ? [] : [{name, start: () => others[name](address)}]
  })
  const groups = [
    ...Object.entries(comparisons).map(([title, starts]) => ({title, servers: chosen(starts)})),
    {title: 'other databases', servers: rivals},
  ].filter(({servers}) => servers.length > 0)
  if (groups.length === 0 && own.length > 0) groups.push({title: 'alone', servers: []})

  const rows: Row[] = []
  for (const set of (await dataSets(settings)).filter(({isEmbedding}) => isEmbedding)) {
    for (const {title, servers} of groups) {
      const peers = new Map<string, Peer>()
      try {
        for (const {name, start} of [...own, ...servers]) peers.set(name, await start())
        rows.push({what: `${set.name}: ${title}`, figure: ''}, ...(await loadRows(peers, set)))
        for (const share of shares) rows.push(...(await searchRows(peers, set, share)))
      } finally {
        for (const peer of peers.values()) await peer.close()
      }
    }
    for (const [name, comparison] of Object.entries(writeComparisons)) {
      if (isChosen(name)) rows.push(...(await writeRows(comparison, set)))
    }
  }
  if (rows.length === 0) throw new Error('none of the data sets has embeddings')
  return rows
}

async function loadRows(peers: ReadonlyMap<string, Peer>, set: DataSet): Promise<Row[]> {
  const rows: Row[] = []
  for (const peer of peers.values()) {
    progress(`${set.name}: loading ${peer.name}`)
    const perSecond = await write(peer, set)
    const writtenAt = performance.now()
    await peer.index(set.documents)
    const seconds = set.documents / perSecond + (performance.now() - writtenAt) / 1_000
    rows.push({what: `load: ${peer.name}`, figure: `${Math.round(perSecond)}/s, indexed after ${seconds.toFixed(1)} s`})
  }
  return rows
}

async function writeRows({title, start, wanted}: typeof writeComparisons.replicas, set: DataSet): Promise<Row[]> {
  const builds = [...comparedBuilds()].map(([name, program]) => ({name, program, rates: [] as number[]}))
  for (let round = 0; round < writeRounds; round++) {
    for (const {name, program, rates} of builds) {
      progress(`${set.name}: ${title} of ${name}`)
      const peer = await start(name, program)
      rates.push(Math.round(await write(peer, set).finally(() => peer.close())))
    }
  }
  const [own, other] = builds.map(({rates}) => median(rates))
  return [
    ...builds.map(({name, rates}) => ({
      what: `${title}: ${name}`,
      figure: `${median(rates)}/s (${rates.join(', ')})`,
    })),
    ...ratioRow(`${title}: writes / baseline`, own, other, wanted),
  ]
}

async function searchRows(peers: ReadonlyMap<string, Peer>, set: DataSet, share: Share): Promise<Row[]> {
  const sides = {
    own: peers.get('own'),
    rivals: otherNames.flatMap((name) => peers.get(name) ?? []),
    twin: peers.get('one-core'),
  }
  const figures = await compare([...peers.values()], sides, set, share)
  const of = (name: string) => figures.get(peers.get(name) as Peer)
  const textOf = (each: SearchFigures) => figuresText(each) + roundsText(of('own'), each)
  for (const [{name}, each] of figures) progress(`${set.name}, ${share} %: ${name}: ${textOf(each)}`)
  const rivals = sides.rivals.flatMap((peer) => figures.get(peer) ?? []).filter(({recall}) => recall >= recallWanted)
  const best = (figure: 'perSecond' | 'p99Ms', choose: typeof Math.max) =>
    rivals.length === 0 ? undefined : choose(...rivals.map((rival) => rival[figure]))
  const costRow = (name: string, goal: {must: number; aim: number}, least = 'least') => {
    const times = (of(name)?.cpuMs ?? Number.NaN) / (of(least)?.cpuMs ?? Number.NaN)
    return Number.isNaN(times) ? [] : [goalRow(`processor time: ${name} / ${least}`, times.toFixed(2), times, goal)]
  }
  const rows = [
    ...[...figures].map(([{name}, each]) => ({what: name, figure: textOf(each)})),
    ...ratioRow('searches / baseline', of('own')?.perSecond, of('baseline')?.perSecond, 2.5),
    ...ratioRow('searches / best other', of('own')?.perSecond, best('perSecond', Math.max), 1),
    ...ratioRow('best other p99 / own', best('p99Ms', Math.min), of('own')?.p99Ms, 1),
    ...ratioRow('the same at the load of the fastest other', best('p99Ms', Math.min), of('own')?.p99AtRivalsLoadMs, 1),
    ...coreRows(of('own'), of('one-core')),
    ...costRow('own', {must: 2, aim: 1.3}),
    ...costRow('apart', {must: 3, aim: 2}),
    ...costRow('partitions', {must: 2, aim: 1.3}, 'least-partitions'),
  ]
  return rows.map((row) => ({...row, what: `${share} %: ${row.what}`}))
}

/** The rate on all cores if the clients took no processor time, divided by that on one core if it never waited for a request. */
function gainOfCores(all: Rate, one: Rate): number {
  const cores = availableParallelism()
  const withoutLoad = (all.perSecond * cores) / (cores - (all.perSecond * all.loadMs) / 1_000)
  return withoutLoad / Math.max(one.perSecond, 1_000 / one.cpuMs)
}

function coreRows(all: SearchFigures | undefined, one: SearchFigures | undefined): Row[] {
  if (all === undefined || one === undefined) return []
  const withFew = gainOfCores(all.withFewClients, one.withFewClients)
  return [
    atLeast('all cores / one core', gainOfCores(all, one), 1.6),
    {what: `the same with ${fewClients} clients`, figure: withFew.toFixed(2)},
  ]
}

function figuresText({
  effort,
  recall,
  perSecond,
  p99Ms,
  p99AtRivalsLoadMs,
  cpuMs,
  withFewClients,
}: SearchFigures): string {
  const rates = `${Math.round(perSecond)}/s (${fewClients} clients: ${Math.round(withFewClients.perSecond)})`
  const times = Object.entries({
    'of processor': cpuMs,
    p99: p99Ms,
    "p99 at the fastest other's load": p99AtRivalsLoadMs,
  })
    .filter(([, ms]) => !Number.isNaN(ms))
    .map(([what, ms]) => `${ms.toFixed(2)} ms ${what}`)
  return [rates, ...times, `recall ${recall.toFixed(3)} (ef ${effort})`].join(', ')
}

/** Shows how certain the order of two p99s is. */
function roundsText(own: SearchFigures | undefined, other: SearchFigures): string {
  if (own === undefined || own === other || other.tailsMs.length === 0) return ''
  const higher = other.tailsMs.filter((ms, round) => ms > (own.tailsMs[round] ?? Number.NaN))
  return `, higher p99 than own in ${higher.length} of ${other.tailsMs.length} rounds`
}

/** No row unless both were measured. */
function ratioRow(what: string, figure: number | undefined, other: number | undefined, wanted: number): Row[] {
  return figure === undefined || other === undefined ? [] : [atLeast(what, figure / other, wanted)]
}
