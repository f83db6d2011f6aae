/**
 * Sends calls to partitions. Each call goes to the right replica within the request's time, and is repeated only where
 * that is safe.
 *
 * - The deadline of a call is that of its request, less a margin for sending the answer.
 * - A read changes nothing. So if a replica cannot be reached or declines, the next one is asked. If a server is lost
 *   while it works on the read, only one more replica gets it, because the read itself may be what crashes servers. A server
 *   whose lease ends counts as lost.
 * - A write is repeated only if its error has the outcome `rejected`. An unknown outcome is reported to the client, and
 *   the write is never sent to another replica. If a server does not lead, the write follows its hint, unless the
 *   named server has just refused: followers name a dead leader until the next one is elected.
 * - If other partitions have replaced this one, the call fails at once, and the request is made again
 *   (`layout-changes.ts`).
 * - A call to a leader waits for one as long as the request has time, and then fails with PARTITION_NO_LEADER. A read from
 *   any replica waits for a live server, but no longer than `serverAppearsMs`, and then fails with ROUTER_NO_PS_CLIENT.
 */

import {isForAnyServer} from '../engine/filter/further-conditions.js'
import {type NodeId, nodeId, type PartitionId} from '../entity/ids.js'
import type {Partition} from '../entity/partition.js'
import type {RequestContext} from '../entity/request.js'
import type {Server} from '../entity/server.js'
import {fieldsVersionOf, identityOf, type Space} from '../entity/space.js'
import type {Env} from '../env/env.js'
import type {NodePlace} from '../env/net/introduction.js'
import {threadShare} from '../env/tasks/thread-share.js'
import {CodedError, toCodedError} from '../errors/coded-error.js'
import type {ErrorName} from '../errors/codes.js'
import type {LiveView} from '../meta/live-view.js'
import {waitForView} from '../meta/view-wait.js'
import {isLargeRead, type ReadSize} from '../rpc/call-cost.js'
import type {Asked, Owned, PsCaller, PsCallOptions, PsMethod, PsRequest, PsResponse} from '../rpc/ps-api.js'
import type {ReadMode} from '../rpc/ps-messages.js'
import {isReplaced} from './layout-changes.js'
import {type ItemOutcome, outcomeOf} from './outcome.js'
import type {ReadWatermark} from './read-watermark.js'
import type {LoadBalance, ReplicaChoice} from './replica-choice.js'
import {routingOf} from './routing.js'
import {WaitingReads} from './waiting-reads.js'

export interface ScatterParts {
  readonly view: LiveView
  readonly rpc: PsCaller
  readonly env: Pick<Env, 'clock' | 'log'>
  readonly replicas: ReplicaChoice
  /** Null if a read may show less than earlier ones did. */
  readonly watermark: ReadWatermark | null
}

/** After all replicas have refused, they are asked again after this time, or as soon as the view changes. */
const retryAfterMs = 100
/** The time that a request reserves for sending the answer: a share of what remains, up to a maximum. */
const marginShare = 0.05
const marginMsMax = 200

/** How long a read waits for a server that is not in the view: such a server is either late or dead. */
const serverAppearsMs = 1_000
/** For this long after a read has found no server, the next one does not wait: it would delay the answers of all other partitions. */
const staysAbsentMs = 5_000

const unreached: readonly ErrorName[] = ['CREATE_RPCCLIENT_FAILED', 'CALL_RPCCLIENT_FAILED']
/** The server answers but does not take the call: it does not have the partition, is not ready, or is overloaded. */
const declined: readonly ErrorName[] = [
  'SERVICE_UNAVAILABLE',
  'PARTITION_NOT_EXIST',
  'PARTITION_NOT_LEADER',
  'PARTITION_NO_LEADER',
  'PARTITION_IS_CLOSED',
  'PARTITION_IS_INVALID',
]

export type CallBody<M extends PsMethod> = Omit<PsRequest<M>, 'partitionId'>
/** `atLeast` is a log index that the replica must have applied. It is raised to the router's read watermark. */
export type ReadBody<M extends PsMethod> = Omit<CallBody<M>, 'leader'> & Pick<ReadMode, 'atLeast'>

