/**
 * How a space is created, in four steps:
 *
 * 1. Reserve. One transaction takes the ids and writes the record: disabled, version 1, with its placement. It compares
 *    the sequences and the db's record, and also writes the latter. So of two creations of one name exactly one
 *    succeeds, a deletion of the db excludes a creation, and no two creations are placed on the same observed load. A
 *    claim under this master's lease is written in the same transaction.
 * 2. Build. Every partition is created on its servers in parallel.
 * 3. Wait until the watched view shows a registered leader for every partition.
 * 4. Publish. One transaction enables the space and deletes the claim, on condition that the claim is unchanged.
 *
 * If a step fails or the request times out, the space is removed completely (`space-removal.ts`). If the master dies, its claim
 * ends with its lease, and the reconciler of another master removes the space.
 */
import {Buffer} from 'node:buffer'
import type {Db} from '../../entity/db.js'
import {type NodeId, spaceId} from '../../entity/ids.js'
import {slotBounds} from '../../entity/slot.js'
import type {Space, SpaceConfig} from '../../entity/space.js'
import {
  planSpace,
  refreshIntervalMsDefault,
  type SpacePlan,
  type SpaceRequest,
  slowSearchMsDefault,
  spaceFault,
} from '../../entity/space-request.js'
import {Turns} from '../../env/tasks/turns.js'
import {CodedError, isError, paramError} from '../../errors/coded-error.js'
import {absent, putRecord, unchanged} from '../../meta/repository.js'
import type {CallOptions} from '../../meta/store.js'
import {waitForView} from '../../meta/view-wait.js'
import {type Amendment, amend} from '../amend.js'
import {type Call, type Dependencies, findDb} from '../dependencies.js'
import {nextIds} from '../sequences.js'
import {callServer, firstFailure, onEach} from '../servers/partition-servers.js'
import {requireServersFor} from '../servers/server-abilities.js'
import type {Claim, MasterSession} from '../session.js'
import {type LiveCandidates, liveCandidates, newPartitions} from './new-partitions.js'
import type {AntiAffinity} from './placement.js'
import {claimValue, type SpaceRemoval} from './space-removal.js'

/** Upper bound on the timeout of a creation, whatever the client's timeout is. */
const creationMsMax = 600_000
const uuidBytes = 16

/** The documents that a new space begins with. */
export interface SpaceContent {
  /** Claims the space while it is being created, which can take hours. */
  readonly session: MasterSession
  /** The lower bound of each partition's slots. */
  readonly slots: readonly number[]
  /** Creates a replica of the partition at this position, with its documents. */
  createReplica(node: NodeId, space: Space, position: number, call: Call): Promise<void>
}

export class SpaceCreation {
  readonly #reservations = new Turns()

  constructor(
    private readonly dependencies: Dependencies,
    private readonly session: MasterSession,
    private readonly removal: SpaceRemoval,
    private readonly limits: {readonly limitedReplicaNum: boolean; readonly antiAffinity: AntiAffinity},
  ) {}

  async create(dbName: string, request: SpaceRequest, call: Call): Promise<Space> {
    const fault = spaceFault(request, this.limits)
    if (fault !== null) throw paramError(fault)
    return this.createPlanned(dbName, planSpace(request), null, call)
  }

  /** Creates a space, with initial documents if `content` is given. It is published when every replica has them. */
  async createPlanned(dbName: string, plan: SpacePlan, content: SpaceContent | null, call: Call): Promise<Space> {
    const candidates = await this.#liveCandidates(dbName, plan, call)
    const session = content?.session ?? this.session
    const claim = session.claim()
    let reserved: Space | null = null
    try {
      const {store} = this.dependencies.repository
      reserved = await this.#reservations.run(() =>
        amend(store, call, () => this.#reserve(dbName, plan, candidates, claim, content?.slots, call)),
      )
      return await this.#build(reserved, claim.key, content, call)
    } catch (thrown) {
      // This is also done if the outcome of the reservation is unknown. There may then be nothing to remove.
      if (reserved !== null || isUnknown(thrown)) this.removal.undoCreation(claim)
      else if (isError(thrown, 'META_REFUSED')) {
        // The lease may have expired since its last renewal. Nothing was written, so the creation can begin again.
        await session.renew({signal: call.signal})
        if (session.leaseId !== claim.lease) return await this.createPlanned(dbName, plan, content, call)
      }
      throw thrown
    } finally {
      claim.release()
    }
  }

