/**
 * Predicts whether the masters would create a space, without asking them to. It finds every reason for which they would
 * refuse or wait, by the rules of Vearch, which the masters of this program share. Only `checkSpace` does I/O.
 */

import type {Db} from '../../../entity/db.js'
import type {NodeId} from '../../../entity/ids.js'
import type {Server} from '../../../entity/server.js'
import {isBeingCreated} from '../../../entity/space.js'
import {planSpace, type SpacePlan, type SpaceRequest, spaceFault} from '../../../entity/space-request.js'
import {HttpFault} from '../../../http/envelope.js'
import {spaceRequest} from '../../../http/routes/master-bodies.js'
import {eligibleServers, place} from '../../../master/spaces/placement.js'
import {type Message, texts} from '../../messages/message.js'
import type {Listing} from '../../session/listing.js'
import type {Session} from '../../session/session.js'
import {type ClusterSnapshot, nodeReport, originOf} from '../../snapshot/cluster-snapshot.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import {idsInUse} from '../../snapshot/ids-in-use.js'
import {replicasByNode} from '../../snapshot/replica-facts.js'
import {storeErrors} from '../../snapshot/states/conditions.js'
import {createSpace} from './requests.js'
import type {SpaceName} from './space-row.js'

const say = texts({
  'creation.ok': 'ok',
  'creation.schema': '{fault}',
  'creation.limitUnknown':
    'cannot tell without --conf whether limited_replica_num is set; if it is, {replicas} {replicas|replica is|replicas are} too few',
  'creation.noDb': 'db {db} does not exist',
  'creation.taken': 'a space with this name already exists (id {id})',
  'creation.beingMade': 'a space with this name is being created or deleted (id {id})',
  'creation.locked': 'lock {name} is held',
  'creation.lockLeft': 'lock {name} is abandoned: its lease has expired; release it with vearchctl locks release',
  'creation.noMaster': 'no master responds',
  'creation.mastersNotAsked': 'not checked: name the masters with --master',
  'creation.alarm': 'etcd refuses writes: {alarm}',
  'creation.sequence':
    'the sequence is at {last}, but {highest} is in use; a master of an earlier version would assign it again',
  'creation.placed':
    '{partitions} {partitions|partition|partitions} with {replicas} {replicas|replica|replicas} each on nodes {nodes}',
  'creation.notPlaced': '{reason}',
  'creation.silent': 'not responding: {detail}',
  'creation.otherPool': 'its pool (resource_name) is {pool}, not {wanted}',
  'creation.private': 'it is private and not reserved for this db',
  'creation.notOfDb': 'the db uses only servers at {ips}; this one is at {ip}',
  'creation.cordoned': 'it is cordoned[: {reason}]',
  'creation.damaged': 'its files were deleted while it was running; see vearchctl why node {node}',
  'creation.full': 'its disk is {percent} % full, above resource_limit_rate; it would refuse documents',
  'creation.open': 'eligible, {replicas} {replicas|replica|replicas} now',
})

export interface CreationRow {
  readonly check: 'schema' | 'db' | 'name' | 'locks' | 'masters' | 'store' | 'ids' | 'servers' | 'server'
  readonly subject: string
  /**
   * `out`: this server is not eligible. `doubtful`: the source could not be asked, it depends on the masters' version, or the space would be created but
   * not be usable.
   */
  readonly verdict: 'ok' | 'refused' | 'waits' | 'out' | 'doubtful'
  readonly detail: Message
}

type Judged = Pick<CreationRow, 'verdict' | 'detail'>

function refusedSchema(fault: string): Judged {
  return {verdict: 'refused', detail: say('creation.schema', {fault})}
}

const ok: Judged = {verdict: 'ok', detail: say('creation.ok')}
const limitedReplicas = 3

/**
 * Checks whether a space could be created, without changing anything. The exit status is `guardFailed` if the request
 * would be refused or delayed. Errors: USAGE, as in `createSpace`.
 */
