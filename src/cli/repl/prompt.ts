/**
 * The prompt shows the context and the known state of its cluster, without asking the cluster. `prod 2/3 ps> `: two of three
 * partition servers are up. `prod ✗ etcd> `: etcd does not respond. `prod> `: nothing is known yet. `prod @88 ro> `: an old
 * revision, read-only. The prompt never claims that a cluster is healthy.
 */
import {basename} from 'node:path'
import type {Target} from '../../admin/session/contexts/target.js'
import type {LiveCluster} from '../../admin/session/live-cluster.js'
import type {Tone} from '../output/view.js'

export function promptText(
  context: string | null,
  known: Pick<LiveCluster, 'state' | 'cluster' | 'servers'> | null,
  target: Pick<Target, 'snapshot' | 'at' | 'readOnlyBecause'> | null,
  paint: (text: string, tone: Tone) => string,
): string {
  const {snapshot = null, at = null, readOnlyBecause = null} = target ?? {}
  const parts = [context ?? known?.cluster ?? 'vearchctl']
  if (snapshot !== null) parts.push(`snap:${basename(snapshot)}`)
  if (at !== null) parts.push(`@${at}`)
  if (readOnlyBecause !== null) parts.push('ro')
  const {state = 'unknown', servers = null} = known ?? {}
  if (state === 'down') parts.push(paint('✗ etcd', 'bad'))
  else if (state !== 'unknown' && servers !== null) {
    const {alive, all} = servers
    parts.push(paint(`${alive}/${all} ps`, alive === all ? 'good' : 'uncertain'))
  }
  return `${parts.join(' ')}> `
}
