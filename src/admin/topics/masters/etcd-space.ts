/**
 * Frees space in the metadata store in three steps: remove history (compact), release free space (defrag), and clear
 * the alarm that a full store has raised (alarm). Every change is journalled.
 */
import {toCodedError} from '../../../errors/coded-error.js'
import type {EtcdAlarm, EtcdMaintenance} from '../../../meta/etcd-store-maintenance.js'
import type {CallOptions} from '../../../meta/store.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {type Proposal, proposal} from '../../session/changes/proposal.js'
import type {Listing} from '../../session/listing.js'

/** Defragmenting a full etcd of 8 GB takes minutes. */
export const defragTimeoutMs = 600_000

export interface Defragmented {
  readonly endpoint: string
  readonly beforeBytes: number
  readonly afterBytes: number
}

/** The endpoints are defragmented one after the other, because each stops answering meanwhile. */
export function defragPlan(endpoints: readonly string[]): Proposal {
  const steps = endpoints.map((subject) => ({
    step: 'free unused disk space; the endpoint does not respond meanwhile',
    subject,
  }))
  return proposal('master etcd defrag', steps)
}

export async function defragment(
  etcd: EtcdMaintenance,
  writer: GuardedWriter,
  endpoints: readonly string[],
  options: CallOptions,
): Promise<Listing<Defragmented>> {
  const rows: Defragmented[] = []
  for (const endpoint of endpoints) {
    const {dbBytes: beforeBytes} = await etcd.statusOf(endpoint, options)
    const request = {action: 'master etcd defrag', request: `Defragment ${endpoint}`}
    await writer.request(request, () => etcd.defragment(endpoint, options))
    const {dbBytes: afterBytes} = await etcd.statusOf(endpoint, options)
    rows.push({endpoint, beforeBytes, afterBytes})
  }
  return {rows, source: null, warnings: []}
}

export function compactPlan(revision: number): Proposal {
  const step = `delete the history before revision ${revision}; --at, meta history and events cannot read it any more`
  return proposal('master etcd compact', [{step, subject: `revision ${revision}`}], {
    isDestructive: true,
  })
}

export async function compact(
  etcd: EtcdMaintenance,
  writer: GuardedWriter,
  revision: number,
  options: CallOptions,
): Promise<Listing<{readonly revision: number}>> {
  const request = {action: 'master etcd compact', request: `Compact ${revision}`}
  await writer.request(request, () =>
    etcd.compact(revision, options).catch((thrown: unknown) => {
      // The history before this revision is gone already.
      if (toCodedError(thrown).errorName !== 'META_COMPACTED') throw thrown
    }),
  )
  return {rows: [{revision}], source: null, warnings: []}
}

export function disarmPlan(alarms: readonly EtcdAlarm[]): Proposal {
  const steps = alarms.map(({member, alarm}) => ({
    step: `clear alarm ${alarm}`,
    subject: `member ${member}`,
    before: alarm,
    after: null,
  }))
  return proposal('master etcd alarm', steps)
}

export async function disarm(
  etcd: EtcdMaintenance,
  writer: GuardedWriter,
  alarms: readonly EtcdAlarm[],
  options: CallOptions,
): Promise<void> {
  for (const alarm of alarms) {
    const request = {action: 'master etcd alarm', request: `Disarm ${alarm.alarm} of ${alarm.member}`}
    await writer.request(request, () => etcd.disarm(alarm, options))
  }
}

/** All three steps. */
export function reclaimPlan(revision: number, endpoints: readonly string[], alarms: readonly EtcdAlarm[]): Proposal {
  const first = compactPlan(revision)
  return {...first, steps: [first, defragPlan(endpoints), disarmPlan(alarms)].flatMap(({steps}) => steps)}
}