export async function checkSpace(session: Session, name: SpaceName, text: string): Promise<Listing<CreationRow>> {
  const {body} = createSpace(name, text)
  const snapshot = await collectSnapshot(session)
  const {request, fault} = parseRequest(body, name)
  const rows = checkCreation(snapshot, name, request).map(
    (row): CreationRow => (row.check === 'schema' && fault !== null ? {...row, ...refusedSchema(fault)} : row),
  )
  return {rows, source: originOf(snapshot), warnings: [], exit: isCreatable(rows) ? 'ok' : 'guardFailed'}
}

/** Parses the body as a master does: a field of the wrong type is refused before any other check. */
function parseRequest(body: unknown, {space}: SpaceName): {request: SpaceRequest; fault: string | null} {
  try {
    return {request: spaceRequest(body), fault: null}
  } catch (thrown) {
    if (!(thrown instanceof HttpFault)) throw thrown
    return {request: {name: space, fields: null}, fault: thrown.message}
  }
}

export function checkCreation(snapshot: ClusterSnapshot, name: SpaceName, request: SpaceRequest): CreationRow[] {
  const isLimited = snapshot.config.answered
    ? (snapshot.config.value.config?.global.limited_replica_num ?? false)
    : null
  const fault = spaceFault(request, {limitedReplicaNum: isLimited ?? false})
  const plan = fault === null ? planSpace(request) : null
  const db = [...snapshot.metadata.dbs.values()].find(({value}) => value.name === name.db)?.value
  const noDb: Judged = {verdict: 'refused', detail: say('creation.noDb', {db: name.db})}
  const rows: CreationRow[] = [
    {check: 'schema', subject: request.name, ...schema(fault, plan, isLimited)},
    {check: 'db', subject: name.db, ...(db === undefined ? noDb : ok)},
    {check: 'name', subject: `${name.db}/${name.space}`, ...freeName(snapshot, db, name.space)},
    ...locks(snapshot, name),
    {check: 'masters', subject: 'masters', ...masters(snapshot)},
    {check: 'store', subject: 'etcd', ...store(snapshot)},
    ...sequences(snapshot),
  ]
  return plan === null ? rows : [...rows, ...servers(snapshot, db?.ps ?? [], plan)]
}

export function isCreatable(rows: readonly CreationRow[]): boolean {
  return rows.every(({verdict}) => verdict !== 'refused' && verdict !== 'waits')
}

function schema(fault: string | null, plan: SpacePlan | null, isLimited: boolean | null): Judged {
  if (fault !== null) return refusedSchema(fault)
  const replicas = plan?.replica_num ?? 0
  if (isLimited !== null || replicas >= limitedReplicas) return ok
  return {verdict: 'doubtful', detail: say('creation.limitUnknown', {replicas})}
}

function freeName({metadata}: ClusterSnapshot, db: Db | undefined, name: string): Judged {
  const same = [...metadata.spaces.values()].find(({value}) => value.db_id === db?.id && value.name === name)?.value
  if (same === undefined) return ok
  const {id} = same
  if (isBeingCreated(same)) return {verdict: 'waits', detail: say('creation.beingMade', {id})}
  return {verdict: 'refused', detail: say('creation.taken', {id})}
}

/** A real Vearch creates the spaces of a db one at a time, under a lock of the db. */
function locks({metadata, leases}: ClusterSnapshot, {db}: SpaceName): CreationRow[] {
  const held = metadata.locks.filter(({value}) => value.name.includes(`/${db}/`))
  if (held.length === 0) return [{check: 'locks', subject: db, ...ok}]
  return held.map(({value: {name}, lease}) => {
    const isGone = lease === null || (leases.answered && leases.value.get(lease) === null)
    const detail = isGone ? say('creation.lockLeft', {name}) : say('creation.locked', {name})
    return {check: 'locks', subject: db, verdict: 'waits', detail}
  })
}

function masters({masters: asked}: ClusterSnapshot): Judged {
  if (asked.length === 0) return {verdict: 'doubtful', detail: say('creation.mastersNotAsked')}
  return asked.some(({answered}) => answered) ? ok : {verdict: 'waits', detail: say('creation.noMaster')}
}

