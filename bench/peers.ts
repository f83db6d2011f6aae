/**
 * This database beside others, with the same documents, at the same recall, in one run. The others must run already:
 * their addresses are given by `--pgvector postgres://…`, `--chroma http://…` and `--weaviate http://…`.
 */
import {chroma} from './peers/chroma.js'
import {
  clients,
  compare,
  documentCount,
  documentsOf,
  type Load,
  load,
  recallWanted,
  shares,
} from './peers/comparison.js'
import {own} from './peers/own.js'
import type {Peer} from './peers/peer.js'
import {pgvector} from './peers/pgvector.js'
import {weaviate} from './peers/weaviate.js'
import {atLeast, type Row} from './table.js'

const kinds = {pgvector, chroma, weaviate}
export const peerFlags = {pgvector: {type: 'string'}, chroma: {type: 'string'}, weaviate: {type: 'string'}} as const
const peerNames = Object.keys(kinds) as readonly (keyof typeof kinds)[]
export type PeerAddresses = Readonly<Partial<Record<keyof typeof kinds, string>>>

const fasterWanted = 2

export async function peersBench(addresses: PeerAddresses): Promise<Row[]> {
  const others = peerNames.flatMap((name) => {
    const url = addresses[name]
    return url === undefined ? [] : [() => kinds[name](url, clients)]
  })
  const peers: Peer[] = []
  try {
    for (const open of [() => own(clients), ...others]) peers.push(await open())
    const documents = documentsOf(documentCount)
    const rows: Row[] = []
    for (const peer of peers) {
      process.stderr.write(`loading ${peer.name}\n`)
      rows.push({what: `${peer.name}: load`, figure: loadText(await load(peer, documents))})
    }
    for (const share of shares) {
      process.stderr.write(`searching ${share} %\n`)
      const figures = await compare(peers, documents, share)
      for (const [peer, {effort, recall, perSecond, p99Ms, cpuMs}] of figures) {
        const cpu = cpuMs === null ? '' : `, ${cpuMs.toFixed(2)} ms of processor time`
        rows.push({
          what: `${peer.name}: searches of ${share} %`,
          figure: `${Math.round(perSecond)}/s, p99 ${p99Ms.toFixed(1)} ms${cpu}, recall ${recall.toFixed(3)} (ef ${effort})`,
        })
      }
      const [first, ...rest] = [...figures.values()]
      const best = Math.max(...rest.filter(({recall}) => recall >= recallWanted).map(({perSecond}) => perSecond))
      if (first !== undefined && best > 0)
        rows.push(atLeast(`searches of ${share} %: times the best other`, first.perSecond / best, fasterWanted))
    }
    return rows
  } finally {
    for (const peer of peers) await peer.close()
  }
}

function loadText({seconds, indexSeconds, diskBytes, residentBytes}: Load): string {
  const mib = (bytes: number) => `${Math.round(bytes / 2 ** 20)} MiB`
  const memory = residentBytes === null ? '' : `, ${mib(residentBytes)} of memory`
  return `${seconds.toFixed(0)} s, of which index ${indexSeconds.toFixed(0)} s; ${mib(diskBytes)} on disk${memory}`
}
