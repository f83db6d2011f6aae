/** `health --summary`: a summary of the cluster. A field is null if its source could not be asked. */

import {healthOf} from '../diagnosis/health/health.js'
import {mutesIn} from '../diagnosis/mutes.js'
import type {Session} from '../session/session.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {collectSnapshot} from '../snapshot/collect-snapshot.js'
import {docsOf} from '../snapshot/observed-partition.js'
import {routerFaults} from '../snapshot/states/conditions.js'
import {absenceOf} from '../snapshot/states/node-state.js'
import {knownRouterFigures, type RouterFigures, rateFigures} from './requests/rate-figures.js'

export type StatusCard = Readonly<ReturnType<typeof statusCard>>

export async function readStatusCard(session: Session): Promise<StatusCard> {
  return statusCard(
    ...(await Promise.all([collectSnapshot(session, {canUseRemembered: true}), knownRouterFigures(session)])),
  )
}

/** The routers are not part of a snapshot. */
export function statusCard(snapshot: ClusterSnapshot, routers: readonly RouterFigures[] = []) {
  const {metadata, masters, store, partitions} = snapshot
  const health = healthOf(snapshot)
  const {up, leased, ...others} = health.nodes
  const asked = [...snapshot.nodes.keys(), ...snapshot.failedNodes.keys()]
  const knownDocs = [...partitions.values()].flatMap((observed) => docsOf(observed) ?? [])
  return {
    cluster: metadata.keys.cluster,
    place: metadata.place,
    revision: metadata.revision,
    takenAt: new Date(snapshot.takenAtMs).toISOString(),
    health,
    masters: {
      answering: masters.filter((answer) => answer.answered).length,
      asked: masters.length,
      announced: metadata.members.size,
    },
    store: store.answered
      ? {backend: store.value.backend, version: store.value.version, dbBytes: store.value.dbBytes}
      : null,
    servers: {
      alive: up + leased,
      /** Includes servers that do not answer although their lease is valid. */
      failed: Object.values(others).reduce((sum, count) => sum + count, 0),
      /** Those among the failed that accept connections, and are busy or frozen. */
      stuck: asked.filter((node) => absenceOf(node, snapshot) === 'stuck').length,
    },
    /** Those that answer, or were not asked. */
    routers: snapshot.routers.size - routerFaults(snapshot).length,
    dbs: metadata.dbs.size,
    spaces: metadata.spaces.size,
    partitions: partitions.size,
    /** The documents of the partitions whose servers answered. */
    docs: knownDocs.length === 0 ? null : knownDocs.reduce((sum, docs) => sum + docs, 0),
    locks: metadata.locks.length,
    mutes: mutesIn(snapshot).length,
    unreadableRecords: metadata.broken.size,
    /** The last minute of each router and partition server that told about it. */
    requests: [
      ...routers.map(({address, ...figures}) => ({role: 'router' as const, node: address, ...figures})),
      ...[...snapshot.nodes].map(([id, answer]) => ({
        ...{role: 'ps' as const, node: String(id)},
        ...rateFigures(answer.answered ? answer.value.stats?.requests : undefined),
      })),
    ].filter(({requestsPerSecond}) => requestsPerSecond !== null),
  }
}
