/**
 * Which program runs a cluster: this one, of any release, or Vearch. Both have the same records and routes, but the same write can
 * be safe on one and destroy data on the other. `capabilities.ts` says what follows from it. Pure.
 *
 * The metadata alone tells it, so it is known while masters are down, and for a snapshot file. `Session.product` adds what the
 * masters say of themselves.
 */
import {isObject} from '../../../entity/json.js'
import {memberId} from '../../../meta/member-id.js'
import type {Metadata} from '../records/metadata.js'

export interface Product {
  readonly name: 'vearchctl' | 'Vearch'
  /** Null if only the record of a master is known, which has none. */
  readonly version: string | null
}

/**
 * The product of a build, as servers record it and as `GET /` shows it; null if this is none. Vearch's builds have a time and a commit,
 * and no release of this program has either.
 */
export function productOfBuild(build: unknown): Product | null {
  if (!isObject(build) || typeof build.build_version !== 'string') return null
  const {build_version: version, build_time: time, commit_id: commit} = build
  return {name: time || commit || /^v\d/.test(version) ? 'Vearch' : 'vearchctl', version}
}

export function isVearchBuild(build: unknown): boolean {
  return productOfBuild(build)?.name === 'Vearch'
}

/** If any of them is Vearch, its limits hold for the cluster. */
export function productAmong(products: readonly (Product | null)[]): Product | null {
  return products.find((product) => product?.name === 'Vearch') ?? products.find((product) => product !== null) ?? null
}

export type ProductRecords = Pick<Metadata, 'keys' | 'servers' | 'failServers' | 'startedServers' | 'members'>

/**
 * Null if no master or server has left a record. Servers that run count first, because a cluster that was taken over keeps the records
 * of the masters and failed servers that it had before.
 */
export function productOf({keys, servers, failServers, startedServers, members}: ProductRecords): Product | null {
  const ofServers =
    productAmong([...servers.values()].map(({value}) => productOfBuild(value.version))) ??
    productAmong([...failServers.values()].map(({value}) => productOfBuild(value.server.version)))
  if (ofServers !== null) return ofServers
  // A master writes its record at each start. Vearch's has the id of the etcd member in its key.
  const [last] = [...members.values()].sort((a, b) => b.modRevision - a.modRevision)
  if (last === undefined) return startedServers.size > 0 ? {name: 'vearchctl', version: null} : null
  const isOurs = last.key === keys.member(String(memberId(last.value.name)))
  return {name: isOurs ? 'vearchctl' : 'Vearch', version: null}
}

export function isVearch(records: ProductRecords): boolean {
  return productOf(records)?.name === 'Vearch'
}
