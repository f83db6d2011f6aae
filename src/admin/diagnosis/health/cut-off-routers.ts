import type {NodeId} from '../../../entity/ids.js'
import {shellWord} from '../../../entity/shell-word.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {machineOfRouter} from '../../snapshot/known-routers.js'
import {leaderOf} from '../../snapshot/observed-partition.js'
import type {Source} from '../../snapshot/source.js'
import {contactWith} from '../../snapshot/states/node-state.js'

/** A router that does not reach servers which answer this command. */
export interface CutOffRouter {
  readonly address: string
  readonly nodes: readonly NodeId[]
  readonly detail: string
  /** Whether one of them leads a partition, and certainly no router reaches it. */
  readonly isCritical: boolean
  readonly source: Source
  readonly next: string
}

export function cutOffRouters(snapshot: ClusterSnapshot): CutOffRouter[] {
  const {routers, partitions, metadata} = snapshot
  const isOutOfReach = (node: NodeId) =>
    [...routers.values()].every((answer) =>
      answer.answered
        ? answer.value.unreached?.some(({node_id, late}) => node_id === node && !late)
        : answer.noAnswer.reason === 'unreachable',
    )
  const leads = (node: NodeId) => [...partitions.values()].some((observed) => leaderOf(observed) === node)
  return [...routers].flatMap(([name, answer]) => {
    const reported = answer.answered ? (answer.value.unreached ?? []) : []
    const unreached = reported.filter(({node_id}) => contactWith(node_id, snapshot) === 'up')
    if (unreached[0] === undefined) return []
    const {source} = answer
    const address = source.from === 'router' ? source.router : name
    const nodes = unreached.map(({node_id}) => node_id).sort((a, b) => a - b)
    const {conf = 'FILE'} = metadata.startedRouters.get(address)?.value ?? {}
    const next = `vearchctl node ping ${nodes.join(' ')} --conf ${shellWord(conf)}  # on ${machineOfRouter(address)}`
    const isCritical = nodes.some((node) => isOutOfReach(node) && leads(node))
    return [{address, nodes, detail: unreached[0].error, isCritical, source, next}]
  })
}
