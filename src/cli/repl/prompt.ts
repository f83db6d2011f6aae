/**
 * The prompt shows the context and the known state of its cluster, without asking the cluster. `prod 2/3 ps> `: two of three
 * partition servers are up. `prod ✗ etcd> `: etcd does not respond. `prod> `: nothing is known yet. `prod @88 ro> `: an old
 * revision, read-only. The prompt never claims that a cluster is healthy.
 */
import {basename} from 'node:path'
import type {Target} from '../../admin/session/contexts/target.js'
import type {LiveCluster} from '../../admin/session/live-cluster.js'
import type {Tone} from '../output/view.js'

type Seen = Pick<Target, 'snapshot' | 'at' | 'readOnlyBecause'>
type Known = Pick<LiveCluster, 'state' | 'cluster' | 'servers'>

export function promptText(
  context: string | null,
  known: Known | null,
  target: Seen | null,
  paint: (text: string, tone: Tone) => string,
): string {
  const name = context ?? known?.cluster ?? 'vearchctl'
  const state = known === null ? null : stateText(known)
  const parts = [name, ...(target === null ? [] : marks(target)), ...(state === null ? [] : [paint(...state)])]
  return `${parts.join(' ')}> `
}

/** Marks for an unusual target: a snapshot file, an old revision, read-only. */
function marks({snapshot, at, readOnlyBecause}: Seen): string[] {
  return [
    ...(snapshot === null ? [] : [`snap:${basename(snapshot)}`]),
    ...(at === null ? [] : [`@${at}`]),
    ...(readOnlyBecause === null ? [] : ['ro']),
  ]
}

function stateText({state, servers}: Known): [text: string, tone: Tone] | null {
  if (state === 'down') return ['✗ etcd', 'bad']
  if (state === 'unknown' || servers === null) return null
  const {alive, all} = servers
  return [`${alive}/${all} ps`, alive === all ? 'good' : 'uncertain']
}