function store(snapshot: ClusterSnapshot): Judged {
  const errors = storeErrors(snapshot).flatMap((member) => member.errors)
  const alarm = errors.find((error) => error.includes('NOSPACE'))
  return alarm === undefined ? ok : {verdict: 'refused', detail: say('creation.alarm', {alarm})}
}

function sequences(snapshot: ClusterSnapshot): CreationRow[] {
  return idsInUse(snapshot).flatMap(({sequence, last, highest}): CreationRow[] => {
    if (sequence !== 'space' && sequence !== 'partition') return []
    const isBehind = last === null || last < highest
    const clash: Judged = {
      verdict: last === null ? 'refused' : 'doubtful',
      detail: say('creation.sequence', {last, highest}),
    }
    return [{check: 'ids', subject: sequence, ...(isBehind ? clash : ok)}]
  })
}

function servers(snapshot: ClusterSnapshot, dbServers: readonly string[], plan: SpacePlan): CreationRow[] {
  const {metadata, settings} = snapshot
  const load = replicasByNode(snapshot)
  const wanted = {resourceName: plan.resource_name, dbServers, cordoned: new Set(metadata.cordons.keys())}
  const ids = idsInUse(snapshot).find(({sequence}) => sequence === 'partition')
  const all = [...metadata.servers].map(([id, {value}]): Server => ({...value, name: id}))
  const eligible = new Set(eligibleServers(all, wanted).map((server) => server.name))
  const rows = all.map((server): CreationRow => {
    const judged: Judged = eligible.has(server.name)
      ? serverVerdict(snapshot, server.name, load.get(server.name) ?? 0)
      : {verdict: 'out', detail: exclusionReason(snapshot, server, wanted)}
    return {check: 'server', subject: `node ${server.name}`, ...judged}
  })
  const live = all.filter((_, at) => rows[at]?.verdict !== 'out')
  const size = {partitions: plan.partitionNames.length, replicas: plan.replica_num}
  const placement = place(live, load, {
    ...wanted,
    ...size,
    antiAffinity: settings.antiAffinity,
    rotation: Math.max(ids?.last ?? 0, ids?.highest ?? 0),
  })
  const nodes = placement.placed ? [...new Set(placement.assignment.flat())].sort((a, b) => a - b) : []
  const summary: Judged = placement.placed
    ? {verdict: 'ok', detail: say('creation.placed', {...size, nodes})}
    : {verdict: 'refused', detail: say('creation.notPlaced', {reason: placement.reason})}
  return [{check: 'servers', subject: plan.resource_name, ...summary}, ...rows]
}

function serverVerdict({nodes, settings}: ClusterSnapshot, node: NodeId, replicas: number): Judged {
  const answer = nodes.get(node)
  // A server that could not be asked from here may still answer the master's ping.
  if (answer?.answered === false && answer.noAnswer.reason !== 'notAsked') {
    return {verdict: 'out', detail: say('creation.silent', {detail: answer.noAnswer.detail})}
  }
  const stats = nodeReport({nodes}, node)?.stats
  const percent = stats?.fs.used_percent ?? 0
  if (percent < (stats?.resource_limit_rate ?? settings.resourceLimitRate) * 100)
    return {verdict: 'ok', detail: say('creation.open', {replicas})}
  return {verdict: 'doubtful', detail: say('creation.full', {percent: Math.round(percent)})}
}

function exclusionReason(
  {metadata}: ClusterSnapshot,
  {name, resource_name: pool, ip, deleted_file: deleted}: Server,
  {resourceName, dbServers}: {readonly resourceName: string; readonly dbServers: readonly string[]},
): Message {
  const cordon = metadata.cordons.get(name)
  if (cordon !== undefined) return say('creation.cordoned', {reason: cordon.value.reason})
  if (deleted !== undefined) return say('creation.damaged', {node: name})
  if (pool !== resourceName) return say('creation.otherPool', {pool, wanted: resourceName})
  return dbServers.length > 0 ? say('creation.notOfDb', {ips: dbServers, ip}) : say('creation.private')
}