/** Makes a new request for each attempt. For a read, `shown` says how much of the log the answer must include. */
type Call<M extends PsMethod> = (shown: number) => PsRequest<M>

type Writable<T> = {-readonly [Key in keyof T]: T[Key]}

export class Scatter {
  readonly #waiting: WaitingReads
  /** A server that starts again has a new record. */
  readonly #withSegments = new WeakSet<Server>()
  readonly #absentAtMs = new Map<PartitionId, number>()

  constructor(private readonly parts: ScatterParts) {
    this.#waiting = new WaitingReads(parts.view)
  }

  /** Asks one replica after the other, in the order of `loadBalance`, until one answers. */
  async read<M extends PsMethod>(
    space: Space,
    partition: PartitionId,
    method: M,
    body: ReadBody<M>,
    {loadBalance, context}: {readonly loadBalance: LoadBalance; readonly context: RequestContext},
  ): Promise<PsResponse<M>> {
    const leader = loadBalance === 'leader'
    const request = (shown: number) =>
      ({partitionId: partition, leader, ...body, atLeast: Math.max(shown, body.atLeast ?? 0)}) as PsRequest<M>
    if (leader) return this.#readFromLeader(space, partition, method, request, context)
    const find = () => this.parts.replicas.forRead(this.#partition(space, partition), loadBalance)
    let servers = find()
    if (servers.length === 0) servers = await this.#awaitServers(partition, find, context)
    let last: CodedError | null = null
    let wasServerLost = false
    for (const server of servers) {
      try {
        const answer = this.#ask(server, space, partition, method, request, context)
        return await (server === servers.at(-1) ? answer : this.#waiting.wait(server.name, answer))
      } catch (thrown) {
        last = toCodedError(thrown)
        const isUnreached = unreached.includes(last.errorName)
        if (!isUnreached && !declined.includes(last.errorName)) throw last
        const wasSent = !isUnreached || last.outcome === 'unknown'
        if (!wasSent) continue
        if (wasServerLost) throw last
        wasServerLost = isUnreached
      }
    }
    throw last ?? noServer(partition)
  }

  /** If the leader is lost while it works on the read, and the partition can elect another, that one is asked. */
  async #readFromLeader<M extends PsMethod>(
    ...call: [Space, PartitionId, M, Call<M>, RequestContext]
  ): Promise<PsResponse<M>> {
    const [space, partition] = call
    const hasOthers = (this.#partition(space, partition).replicas ?? []).length > 1
    return this.#askLeader(...call, hasOthers).catch((thrown: unknown) => {
      if (!hasOthers || toCodedError(thrown).errorName !== 'CALL_RPCCLIENT_FAILED') throw thrown
      return this.#askLeader(...call)
    })
  }

  /** Asks the leader. */
  write<M extends PsMethod>(space: Space, id: PartitionId, method: M, body: CallBody<M>, context: RequestContext) {
    return this.#askLeader(space, id, method, () => ({partitionId: id, ...body}) as PsRequest<M>, context)
  }

