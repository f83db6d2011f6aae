/**
 * Performs only the first steps of a server's start: it allocates a partition server's id and asks a master for its
 * registration, or checks whether a router is admitted. So an operator learns whether a server would be accepted, and
 * with which partitions, before starting it.
 *
 * No lease is taken. A lease announces a running server, and without one behind it the node would be given replicas. If
 * a record with a lease is shown, a running server holds it.
 *
 * Other processes reach a server at the address that the masters see, whatever the server calls itself. So that address
 * is determined before an id is allocated, and a conflict with it is an objection.
 */

import type {Config} from '../../../config/config.js'
import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {sentence} from '../../../entity/sentence.js'
import type {FailServer} from '../../../entity/server.js'
import type {Log} from '../../../env/log.js'
import {assert} from '../../../errors/assert.js'
import {isError, refused} from '../../../errors/coded-error.js'
import type {KeyValue} from '../../../meta/store.js'
import {httpPost} from '../../../node/http-post.js'
import {MasterClient} from '../../../ps/server/master-client.js'
import {assertIdentity, readIdentity, takeIdentity} from '../../../ps/server/node-identity.js'
import {addressSeen, register} from '../../../ps/server/registration.js'
import {addressChanged} from '../../diagnosis/faults/vc113-address-changed.js'
import {messageText} from '../../messages/message.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {type Objection, type Proposal, proposal} from '../../session/changes/proposal.js'
import type {Listing} from '../../session/listing.js'
import {readableRecord} from '../../session/records/records.js'
import type {Session} from '../../session/session.js'
import {idsOfServers} from './ids-of-servers.js'
import {registeredServers, registrationOf} from './registered.js'

export interface RegisteredNode {
  readonly role: 'ps' | 'router'
  /** Null for a router. */
  readonly node: NodeId | null
  /** Whether the id was allocated by this command. */
  readonly isNew: boolean
  /** The address that the master sees. */
  readonly ip: string
  readonly port: number
  readonly master: string
  /** The lease of a running server's record; null if there is none. */
  readonly lease: string | null
  /** The remaining seconds of the lease. */
  readonly ttl: number | null
  /** Null for a router. */
  readonly partitions: readonly PartitionId[] | null
}

type Ports = Pick<Config['ps'], 'rpc_port' | 'raft_heartbeat_port' | 'raft_replicate_port'>

export interface RegisterRequest {
  /** The data directory, which has the server's id or receives one. */
  readonly directory: string
  /** The id for a new server; null for the next free one. */
  readonly namedId: NodeId | null
  /** The address that the operator expects; null for any. */
  readonly ip: string | null
  readonly ports: Ports
  /** Called with the reason when no master answered in a round. */
  onRetry(reason: string): void
}

const portNames = ['rpc_port', 'raft_heartbeat_port', 'raft_replicate_port'] as const

/**
 * Lists what the registration would allocate and write, and the objections to the address. There are no steps if the
 * data directory already has an id. Errors: GUARD_FAILED if the directory does not match the chosen id.
 */
export async function registrationPlan(session: Session, request: RegisterRequest): Promise<Proposal> {
  const {directory, namedId, ip: expected} = request
  const {disk} = session.env
  const cluster = await session.cluster()
  const known = await readIdentity(disk, directory, cluster)
  if (namedId !== null) await assertIdentity(disk, {name: cluster, data: [directory]}, known, namedId)
  const {ip, master} = await addressAtMaster(session)
  const {keys} = await session.reading()
  const objections = [
    ...differentAddress(expected, ip, master),
    ...(await takenAddress(session, known ?? namedId, ip, request.ports)),
  ]
  if (known !== null) return proposal('node register', [], {objections})
  const taken = namedId === null ? 'the next id' : `id ${namedId}`
  const steps = [
    {step: `assign ${taken} of sequence node in cluster ${cluster}`, subject: keys.sequence('node')},
    {step: `store it in ${directory}`, subject: directory},
  ]
  return proposal('node register', steps, {objections})
}

/**
 * `writer` is needed only if the plan has steps. Errors: those of the masters; a conflict ends with the exit status of
 * GUARD_FAILED.
 */
