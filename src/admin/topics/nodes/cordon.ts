/**
 * A cordoned server gets no new replicas and keeps those that it has, until it is uncordoned. The placement of this
 * program's masters and all plans honour the cordon. The masters of a real Vearch ignore it.
 */

import type {NodeId} from '../../../entity/ids.js'
import {stringifyJson} from '../../../entity/json.js'
import {notFound} from '../../../errors/coded-error.js'
import type {MetaReading} from '../../../meta/reading.js'
import {cordonRecord} from '../../plan/node-plans.js'
import {unknownNode} from '../../session/node-calls.js'
import {recordsUnder} from '../../session/records/records.js'
import {type PreparedAction, recordChange} from './prepared-action.js'

export interface CordonRow {
  readonly node: NodeId
  readonly cordoned: boolean
  readonly reason: string | null
}

type CordonChange = PreparedAction<CordonRow>

/** Errors: PARTITION_SERVER_NOT_EXIST. */
export async function cordon(meta: MetaReading, node: NodeId, reason: string, nowMs: number): Promise<CordonChange> {
  const {keys} = meta
  const places = [keys.server(node), keys.failServer(node)]
  const {servers, failServers, broken} = await recordsUnder(meta, places)
  const server = servers.get(node)?.value ?? failServers.get(node)?.value.server
  // A server whose record cannot be read may be cordoned too.
  if (server === undefined && !places.some((key) => broken.has(key))) throw unknownNode(node)
  const key = keys.cordon(node)
  const change = {key, before: await meta.get(key), after: stringifyJson(cordonRecord(reason, nowMs, server ?? {}))}
  const row = {node, cordoned: true, reason}
  return recordChange({action: `node cordon ${node}`, step: `cordon node ${node}`, row}, change)
}

/** Errors: NOT_FOUND. */
export async function uncordon(meta: MetaReading, node: NodeId): Promise<CordonChange> {
  const key = meta.keys.cordon(node)
  const before = await meta.get(key)
  if (before === null) throw notFound(`node ${node} is not cordoned`)
  const row = {node, cordoned: false, reason: null}
  return recordChange({action: `node uncordon ${node}`, step: `uncordon node ${node}`, row}, {key, before, after: null})
}
