/** Lists masters and routers; `node-line.ts` lists the partition servers. */
import type {Answer} from '../snapshot/answer.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {knownRouters} from '../snapshot/known-routers.js'
import type {AskedState} from './node-state.js'

/**
 * A master's record outlives its process, and so does that of a crashed router. So `announced` means only that the record
 * exists. A router that was not asked is `leased` while its lease is alive.
 */
export type ProcessState = Exclude<AskedState, 'failed' | 'frozen' | 'ghost'>

export interface ProcessLine {
  /** A master's name, or a router's as in `knownRouters`. */
  readonly name: string
  readonly role: 'master' | 'router'
  readonly address: string | null
  readonly state: ProcessState
  /** In seconds; null if there is no lease or its state is unknown. */
  readonly leaseTtl: number | null
  readonly version: string | null
}

export function processLines(snapshot: ClusterSnapshot): ProcessLine[] {
  return [...masterLines(snapshot), ...routerLines(snapshot)]
}

/** Lists the masters that have a record, and those that were asked but have none. */
function masterLines({metadata, masters}: ClusterSnapshot): ProcessLine[] {
  const asked = new Map(
    masters.flatMap((answer) => (answer.source.from === 'master' ? [[addressIn(answer.source.master), answer]] : [])),
  )
  const announced = [...metadata.members.values()].map(({value}): ProcessLine => {
    const address = value.address === undefined ? null : `${value.address}:${value.api_port ?? ''}`
    const answer = address === null ? undefined : asked.get(address)
    if (address !== null) asked.delete(address)
    return masterLine(value.name, address, answer)
  })
  return [...announced, ...[...asked].map(([address, answer]) => masterLine(address, address, answer))]
}

function masterLine(
  name: string,
  address: string | null,
  answer: ClusterSnapshot['masters'][number] | undefined,
): ProcessLine {
  const state = processState(answer, 'announced')
  return {name, role: 'master', address, state, leaseTtl: null, version: versionIn(answer)}
}

/** A process that refuses the request, for example because of its password, is up. */
function processState(answer: Answer<unknown> | undefined, unasked: 'announced' | 'leased'): ProcessState {
  if (answer === undefined) return unasked
  if (answer.answered) return 'up'
  const {reason} = answer.noAnswer
  if (reason === 'notAsked') return unasked
  if (reason === 'refused') return 'up'
  return reason === 'impostor' ? 'impostor' : 'silent'
}

function versionIn(answer: Answer<{readonly version: string}> | undefined): string | null {
  return answer?.answered === true ? answer.value.version || null : null
}

function routerLines({metadata, leases, routers}: ClusterSnapshot): ProcessLine[] {
  return [...knownRouters(metadata)].map(([name, address]) => {
    const record = metadata.routers.get(name)
    const lease = record?.lease ?? null
    return {
      name,
      role: 'router',
      address,
      state: processState(routers.get(name), record === undefined ? 'announced' : 'leased'),
      leaseTtl: lease === null || !leases.answered ? null : (leases.value.get(lease) ?? null),
      version: versionIn(routers.get(name)),
    }
  })
}

function addressIn(url: string): string {
  return url.replace(/^https?:\/\//, '')
}
