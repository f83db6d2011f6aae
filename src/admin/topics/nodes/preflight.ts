/** `node preflight`: predicts what would happen if the partition server with these data directories were started. */

import {type AutomaticAction, nextAutomaticActions} from '../../plan/blast-radius.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'

export interface PreflightLine {
  readonly check: 'configuration' | 'identity' | 'registration' | 'partitions'
  /** `refused`: the server would not start. `harm`: it would start and destroy data. */
  readonly verdict: 'ok' | 'note' | 'refused' | 'harm'
  readonly detail: string
}

export function preflight(snapshot: ClusterSnapshot): PreflightLine[] {
  return [...configuration(snapshot), ...snapshot.disks.flatMap((disk) => onDisk(snapshot, disk))]
}

function configuration({config}: ClusterSnapshot): PreflightLine[] {
  if (!config.answered) return [{check: 'configuration', verdict: 'note', detail: config.noAnswer.detail}]
  const faults = config.value.findings.filter(({severity}) => severity === 'error')
  if (faults.length === 0) return [{check: 'configuration', verdict: 'ok', detail: config.value.path}]
  return faults.map(({key, text}) => ({check: 'configuration', verdict: 'refused', detail: `${key} ${text}`.trim()}))
}

function onDisk(snapshot: ClusterSnapshot, disk: ClusterSnapshot['disks'][number]): PreflightLine[] {
  const {keys, servers, partitions: records} = snapshot.metadata
  if (!disk.answered) return [{check: 'identity', verdict: 'refused', detail: disk.noAnswer.detail}]
  const {identity, partitions} = disk.value
  if (identity === null && partitions.length > 0)
    return [{check: 'identity', verdict: 'harm', detail: 'server_meta.txt is missing, so no partition would be loaded'}]
  if (identity === null)
    return [{check: 'identity', verdict: 'note', detail: 'no node id yet; a new one would be assigned'}]
  const {node, cluster} = identity
  if (cluster !== keys.cluster) {
    const detail = `the data belongs to node ${node} of cluster ${cluster}, not of ${keys.cluster}`
    return [{check: 'identity', verdict: 'refused', detail}]
  }
  const live = servers.get(node)?.value
  const registration: PreflightLine =
    live === undefined
      ? {check: 'registration', verdict: 'ok', detail: `node ${node} is not registered at the moment`}
      : {check: 'registration', verdict: 'refused', detail: `node ${node} is already up at ${live.ip}:${live.rpc_port}`}
  const wipes = nextAutomaticActions(snapshot).filter(
    (action): action is Wipe => action.job === 'server start' && action.node === node,
  )
  const kept = [...records.values()].filter(({value}) => (value.replicas ?? []).includes(node)).length
  return [
    {check: 'identity', verdict: 'ok', detail: `node ${node} of cluster ${cluster}`},
    registration,
    {check: 'partitions', verdict: 'ok', detail: `${partitions.length} on disk, ${kept} in the metadata`},
    ...wipes.map(wipeLine),
  ]
}

type Wipe = AutomaticAction & {readonly job: 'server start'}

/**
 * A server of this program would set such a partition aside instead of deleting it. The operator may start either
 * program.
 */
function wipeLine({partition, loses: {docs, bytes, isLastCopy}}: Wipe): PreflightLine {
  const what = `${docs ?? 'an unknown number of'} docs, ${bytes ?? 'unknown'} bytes${isLastCopy ? ', the last copy' : ''}`
  const detail = `an original Vearch server would delete partition ${partition} (${what}); a vearchctl server moves it aside`
  return {check: 'partitions', verdict: 'harm', detail}
}
