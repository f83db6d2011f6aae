/** The processes of a cluster, from the records that their roles write when they start. Pure. */

import type {NodeId} from '../../../entity/ids.js'
import type {RestartStep} from '../../../entity/routine.js'
import {wordsOfCommand} from '../../../entity/shell-word.js'
import type {StartedWith} from '../../../env/process/own-process.js'
import {startsSeveral} from '../../diagnosis/remedies/start-commands.js'
import {type ClusterSnapshot, knownRouters, machineOfRouter} from '../../snapshot/cluster-snapshot.js'
import {leadersByNode} from '../../snapshot/replica-facts.js'

/** For processes that cannot restart themselves. */
export const execExample = "--exec 'ssh {host} sudo systemctl restart vearch@{role}'"

export interface ClusterProcess extends RestartStep {
  readonly host: string
  readonly roles: readonly string[]
  readonly nodes: readonly NodeId[]
  /** Null for a process of an earlier version. */
  readonly version: string | null
  /** Whether it is known to start again after it was asked to restart. */
  readonly returns: boolean
}

interface Part {
  readonly name: string
  readonly role: string
  readonly host: string
  readonly node?: NodeId
  readonly started: Partial<StartedWith>
}

/**
 * In the order of a rolling restart: masters, partition servers, routers. A process with several roles has the turn of its
 * first. Servers with the fewest leaders go first, so that leadership moves as rarely as possible.
 */
export function clusterProcesses(snapshot: ClusterSnapshot): ClusterProcess[] {
  const {members, servers, startedServers, startedRouters} = snapshot.metadata
  const leading = leadersByNode(snapshot)
  const parts: Part[] = [
    ...[...members.values()]
      .map(({value}) => ({name: `master ${value.name}`, role: 'master', host: value.address ?? '', started: value}))
      .sort((a, b) => a.name.localeCompare(b.name)),
    ...[...servers].map(([node, {value}]) => {
      return {name: `node ${node}`, role: 'ps', host: value.ip, node, started: startedServers.get(node)?.value ?? {}}
    }),
    ...[...knownRouters(snapshot.metadata).values()].map((address) => {
      const started = startedRouters.get(address)?.value ?? {}
      return {name: `router ${address}`, role: 'router', host: machineOfRouter(address), started}
    }),
  ]
  const processKey = ({name, host, started: {instance, pid}}: Part) =>
    instance ?? (pid === undefined ? name : `${host} ${pid}`)
  const byProcess = Map.groupBy(parts, processKey) as Map<string, [Part, ...Part[]]>
  const turn = ({roles, nodes}: ClusterProcess) => {
    if (roles[0] !== 'ps') return roles[0] === 'master' ? -1 : Number.MAX_SAFE_INTEGER
    return nodes.reduce((sum, node) => sum + (leading.get(node) ?? 0), 0)
  }
  return [...byProcess.values()].map(joinedParts).sort((a, b) => turn(a) - turn(b))
}

function joinedParts(parts: readonly [Part, ...Part[]]): ClusterProcess {
  const [{host, started}] = parts
  const {instance = null, version = null, unit, command = ''} = started
  return {
    ...{name: parts.map(({name}) => name).join(', '), instance, host, version},
    roles: [...new Set(parts.map(({role}) => role))],
    nodes: parts.flatMap(({node}) => node ?? []),
    returns: unit !== undefined || startsSeveral(command) || wordsOfCommand(command).includes('--detach'),
  }
}

/** The process that has the first role of the step now; undefined while that has no record. */
export function processOfStep(processes: readonly ClusterProcess[], step: RestartStep): ClusterProcess | undefined {
  const [first = ''] = step.name.split(', ')
  return processes.find(({name}) => name.split(', ').includes(first))
}
