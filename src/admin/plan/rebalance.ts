/** The plan that balances the load of the servers in each pool (`diagnosis/placement/balance.ts`). */
import type {NodeId} from '../../entity/ids.js'
import {paramError} from '../../errors/coded-error.js'
import {Balance, type Moves, poolsOf, type RebalanceMeasure} from '../diagnosis/placement/balance.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {type DraftOptions, flagsText, PlanDraft} from './plan-draft.js'

export interface RebalanceOptions extends Pick<DraftOptions, 'force'> {
  readonly by: RebalanceMeasure
  /** In the form `db/space`; all spaces if absent. */
  readonly space?: string
  /** Balancing stops at this score. */
  readonly threshold?: number
  readonly maxMoves?: number
}

export interface PoolBalance {
  readonly pool: string
  readonly before: number
  readonly after: number
  readonly loads: readonly {readonly node: NodeId; readonly before: number; readonly after: number}[]
}

const thresholdDefault = 0.1
const maxMovesDefault = 20
/** A larger plan would take so long that its figures would be outdated before its end. */
const maxMovesMax = 1_000

export function planRebalance(snapshot: ClusterSnapshot, options: RebalanceOptions) {
  const {by, space, threshold = thresholdDefault, maxMoves = maxMovesDefault, force = []} = options
  if (!(maxMoves > 0 && maxMoves <= maxMovesMax)) throw paramError(`a plan has at most ${maxMovesMax} moves`)
  const percent = options.threshold === undefined ? null : Math.round(threshold * 100)
  const flags = flagsText({by, space, 'max-moves': options.maxMoves, threshold: percent})
  const draft = new PlanDraft(snapshot, {action: `partitions rebalance${flags}`, force})
  const moves: Moves = {
    snapshot,
    candidates: draft.candidates,
    placementOf: (observed) => draft.observed(observed.id).placement,
    move: ({id}, from, to) =>
      draft.attempt(id, () => (by === 'leaders' ? draft.transfer(id, to) : draft.move(id, from, to))),
  }
  const pools: PoolBalance[] = []
  let left = maxMoves
  for (const [pool, nodes] of poolsOf(snapshot)) {
    const balance = new Balance(moves, nodes, by, space ?? null)
    const [before, loads] = [balance.score, balance.loads()]
    while (left > 0 && balance.score > threshold && balance.improve()) left--
    const after = balance.loads()
    const compared = nodes.map((node) => ({node, before: loads.get(node) ?? 0, after: after.get(node) ?? 0}))
    pools.push({pool, before, after: balance.score, loads: compared})
  }
  return {plan: draft.build(), pools}
}
