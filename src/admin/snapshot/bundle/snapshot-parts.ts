/**
 * Splits a cluster snapshot into parts that change independently, as a capture stores them, and restores a bundle's
 * fields from them.
 */

import type {NodeId} from '../../../entity/ids.js'
import {addTo} from '../../../entity/maps.js'
import type {PartitionInfo, ServerStats} from '../../../entity/report.js'
import {backupRecord} from '../../../meta/offline/meta-backup.js'
import type {Difference, Parts, Sample, SampledState} from '../../../meta/offline/samples.js'
import type {KeyValue} from '../../../meta/store.js'
import type {TimedSamples} from '../../session/timed-samples.js'
import type {ClusterEvent} from '../cluster-event.js'
import type {ClusterSnapshot} from '../cluster-snapshot.js'
import type {NodeReport} from '../reports.js'
import {type Bundled, bundled, type StoredAnswer} from './bundled.js'
import type {Redaction} from './redaction.js'

/**
 * Includes everything but the time, which is in the sample. Keys begin with a slash, the names of other parts do not.
 */
export function partsOf(snapshot: ClusterSnapshot, kvs: Iterable<KeyValue>, redaction: Redaction): Parts {
  const records = [...kvs].map((kv) => redaction.record(snapshot.metadata.keys, kv))
  const {nodes, takenAtMs, ...others} = redaction.said(bundled(snapshot))
  const parts = new Map<string, unknown>(Object.entries(others))
  for (const [node, answer] of nodes) {
    if (!answer.told) {
      parts.set(`node ${node}`, answer)
      continue
    }
    const {partitions, stats, ...rest} = answer.value
    parts.set(`node ${node}`, {...answer, value: rest})
    parts.set(`stats ${node}`, stats)
    for (const info of partitions) parts.set(`partition ${node} ${info.pid}`, info)
  }
  for (const record of records) parts.set(record.key, backupRecord(record))
  return parts
}

export function bundledIn({sample, parts}: SampledState): Bundled {
  const infos = new Map<string, PartitionInfo[]>()
  for (const [name, info] of parts) {
    const [, node] = /^partition (\d+) \d+$/.exec(name) ?? []
    if (node !== undefined) addTo(infos, node, info as PartitionInfo)
  }
  const nodes: [NodeId, StoredAnswer<NodeReport>][] = []
  for (const [name, part] of parts) {
    const [, node] = /^node (\d+)$/.exec(name) ?? []
    if (node === undefined) continue
    const answer = part as StoredAnswer<NodeReport>
    const partitions = (infos.get(node) ?? []).sort((a, b) => a.pid - b.pid)
    const stats = (parts.get(`stats ${node}`) ?? null) as ServerStats | null
    const whole = answer.told ? {...answer, value: {...answer.value, partitions, stats}} : answer
    nodes.push([Number(node) as NodeId, whole])
  }
  const others = Object.fromEntries(parts) as unknown as Bundled
  const {store, masters, settings, leases, failedNodes = [], routers = [], certificates = []} = others
  nodes.sort(([a], [b]) => a - b)
  return {takenAtMs: Date.parse(sample.at), store, masters, settings, leases, failedNodes, routers, nodes, certificates}
}

export interface CapturedSample extends Sample {
  /** Why taking the sample failed, or null. */
  readonly failed: string | null
  /** The events since the previous sample. */
  readonly events: readonly ClusterEvent[]
}

/** The fields that a bundle made by a capture has in addition to those of any bundle. */
export interface Captured extends TimedSamples<CapturedSample> {
  readonly startedAt: string
  readonly ended: CaptureEnd
}

/** `cut off`: the process was killed, and the bundle was made afterwards from its samples. */
export type CaptureEnd = 'stopped' | 'time' | 'size' | 'cut off'

export const nothingChanged: Difference = {put: {}, gone: []}
