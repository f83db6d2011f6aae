/** The commands of a rolling upgrade, with the flags that this cluster needs. */
import {partitionsLostWithout} from '../../diagnosis/remedies/stop-objections.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {clusterProcesses, execExample} from '../restart/cluster-processes.js'
import type {ServerConversion} from './conversion-needs.js'

export interface UpgradeStep {
  /** From 1. */
  readonly step: number
  readonly command: string
  /** The machine on which to run the command; null for any that reaches the cluster. */
  readonly machine: string | null
}

/** The default timeout of the restart, to which that of long conversions is added. */
const restartMinutes = 60
/** A conversion may take this many times as long as was estimated. */
const conversionMargin = 3

export function upgradeSteps(
  snapshot: ClusterSnapshot,
  version: string,
  conversions: readonly ServerConversion[],
): UpgradeStep[] {
  const due = clusterProcesses(snapshot).filter((process) => process.version !== version)
  if (due.length === 0) return []
  const convertingMs = conversions.reduce((sum, {estimatedMs}) => sum + estimatedMs, 0)
  const minutes = Math.floor((conversionMargin * convertingMs) / 60_000)
  const restart = [
    'vearchctl node restart --all --upgrade',
    due.some(({nodes}) => partitionsLostWithout(snapshot, nodes).length > 0) && '--force=quorum',
    minutes > 0 && `--timeout ${restartMinutes + minutes}m`,
    due.some(({instance, returns}) => instance === null || !returns) && execExample,
  ]
  return [
    {step: 1, command: 'vearchctl meta backup before-upgrade.jsonl', machine: null},
    {step: 2, command: `npm install -g ./vearchctl-${version}.tgz`, machine: 'every machine'},
    {step: 3, command: restart.filter(Boolean).join(' '), machine: null},
  ]
}
