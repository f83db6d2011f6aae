/**
 * Operations on the process of one partition server, wherever it runs: its log level and profiles. They work only with
 * servers of this program, and need the cluster's signkey, because the request goes to the server's rpc port.
 */
import type {NodeId} from '../../../entity/ids.js'
import type {LogLevel} from '../../../env/log.js'
import type {ProcessFacts} from '../../../env/process/own-process.js'
import type {ProfileKind} from '../../../env/process/profile.js'
import {proposal} from '../../session/changes/proposal.js'
import type {Session} from '../../session/session.js'
import type {PreparedAction} from './prepared-action.js'
import {registeredServer, rpcAddress} from './registered.js'

export interface ProcessRow extends ProcessFacts {
  readonly node: NodeId
}

export interface ProfileRow {
  readonly node: NodeId
  readonly kind: ProfileKind
  /** The machine on which the file is. */
  readonly host: string
  readonly file: string
  readonly bytes: number
}

/** Errors: PARTITION_SERVER_NOT_EXIST, and those of the request. */
export async function processOf(session: Session, id: NodeId): Promise<ProcessRow> {
  const {address, nodes} = await resolveNode(session, id)
  return {node: id, ...(await nodes.demand(address, 'processFacts', {}))}
}

export function prepareLogLevel(session: Session, id: NodeId, level: LogLevel): PreparedAction<ProcessRow> {
  const action = 'node log-level'
  const step = `set the log level of node ${id} to ${level} until it restarts`
  return {
    plan: proposal(action, [{step, subject: `node ${id}`, after: level}], {needsApproval: false}),
    apply: async (writer) => {
      const {address, nodes} = await resolveNode(session, id)
      const request = `setLogLevel ${level} of node ${id}`
      const {value} = await writer.request({action, request}, () => nodes.demand(address, 'setLogLevel', {level}))
      return {rows: [{node: id, ...value}], source: null, warnings: []}
    },
  }
}

export function prepareProfile(
  session: Session,
  id: NodeId,
  kind: ProfileKind,
  ms: number,
): PreparedAction<ProfileRow> {
  const action = 'node profile'
  const step = `profile node ${id} (${kind}) for ${ms} ms, into a file next to its log`
  return {
    plan: proposal(action, [{step, subject: `node ${id}`}], {needsApproval: false}),
    apply: async (writer) => {
      const {address, nodes} = await resolveNode(session, id, {workMs: ms})
      const request = `profile ${kind} of node ${id} for ${ms} ms`
      const {value} = await writer.request({action, request}, () => nodes.demand(address, 'profile', {kind, ms}))
      return {rows: [{node: id, kind, host: address.host, ...value}], source: null, warnings: []}
    },
  }
}

/** Errors: PARTITION_SERVER_NOT_EXIST; METHOD_NOT_IMPLEMENT if it is not a server of this program. */
export async function resolveNode(session: Session, id: NodeId, {workMs = 0} = {}) {
  const server = await registeredServer(await session.reading(), id)
  await session.require('serverCalls')
  return {address: rpcAddress(server), nodes: await session.nodes({workMs})}
}