export async function registerNode(
  session: Session,
  writer: GuardedWriter | null,
  request: RegisterRequest,
): Promise<Listing<RegisteredNode>> {
  const {disk} = session.env
  const {directory, namedId, ports} = request
  const cluster = await session.cluster()
  // Locking creates the directory, and fails before an id is used up if the directory is not writable or in use.
  if (writer !== null) await (await disk.lock(directory)).release()
  const {nodeId: node, isNew} = await takeIdentity(session.env, directory, cluster, async () => {
    assert(writer !== null, 'a new node id needs your confirmation; run the command again')
    const {node: held} = await idsOfServers(session)
    const id =
      namedId === null
        ? writer.allocate('node register', 'node', 1, held)
        : writer.takeNamed('node register', namedId, held)
    return (await id).value
  })
  const masters = await mastersOf(session)
  const env = {...session.env, log: retryLog(session.env.log, request.onRetry)}
  const {registration, master} = await register(masters, {cluster, nodeId: node}, env, session.signal).catch(asConflict)
  const {ip, p_ids: partitions} = registration
  const meta = await session.readAnew()
  const record = await meta.get(meta.keys.server(node))
  const row = {role: 'ps' as const, node, isNew, ip, port: ports.rpc_port, master, partitions}
  return {
    rows: [{...row, ...(await leaseOf(session, record))}],
    source: `master ${master}`,
    warnings: await movedSinceFailure(session, node, ip),
  }
}

/** Errors: those of the masters. */
export async function registerRouter(
  session: Session,
  {port, ip: expected}: {readonly port: number} & Pick<RegisterRequest, 'ip'>,
): Promise<Listing<RegisteredNode>> {
  const {ip, master} = await addressAtMaster(session)
  const [different] = differentAddress(expected, ip, master)
  if (different !== undefined) throw refused(different.reason, addressHint)
  const meta = await session.reading()
  const record = await registrationOf(meta, `${ip}:${port}`)
  const row = {role: 'router' as const, node: null, isNew: false, ip, port, master, partitions: null}
  return {rows: [{...row, ...(await leaseOf(session, record))}], source: `master ${master}`, warnings: []}
}

const addressHint = 'vearchctl doctor explain VC113'

function differentAddress(expected: string | null, ip: string, master: string): Objection[] {
  if (expected === null || expected === ip) return []
  const reason = sentence`VC113: master ${master} sees this machine at ${ip}, not at ${expected}; the other nodes would use ${ip}, too`
  return [{guard: 'address', reason}]
}

/** Objects if another live server uses one of these ports at the same address. */
async function takenAddress(session: Session, own: NodeId | null, ip: string, ports: Ports): Promise<Objection[]> {
  const {servers} = await registeredServers(await session.reading(), [])
  const wanted = portNames.map((name) => ports[name])
  const neighbours = servers.filter((server) => server.name !== own && server.ip === ip)
  return neighbours.flatMap((server) =>
    portNames
      .filter((name) => wanted.includes(server[name]))
      .map((name) => ({
        guard: 'address',
        reason: `${ip}:${server[name]} is already the ${name} of node ${server.name}`,
      })),
  )
}

/** Warns about a changed address, because recovery by address would take the server for another. */
async function movedSinceFailure(session: Session, node: NodeId, ip: string): Promise<string[]> {
  const meta = await session.reading()
  const kv = await meta.get(meta.keys.failServer(node))
  if (kv === null) return []
  const before = (readableRecord(kv) as unknown as FailServer).server.ip
  return before === ip ? [] : [`VC113: ${messageText(addressChanged(before, ip))}`]
}

async function leaseOf(session: Session, record: KeyValue | null): Promise<Pick<RegisteredNode, 'lease' | 'ttl'>> {
  const lease = record?.lease ?? null
  return {lease, ttl: lease === null ? null : await (await session.observed()).leaseTimeToLive(lease)}
}

/** If another server uses the id, the operator must settle the conflict; a retry would not help. */
function asConflict(thrown: unknown): never {
  if (!isError(thrown, 'NODE_ID_LIVE_ELSEWHERE')) throw thrown
  throw thrown.with({hint: thrown.said.hint ?? addressHint, exit: 'guardFailed'})
}

async function addressAtMaster(session: Session) {
  return addressSeen(await mastersOf(session), await session.cluster(), session.signal)
}

/** The masters' API for processes of the cluster. */
async function mastersOf(session: Session): Promise<MasterClient> {
  const {env, connections} = session
  const [urls, {password}, request] = await Promise.all([
    session.masterUrls(),
    connections.credentials(),
    connections.nodeRequest(),
  ])
  const addresses = urls.map((url) => {
    const {hostname, port, protocol} = new URL(url)
    return {address: hostname, api_port: Number(port || (protocol === 'https:' ? 443 : 80))}
  })
  return new MasterClient(httpPost(request), addresses, password, env.clock)
}

/** The registration is retried until the command's time is up. Each retry logs its reason, which is passed on here. */
function retryLog(log: Log, onRetry: (reason: string) => void): Log {
  const warn: Log['warn'] = (event, fields) => {
    log.warn(event, fields)
    onRetry(String(fields?.error ?? event))
  }
  return {...log, warn}
}