  /** Finds servers for the space. One that cannot be placed is refused before anything is written. */
  async #liveCandidates(dbName: string, plan: SpacePlan, call: Call): Promise<LiveCandidates> {
    const db = await findDb(this.dependencies, dbName, call)
    await this.#requireFreeName(db.value, plan.name, call)
    const candidates = await liveCandidates(this.dependencies, db.value, plan, call)
    const nodes = candidates.servers.map(({name}) => name)
    await requireServersFor(this.dependencies, nodes, plan, call)
    return candidates
  }

  async #reserve(
    dbName: string,
    plan: SpacePlan,
    {servers, held}: LiveCandidates,
    claim: Claim,
    slots: readonly number[] | undefined,
    {signal}: Call,
  ): Promise<Amendment<Space>> {
    const {repository, view, random} = this.dependencies
    const {keys} = repository
    const count = plan.partitionNames.length
    const db = await findDb(this.dependencies, dbName, {signal})
    const spaceIds = await nextIds(this.dependencies, 'space', {count: 1, held}, {signal})
    const partitionIds = await nextIds(this.dependencies, 'partition', {count, held}, {signal})
    // Every other creation has changed the db's record or the sequences, so after this wait the view has all their names and their load.
    await view.whenAtLeast(db.modRevision, signal)
    await this.#requireFreeName(db.value, plan.name, {signal})
    const {partitionNames: names, ...described} = plan
    const id = spaceId(spaceIds.first)
    const partitions = newPartitions(this.dependencies, db.value, servers, {
      ...described,
      space_id: id,
      names,
      firstId: partitionIds.first,
      slots: slots ?? slotBounds(count),
      antiAffinity: this.limits.antiAffinity,
    })
    const uuid = Buffer.from(random.bytes(uuidBytes)).toString('hex')
    const space: Space = {id, ...described, uuid, version: 1, db_id: db.value.id, enabled: false, partitions}
    return {
      transaction: {
        compare: [unchanged(db), ...spaceIds.compare, ...partitionIds.compare, absent(claim.key)],
        then: [
          spaceIds.put,
          partitionIds.put,
          putRecord(db.key, db.value),
          putRecord(keys.space(space.db_id, space.id), space),
          {type: 'put', key: claim.key, value: claimValue(space), lease: claim.lease},
        ],
      },
      result: space,
    }
  }

  /** Checks the names that the view has. The record is read again, because a space in the view may have been removed. */
  async #requireFreeName({id, name: dbName}: Db, name: string, options: CallOptions): Promise<void> {
    const {repository, view} = this.dependencies
    const seen = view.spaceByName(id, name)
    if (seen === undefined || (await repository.space(id, seen.id, options))?.value.name !== name) return
    throw new CodedError('SPACE_EXIST', `db:[${dbName}] space:[${name}] already exists`)
  }

  async #build(reserved: Space, claimKey: string, content: SpaceContent | null, call: Call): Promise<Space> {
    const started = this.dependencies.clock.nowMs()
    const replicas = reserved.partitions.flatMap(({id, replicas: nodes = []}, position) =>
      nodes.map((node) => ({id, node, position})),
    )
    const timeoutMs = Math.min(call.remainingMs(), creationMsMax)
    const created = await onEach<(typeof replicas)[number], unknown>(replicas, ({id, node, position}) => {
      if (content !== null) return content.createReplica(node, reserved, position, call)
      return callServer(this.dependencies, node, 'createPartition', {partitionId: id, space: reserved}, call, timeoutMs)
    })
    const failure = firstFailure(created)
    if (failure !== null) throw creationFailed(failure)
    await this.#whenRegistered(reserved, call)
    const space = await this.#publish(reserved, claimKey, call)
    const ms = Math.round(this.dependencies.clock.nowMs() - started)
    this.dependencies.log.info('master.space.created', {
      space: space.name,
      id: space.id,
      partitions: replicas.length,
      ms,
    })
    return space
  }

  async #whenRegistered(space: Space, {signal, remainingMs}: Call): Promise<void> {
    const waiting = new Set(space.partitions.map(({id}) => id))
    const haveLeaders = () => {
      for (const id of waiting) if (this.dependencies.view.partitions.get(id)?.leader_name) waiting.delete(id)
      return waiting.size === 0 || undefined
    }
    const timeoutMs = Math.min(remainingMs(), creationMsMax)
    const isDone = await waitForView(this.dependencies, haveLeaders, {timeoutMs, signal}).catch(() => false)
    if (!isDone) throw new CodedError('TIMEOUT', `partitions [${[...waiting]}] have no leader yet`, {retryable: true})
  }

  async #publish(reserved: Space, claimKey: string, {signal}: Call): Promise<Space> {
    const {keys, store} = this.dependencies.repository
    const {id, db_id, refresh_interval = refreshIntervalMsDefault, enable_id_cache = false} = reserved
    const space: Space = {...reserved, version: reserved.version + 1, enabled: true}
    const config: SpaceConfig = {id, db_id, slow_search_time: slowSearchMsDefault, refresh_interval, enable_id_cache}
    // Only its creator changes a reserved space. Other masters can only remove it, and that deletes the claim as well.
    const {succeeded} = await store.transact(
      {
        compare: [{key: claimKey, target: 'value', equals: claimValue(reserved)}],
        then: [
          putRecord(keys.space(db_id, id), space),
          putRecord(keys.spaceConfig(db_id, id), config),
          {type: 'delete', key: claimKey},
        ],
      },
      {signal},
    )
    if (!succeeded)
      throw new CodedError('INTERNAL_ERROR', `space:[${space.name}] was removed while it was being created`)
    return space
  }
}

function isUnknown(thrown: unknown): boolean {
  return !(thrown instanceof CodedError) || thrown.outcome === 'unknown'
}

function creationFailed(cause: CodedError): CodedError {
  const {errorName, retryable} = cause
  const detail = errorName === 'INTERNAL_ERROR' ? `create partition err: ${cause.detail}` : cause.detail
  return new CodedError(errorName, detail, {retryable, cause})
}
