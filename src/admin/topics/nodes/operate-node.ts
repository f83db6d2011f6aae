/**
 * Operations on the process of one partition server, wherever it runs: its log level and profiles. They work only with
 * servers of this program, and need the cluster's signkey, because the request goes to the server's rpc port.
 */
import type {NodeId} from '../../../entity/ids.js'
import type {LogLevel} from '../../../env/log.js'
import type {ProcessFacts} from '../../../env/process/own-process.js'
import type {ProfileKind} from '../../../env/process/profile.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {type Proposal, proposal} from '../../session/changes/proposal.js'
import type {Session} from '../../session/session.js'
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

export function levelPlan(node: NodeId, level: LogLevel): Proposal {
  const step = {step: `set the log level of node ${node} to ${level} until it restarts`, subject: `node ${node}`}
  return proposal('node log-level', [{...step, after: level}], {needsApproval: false})
}

export async function setLogLevel(
  session: Session,
  writer: GuardedWriter,
  {id, level}: {readonly id: NodeId; readonly level: LogLevel},
): Promise<ProcessRow> {
  const {address, nodes} = await resolveNode(session, id)
  const request = `setLogLevel ${level} of node ${id}`
  const {value} = await writer.request({action: 'node log-level', request}, () =>
    nodes.demand(address, 'setLogLevel', {level}),
  )
  return {node: id, ...value}
}

export interface ProfileRequest {
  readonly id: NodeId
  readonly kind: ProfileKind
  readonly ms: number
}

export function profilePlan({id, kind, ms}: ProfileRequest): Proposal {
  const step = {step: `profile node ${id} (${kind}) for ${ms} ms, into a file next to its log`, subject: `node ${id}`}
  return proposal('node profile', [step], {needsApproval: false})
}

export async function profileNode(
  session: Session,
  writer: GuardedWriter,
  {id, kind, ms}: ProfileRequest,
): Promise<ProfileRow> {
  const {address, nodes} = await resolveNode(session, id, {workMs: ms})
  const request = `profile ${kind} of node ${id} for ${ms} ms`
  const {value} = await writer.request({action: 'node profile', request}, () =>
    nodes.demand(address, 'profile', {kind, ms}),
  )
  return {node: id, kind, host: address.host, ...value}
}

async function resolveNode(session: Session, id: NodeId, {workMs = 0} = {}) {
  const server = await registeredServer(await session.reading(), id)
  await session.require('serverCalls')
  return {address: rpcAddress(server), nodes: await session.nodes({workMs})}
}
