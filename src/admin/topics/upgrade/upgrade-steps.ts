/**
 * The order of a rolling upgrade: masters, then partition servers one by one, then routers. A new master and a new router
 * can work with servers of the version before.
 */

import {partitionsLostWithout} from '../../diagnosis/remedies/stop-objections.js'
import {type ClusterSnapshot, machineOfRouter} from '../../snapshot/cluster-snapshot.js'
import {leadersByNode} from '../../snapshot/replica-facts.js'
import type {ServerConversion} from './conversion-needs.js'
import type {ServerProcess} from './format-changes.js'

export interface UpgradeStep {
  /** From 1. */
  readonly step: number
  readonly command: string
  /** The machine on which to run the command; null for any that reaches the cluster. */
  readonly machine: string | null
}

type Command = Omit<UpgradeStep, 'step'>

const waitForHealth = (minutes: number) => `vearchctl health --wait ok --timeout ${minutes}m`
const restartMinutes = 5
const healthCheck = waitForHealth(restartMinutes)
/** A conversion may take this many times as long as was estimated. */
const conversionMargin = 3

export function upgradeSteps(
  snapshot: ClusterSnapshot,
  processes: readonly ServerProcess[],
  version: string,
  conversions: readonly ServerConversion[],
): UpgradeStep[] {
  const {metadata} = snapshot
  const leading = leadersByNode(snapshot)
  const leads = ({nodes}: ServerProcess) => nodes.reduce((sum, node) => sum + (leading.get(node) ?? 0), 0)
  // Restarted by systemd as one unit, and therefore on the turn of its partition servers.
  const shared = processes.filter(({roles}) => roles.some((role) => role !== 'ps'))
  const hosts = (role: string) => new Set(shared.filter(({roles}) => roles.includes(role)).map(({host}) => host))
  const masters = [...metadata.members.values()].map(({value}) => value.address ?? value.name)
  const routers = [...new Set([...metadata.routers.keys()].map(machineOfRouter))]
  const [mastersElsewhere, routersElsewhere] = [hosts('master'), hosts('router')]
  const commands: Command[] = [
    {command: 'vearchctl meta backup before-upgrade.jsonl', machine: null},
    {command: `npm install -g ./vearchctl-${version}.tgz`, machine: 'every machine'},
    ...[...new Set(masters)]
      .filter((host) => !mastersElsewhere.has(host))
      .flatMap((machine): Command[] => [
        {command: 'systemctl restart vearch@master', machine},
        {command: healthCheck, machine: null},
      ]),
    ...processes
      .toSorted((a, b) => leads(a) - leads(b))
      .flatMap((process) => serverCommands(snapshot, process, conversions)),
    ...routers
      .filter((host) => !routersElsewhere.has(host))
      .map((machine): Command => ({command: 'systemctl restart vearch@router', machine})),
    {command: healthCheck, machine: null},
  ]
  const isRepeated = ({command}: Command, at: number) =>
    command === healthCheck && commands[at - 1]?.command === command
  return commands.filter((command, at) => !isRepeated(command, at)).map((command, at) => ({step: at + 1, ...command}))
}

function serverCommands(
  snapshot: ClusterSnapshot,
  {nodes, host, roles}: ServerProcess,
  conversions: readonly ServerConversion[],
): Command[] {
  const own = conversions.filter(({node}) => nodes.includes(node))
  const convertingMs = own.reduce((sum, {estimatedMs}) => sum + estimatedMs, 0)
  const converted = waitForHealth(restartMinutes + Math.floor((conversionMargin * convertingMs) / 60_000))
  const [node] = nodes
  const isOnlyPs = roles.every((role) => role === 'ps')
  if (!isOnlyPs || nodes.length > 1 || node === undefined) {
    return [
      {command: `systemctl restart ${isOnlyPs ? 'vearch@ps' : 'vearch@all'}`, machine: host},
      {command: converted, machine: null},
    ]
  }
  const force = partitionsLostWithout(snapshot, nodes).length > 0 ? ' --force=quorum' : ''
  return [
    {command: `vearchctl node stop ${node} --yes${force}`, machine: null},
    {command: `vearchctl wait node ${node} --state up --timeout 2m`, machine: null},
    {command: converted, machine: null},
  ]
}