  /** With `endsWithLease`, which only reads use, the call fails as soon as the server's lease ends. */
  async #askLeader<M extends PsMethod>(
    space: Space,
    partition: PartitionId,
    method: M,
    request: Call<M>,
    context: RequestContext,
    endsWithLease = false,
  ): Promise<PsResponse<M>> {
    const refused = new Set<NodeId>()
    let hint: Server | undefined
    for (;;) {
      const server = hint ?? (await this.#leader(space, partition, refused, context))
      try {
        const answer = this.#ask(server, space, partition, method, request, context)
        return await (endsWithLease ? this.#waiting.wait(server.name, answer) : answer)
      } catch (thrown) {
        const error = toCodedError(thrown)
        if (isReplaced(error)) throw error
        const mayRepeat = error.outcome === 'rejected' && [...unreached, ...declined].includes(error.errorName)
        if (!mayRepeat || context.remainingMs() === 0) throw error
        refused.add(server.name)
        hint = this.#hinted(error, refused)
        if (hint === undefined) await this.#afterRefusal(space, partition, refused, error, context)
      }
    }
  }

  /** Calls every replica at once, and returns one outcome for each. */
  async everyReplica<M extends 'forceMerge' | 'rebuildIndex'>(
    space: Space,
    partition: PartitionId,
    method: M,
    context: RequestContext,
  ): Promise<readonly ItemOutcome<PsResponse<M>>[]> {
    const replicas = this.#partition(space, partition).replicas ?? []
    const ask = async (node: NodeId) => {
      const server = this.parts.view.servers.get(node)
      if (server === undefined) throw noServer(partition)
      const request = () => ({partitionId: partition}) as PsRequest<M>
      return this.#ask(server, space, partition, method, request, context)
    }
    return Promise.all(replicas.map((node) => outcomeOf(partition, ask(node))))
  }

  /** The leader according to the view, or another replica that can name it. Replicas that have refused are left out. */
  async #leader(
    space: Space,
    partition: PartitionId,
    refused: ReadonlySet<NodeId>,
    context: RequestContext,
  ): Promise<Server> {
    const find = () => {
      const record = this.#partition(space, partition)
      if (!record.leader_name) return undefined
      return this.parts.replicas.forWrite(record).find(({name}) => !refused.has(name))
    }
    const found = await this.#waitFor(find, this.#deadlineMs(context), context)
    if (found === undefined) throw noLeader(partition)
    return found
  }

  /**
   * If every replica has refused, waits until the view changes or `retryAfterMs` have passed, and allows all of them
   * again. Throws `error` if there is no time for that.
   */
  async #afterRefusal(
    space: Space,
    partition: PartitionId,
    refused: Set<NodeId>,
    error: CodedError,
    context: RequestContext,
  ): Promise<void> {
    const before = this.#partition(space, partition)
    if (this.parts.replicas.forWrite(before).some(({name}) => !refused.has(name))) return
    if (this.#deadlineMs(context) <= retryAfterMs) throw error
    refused.clear()
    const changed = () => (this.#partition(space, partition) === before ? undefined : true)
    await this.#waitFor(changed, retryAfterMs, context)
  }

  async #awaitServers(
    partition: PartitionId,
    find: () => readonly Server[],
    context: RequestContext,
  ): Promise<readonly Server[]> {
    const some = () => {
      const servers = find()
      return servers.length > 0 ? servers : undefined
    }
    const {clock} = this.parts.env
    const timeoutMs = Math.min(serverAppearsMs, this.#deadlineMs(context))
    const isAbsent = clock.nowMs() - (this.#absentAtMs.get(partition) ?? -Infinity) < staysAbsentMs
    const found = isAbsent ? undefined : await this.#waitFor(some, timeoutMs, context)
    if (found === undefined) this.#absentAtMs.set(partition, clock.nowMs())
    return found ?? []
  }

  #waitFor<T>(find: () => T | undefined, timeoutMs: number, context: RequestContext): Promise<T | undefined> {
    return waitForView({view: this.parts.view, clock: this.parts.env.clock}, find, {timeoutMs, signal: context.stop})
  }

  async #ask<M extends PsMethod>(
    server: Server,
    space: Space,
    partition: PartitionId,
    method: M,
    request: Call<M>,
    context: RequestContext,
  ): Promise<PsResponse<M>> {
    const {watermark, replicas, rpc, env} = this.parts
    const {notes = null} = context
    const wire = request(watermark?.of(partition) ?? 0)
    const asked: Writable<Asked & Owned> = wire
    asked.owner = identityOf(space)
    asked.fieldsVersion = fieldsVersionOf(space)
    if (notes !== null) {
      asked.partOf = notes.id
      asked.slowMs = notes.slowMs
    }
    const traced = notes?.trace?.call(method, callAttributes(server, partition))
    if (traced !== undefined) asked.traceparent = traced.traceparent
    const thread = threadShare(env.clock)
    const isRead = 'projection' in wire
    const isLarge = isRead && isLargeRead(wire as ReadSize)
    if (isRead && !isLarge) thread.noteSmallRequest()
    const place = {node: server.name, host: server.ip, port: server.rpc_port}
    const options = {timeoutMs: Math.max(1, this.#deadlineMs(context)), signal: context.stop}
    let answer: PsResponse<M>
    notes?.callBegins()
    replicas.count(server.name, 1)
    try {
      const {filter} = wire as ReadSize
      if (filter && !isForAnyServer(filter)) await this.#requireSegments(server, place, options)
      try {
        answer = await rpc.call(place, method, wire, options)
      } catch (thrown) {
        if (toCodedError(thrown).facts.lacksFields !== true) throw thrown
        // A follower declines this, and so the next replica is asked.
        await rpc.call(place, 'updatePartition', {partitionId: partition, space}, options)
        answer = await rpc.call(place, method, wire, options)
      }
    } catch (thrown) {
      const error = toCodedError(thrown)
      traced?.end(error.message)
      if (unreached.includes(error.errorName)) {
        replicas.markFaulty(server.name)
        env.log.warn('router.server.faulty', {nodeId: server.name, method, reason: error.message})
      }
      throw error
    } finally {
      replicas.count(server.name, -1)
      notes?.callEnds()
    }
    traced?.end(null)
    replicas.markReached(server.name)
    watermark?.note(partition, answer)
    // The answer is merged and rendered in this step.
    if (isLarge) await thread.step()
    return answer
  }

  /** A server with the former engine would take `NONE` for `OR`, without an error. */
  async #requireSegments(server: Server, place: NodePlace, options: PsCallOptions): Promise<void> {
    if (this.#withSegments.has(server)) return
    if ((await this.parts.rpc.call(place, 'ping', {}, options)).hasSegments) return void this.#withSegments.add(server)
    throw new CodedError(
      'METHOD_NOT_IMPLEMENT',
      `node ${server.name} runs an earlier version, which does not know this filter`,
    )
  }

  /** A leader that is cut off from etcd alone loses its lease, but goes on leading. The record of its failure has its address. */
  #hinted({facts: {leader}}: CodedError, refused: ReadonlySet<NodeId>): Server | undefined {
    if (typeof leader !== 'number' || refused.has(nodeId(leader))) return undefined
    const failed = this.parts.view.failServers.get(nodeId(leader))?.server
    return this.parts.view.servers.get(nodeId(leader)) ?? (failed?.ip ? failed : undefined)
  }

  /** The partition's own record names the leader; the copy in the space only names the replicas. */
  #partition(space: Space, id: PartitionId): Partition {
    const {spaces, partitions} = this.parts.view
    // The space and its partitions existed when the request began. If one was removed since then, the request does not
    // wait for it.
    const current = spaces.get(space.id)
    if (current === undefined) throw new CodedError('SPACE_NOT_EXIST', `space:[${space.name}]`)
    if (current !== space && !routingOf(current).has(id)) {
      throw new CodedError('PARTITION_NOT_EXIST', `partitionID:[${id}] was removed from space:[${space.name}]`, {
        retryable: true,
        facts: {replaced: true},
      })
    }
    const record = partitions.get(id) ?? space.partitions.find((partition) => partition.id === id)
    if (record === undefined) throw new CodedError('PARTITION_NOT_EXIST', `partitionID:[${id}]`)
    return record
  }

  #deadlineMs(context: RequestContext): number {
    const remainingMs = context.remainingMs()
    return remainingMs - Math.min(marginMsMax, remainingMs * marginShare)
  }
}

function callAttributes({name, ip, rpc_port: port}: Server, partition: PartitionId) {
  return {'server.address': ip, 'server.port': port, 'vearch.node.id': name, 'vearch.partition.id': partition}
}

function noLeader(partition: PartitionId): CodedError {
  return new CodedError('PARTITION_NO_LEADER', `partitionID:[${partition}] has no leader`, {retryable: true})
}

function noServer(partition: PartitionId): CodedError {
  return new CodedError('ROUTER_NO_PS_CLIENT', `partitionID:[${partition}] has no replica on a server that is up`, {
    retryable: true,
  })
}
