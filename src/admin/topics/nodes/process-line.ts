/** Lists masters and routers; `node-line.ts` lists the partition servers. */

import {withoutScheme} from '../../../entity/server.js'
import type {StoredRecord} from '../../session/records/metadata.js'
import type {Answer} from '../../snapshot/answer.js'
import {type ClusterSnapshot, knownRouters} from '../../snapshot/cluster-snapshot.js'
import type {AskedState} from '../../snapshot/states/node-state.js'
import {hostPort, type NodeLine} from './node-line.js'

/**
 * A master's record outlives its process, and so does that of a crashed router. So `announced` means only that the record
 * exists. A router that was not asked is `leased` while its lease is alive.
 */
export type ProcessState = Exclude<AskedState, 'failed' | 'frozen' | 'ghost'>

export interface ProcessLine extends Pick<NodeLine, 'address' | 'leaseTtl' | 'version'> {
  /** A master's name, or a router's as in `knownRouters`. */
  readonly name: string
  readonly role: 'master' | 'router'
  readonly state: ProcessState
}

/** A line with what it was made from. */
export interface ObservedProcess {
  readonly line: ProcessLine
  readonly record: StoredRecord<unknown> | undefined
  readonly answer: Answer<unknown> | undefined
}

export function processLines(snapshot: ClusterSnapshot): ProcessLine[] {
  return observedProcesses(snapshot).map(({line}) => line)
}

export function observedProcesses(snapshot: ClusterSnapshot): ObservedProcess[] {
  return [...observedMasters(snapshot), ...observedRouters(snapshot)]
}

/** Lists the masters that have a record, and those that were asked but have none. */
function observedMasters({metadata, masters}: ClusterSnapshot): ObservedProcess[] {
  const asked = new Map(
    masters.flatMap((answer) =>
      answer.source.from === 'master' ? [[withoutScheme(answer.source.master), answer]] : [],
    ),
  )
  const observed = (name: string, address: string | null, record?: StoredRecord<unknown>): ObservedProcess => {
    const answer = asked.get(address ?? '')
    asked.delete(address ?? '')
    const state = processState(answer, 'announced')
    return {line: {name, role: 'master', address, state, leaseTtl: null, version: versionIn(answer)}, record, answer}
  }
  const announced = [...metadata.members.values()].map((record) => {
    const {name, address, api_port: port} = record.value
    return observed(name, hostPort(address, port), record)
  })
  return [...announced, ...[...asked.keys()].map((address) => observed(address, address))]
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

function observedRouters({metadata, leases, routers}: ClusterSnapshot): ObservedProcess[] {
  return [...knownRouters(metadata)].map(([name, address]) => {
    const [registered, answer] = [metadata.routers.get(name), routers.get(name)]
    const lease = registered?.lease ?? null
    const line: ProcessLine = {
      name,
      role: 'router',
      address,
      state: processState(answer, registered === undefined ? 'announced' : 'leased'),
      leaseTtl: lease === null || !leases.answered ? null : (leases.value.get(lease) ?? null),
      version: versionIn(answer),
    }
    return {line, record: registered ?? metadata.startedRouters.get(address), answer}
  })
}
