/**
 * Decides what a master has to do, given the observed state. Pure; `reconciler.ts` carries the actions out.
 *
 * Every action is conditional on the record that it concerns, so several masters may decide on the same action at once.
 */

import type {NodeId, PartitionId, SpaceId} from '../../entity/ids.js'
import {addTo} from '../../entity/maps.js'
import {everyPartition} from '../../entity/partition-change.js'
import type {Removal} from '../../entity/removal.js'
import {type FailServer, type Server, unknownServer} from '../../entity/server.js'
import {isBeingCreated, type Space} from '../../entity/space.js'

export interface ObservedState {
  readonly spaces: readonly Space[]
  readonly servers: ReadonlyMap<NodeId, Server>
  readonly failServers: ReadonlyMap<NodeId, FailServer>
  /** The last known record of each server that this master has seen alive. */
  readonly lastSeen: ReadonlyMap<NodeId, Server>
  /** Whether servers that this master has not seen yet have had time to register. False shortly after its start. */
  readonly isSettled: boolean
  readonly removals: readonly Removal[]
  /** Claims of space creations: the space, and whether a master still works on it. */
  readonly claims: readonly {readonly key: string; readonly space: SpaceId; readonly alive: boolean}[]
}

export type Action =
  | {readonly type: 'markFailed'; readonly node: NodeId; readonly server: Server}
  | {readonly type: 'clearFailed'; readonly node: NodeId}
  | {readonly type: 'removeUnfinished'; readonly space: Space}
  | {readonly type: 'removeClaimed'; readonly claimKey: string}
  | {readonly type: 'workOff'; readonly space: SpaceId}

export function decide(observed: ObservedState): Action[] {
  return [...failures(observed), ...unfinished(observed), ...leftovers(observed)]
}

/**
 * A server that holds replicas and is not alive has a fail record; a live server has none. Replicas of a removed space
 * count too: without the record, an operator could not declare that the server will not come back for them.
 */
function failures({spaces, servers, failServers, lastSeen, isSettled, removals}: ObservedState): Action[] {
  const held = new Map<NodeId, PartitionId[]>()
  const hold = (id: PartitionId, nodes: readonly NodeId[]) => {
    for (const node of nodes) addTo(held, node, id)
  }
  for (const space of spaces) for (const {id, replicas = []} of everyPartition(space)) hold(id, replicas)
  for (const {pending} of removals) for (const {partition, nodes} of pending) hold(partition, nodes)
  const isExpected = (node: NodeId) => !isSettled && !lastSeen.has(node)
  const failed = [...held].filter(([node]) => !servers.has(node) && !failServers.has(node) && !isExpected(node))
  const returned = [...failServers.keys()].filter((node) => servers.has(node))
  return [
    ...failed.map(([node, ids]): Action => {
      // A server may have failed before any running master saw it alive.
      const server = {...(lastSeen.get(node) ?? unknownServer(node)), p_ids: ids}
      return {type: 'markFailed', node, server}
    }),
    ...returned.map((node): Action => ({type: 'clearFailed', node})),
  ]
}

/** A space that was never published and that no master works on was left behind by a master that died. */
function unfinished({spaces, claims}: ObservedState): Action[] {
  const claimed = new Set(claims.map(({space}) => space))
  const orphans = spaces.filter((space) => isBeingCreated(space) && !claimed.has(space.id))
  const abandoned = claims.filter(({alive}) => !alive)
  return [
    ...orphans.map((space): Action => ({type: 'removeUnfinished', space})),
    ...abandoned.map(({key}): Action => ({type: 'removeClaimed', claimKey: key})),
  ]
}

/** A removal continues when a node that it waits for is alive, or when only keys are left to delete. */
function leftovers({removals, servers}: ObservedState): Action[] {
  return removals
    .filter(
      ({pending}) =>
        pending.length === 0 ||
        pending.some(({nodes}) => nodes.some((node) => servers.has(node)) || nodes.length === 0),
    )
    .map(({space_id: space}): Action => ({type: 'workOff', space}))
}
