/**
 * Frees space in the metadata store in three steps: remove history (compact), release free space (defrag), and clear
 * the alarm that a full store has raised (alarm). Every change is journalled.
 */

import {tolerating} from '../../../errors/coded-error.js'
import type {EtcdAlarm, EtcdMaintenance} from '../../../meta/etcd-store-maintenance.js'
import type {CallOptions} from '../../../meta/store.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {proposal} from '../../session/changes/proposal.js'
import type {Listing} from '../../session/listing.js'

/** Defragmenting a full etcd of 8 GB takes minutes. */
export const defragTimeoutMs = 600_000

export interface Defragmented {
  readonly endpoint: string
  readonly beforeBytes: number
  readonly afterBytes: number
}

/** The endpoints are defragmented one after the other, because each stops answering meanwhile. */
export function prepareDefrag(etcd: EtcdMaintenance, endpoints: readonly string[], signal: AbortSignal) {
  const action = 'master etcd defrag'
  const step = 'free unused disk space; the endpoint does not respond meanwhile'
  const steps = endpoints.map((subject) => ({step, subject}))
  const options = {signal, timeoutMs: defragTimeoutMs}
  const apply = async (writer: GuardedWriter): Promise<Listing<Defragmented>> => {
    const rows: Defragmented[] = []
    for (const endpoint of endpoints) {
      const {dbBytes: beforeBytes} = await etcd.statusOf(endpoint, options)
      await writer.request({action, request: `Defragment ${endpoint}`}, () => etcd.defragment(endpoint, options))
      const {dbBytes: afterBytes} = await etcd.statusOf(endpoint, options)
      rows.push({endpoint, beforeBytes, afterBytes})
    }
    return {rows, source: null, warnings: []}
  }
  return {plan: proposal(action, steps), apply}
}

export function prepareCompact(etcd: EtcdMaintenance, revision: number, signal: AbortSignal) {
  const action = 'master etcd compact'
  const step = `delete the history before revision ${revision}; --at, meta history and events cannot read it any more`
  const apply = async (writer: GuardedWriter): Promise<Listing<{readonly revision: number}>> => {
    // If the history before this revision is gone already, nothing is left to do.
    await writer.request({action, request: `Compact ${revision}`}, () =>
      etcd.compact(revision, {signal, timeoutMs: defragTimeoutMs}).catch(tolerating('META_COMPACTED', null)),
    )
    return {rows: [{revision}], source: null, warnings: []}
  }
  return {plan: proposal(action, [{step, subject: `revision ${revision}`}], {isDestructive: true}), apply}
}

export function prepareDisarm(etcd: EtcdMaintenance, alarms: readonly EtcdAlarm[], options: CallOptions) {
  const action = 'master etcd alarm'
  const steps = alarms.map(({member, alarm}) => ({
    step: `clear alarm ${alarm}`,
    subject: `member ${member}`,
    before: alarm,
  }))
  const apply = async (writer: GuardedWriter): Promise<void> => {
    for (const alarm of alarms) {
      const request = `Disarm ${alarm.alarm} of ${alarm.member}`
      await writer.request({action, request}, () => etcd.disarm(alarm, options))
    }
  }
  return {plan: proposal(action, steps), apply}
}

/** All three steps. */
export async function prepareReclaim(etcd: EtcdMaintenance, revision: number, signal: AbortSignal) {
  const alarms = (await etcd.alarms({signal})).filter(({alarm}) => alarm === 'NOSPACE')
  const compact = prepareCompact(etcd, revision, signal)
  const defrag = prepareDefrag(etcd, etcd.endpoints, signal)
  const disarm = prepareDisarm(etcd, alarms, {signal, timeoutMs: defragTimeoutMs})
  const apply = async (writer: GuardedWriter): Promise<Listing<Defragmented>> => {
    await compact.apply(writer)
    const sizes = await defrag.apply(writer)
    await disarm.apply(writer)
    return sizes
  }
  return {plan: {...compact.plan, steps: [compact, defrag, disarm].flatMap(({plan}) => plan.steps)}, apply}
}
