/**
 * The grace period of deleted spaces and date ranges.
 *
 * The transaction that deletes one also writes a `DeletionRecord`, which has all that is needed to bring it back. Servers close
 * its replicas and keep them in quarantine. One transaction ends the grace period in either way, so the two exclude each
 * other: a purge replaces the record by a removal record (`space-removal.ts`), and an undelete (`undeletion.ts`) marks it
 * as returning. Every master then does what the record says is left, in rounds; each step can be repeated.
 */
import {isDeepStrictEqual} from 'node:util'
import type {Db} from '../../../entity/db.js'
import {byDeletionTime, type DeletionRecord, isDeletion, isInGrace} from '../../../entity/deletion.js'
import type {NodeId, PartitionId, SpaceId} from '../../../entity/ids.js'
import {everyPartition} from '../../../entity/partition-change.js'
import type {PendingPartition, Removal} from '../../../entity/removal.js'
import type {Notice} from '../../../entity/routine.js'
import type {Space} from '../../../entity/space.js'
import {type CodedError, toCodedError} from '../../../errors/coded-error.js'
import {absent, putRecord, type Stored, unchanged} from '../../../meta/repository.js'
import type {Operation} from '../../../meta/store.js'
import {amend} from '../../amend.js'
import {type Call, type Dependencies, wallSeconds} from '../../dependencies.js'
import {callLeader, callServer, firstFailure, onEach, reportTimeoutMs} from '../../servers/partition-servers.js'
import {RepeatedRounds} from '../../tasks/repeated-rounds.js'
import {partitionKeyPages, replicasOf, type SpaceRemoval, withoutReplicas} from '../space-removal.js'

/** A disk can fill up within a minute. A round without deletions asks nobody. */
const periodMs = 5_000
/** The period while partitions of an undelete or a recovery do not serve yet, because a command waits for them. */
const returningMs = 1_000
const tellTimeoutMs = 10_000

export class Deletions {
  readonly rounds: RepeatedRounds<void>

  constructor(
    private readonly dependencies: Dependencies,
    private readonly removal: SpaceRemoval,
    /** 0 if nothing is kept. */
    readonly graceSeconds: number,
  ) {
    this.rounds = new RepeatedRounds({
      dependencies,
      notice: (changes) => changes.some(({parsed}) => parsed.kind === 'server' || parsed.kind === 'deletion'),
      round: (call) => this.#round(call),
      onFailure: (error) => dependencies.log.warn('master.deletion.delayed', {error}),
      pause: () => ({
        ms: this.seen().some(({returning}) => returning?.length) ? returningMs : periodMs,
        canEndEarly: true,
      }),
      settleMs: 200,
    })
  }

  /** The deletion records in this master's view of the metadata, oldest first. */
  seen(): DeletionRecord[] {
    const {view, repository} = this.dependencies
    const found = [...view.records].filter(([key]) => key.startsWith(repository.keys.deletionPrefix))
    return found.flatMap(([, value]) => (isDeletion(value) ? value : [])).sort(byDeletionTime)
  }

  /** What can be undeleted, oldest first. */
  async kept(call: Call): Promise<Stored<DeletionRecord>[]> {
    const {repository} = this.dependencies
    const {items} = await repository.list<DeletionRecord>(repository.keys.deletionPrefix, call)
    return items
      .filter(({value}) => isDeletion(value) && isInGrace(value))
      .sort((a, b) => byDeletionTime(a.value, b.value))
  }

  /** Returns the operation that records a deletion, for the transaction that makes it. `follow` is due after that. */
  async keeping(
    db: Db,
    space: Space,
    rest: Pick<DeletionRecord, 'range' | 'config' | 'aliases'>,
    call: Call,
  ): Promise<Operation> {
    const {repository, clock} = this.dependencies
    const ids = new Set(everyPartition(space).map(({id}) => id))
    const {items} = await repository.replicaChanges(call)
    const changes = items.map(({value}) => value).filter(({partition_id: id}) => ids.has(id))
    const time_stamp = wallSeconds(clock)
    const times = {time_stamp, kept_until: time_stamp + this.graceSeconds}
    const pending = replicasOf(everyPartition(space), changes)
    const deletion: DeletionRecord = {db_name: db.name, space, ...rest, changes, ...times, pending}
    return putRecord(repository.keys.deletion(space.id, space.version), deletion)
  }

  /** Does what is left of a deletion or an undelete, as far as the servers allow. Returns the first obstacle, or null. */
  async follow({id, version}: Space, call: Call): Promise<CodedError | null> {
    const {repository} = this.dependencies
    const stored = await repository.record<DeletionRecord>(repository.keys.deletion(id, version), call)
    if (stored === null) return null
    return isInGrace(stored.value) ? this.#shelve(stored, call) : this.#bringBack(stored, call)
  }

  /** Ends the grace period, also of the ranges that a space had dropped. Returns false if it has ended already. */
  async purge({id, version}: Space, reason: string, call: Call, also: readonly Operation[] = []): Promise<boolean> {
    const {repository, log} = this.dependencies
    const purged = await amend(repository.store, call, async () => {
      const stored = await repository.record<DeletionRecord>(repository.keys.deletion(id, version), call)
      if (stored === null || !isInGrace(stored.value)) return {transaction: null, result: null}
      const {space, changes} = stored.value
      const replicas = await this.#onKnownServers(replicasOf(everyPartition(space), changes), call)
      const partitions = replicas.map(({partition, nodes}) => ({id: partition, replicas: nodes}))
      const {compare, then} = await this.removal.removalOf(space, partitions, call)
      const end = {type: 'delete', key: stored.key} as const
      return {
        transaction: {compare: [unchanged(stored), ...compare], then: [end, ...then, ...also]},
        result: stored.value,
      }
    })
    if (purged === null) return false
    log.info('master.deletion.purged', {space: purged.space.name, id, range: purged.range?.name, reason})
    if (purged.range === undefined) await this.purgeRanges(id, call)
    await this.removal.workOff(id, call)
    return true
  }

  async purgeRanges(id: SpaceId, call: Call): Promise<void> {
    for (const {value} of await this.kept(call))
      if (value.space.id === id && value.range !== undefined) await this.purge(value.space, 'its space is gone', call)
  }

  async #round(call: Call): Promise<void> {
    const {clock, log} = this.dependencies
    for (const deletion of this.seen()) {
      const {space, kept_until, pending} = deletion
      try {
        if (isInGrace(deletion) && kept_until <= clock.wallMs() / 1_000) await this.purge(space, 'expired', call)
        else if (!isInGrace(deletion) || this.#reachable(pending).length > 0) await this.follow(space, call)
      } catch (thrown) {
        call.signal.throwIfAborted()
        log.warn('master.deletion.delayed', {id: space.id, error: toCodedError(thrown).message})
      }
    }
    while (await this.#makeRoom(call));
  }

  /** Purges the oldest deletion that has data on a full disk. Returns false if there is none. */
  async #makeRoom(call: Call): Promise<boolean> {
    const {dependencies} = this
    const {repository, clock, log} = dependencies
    const seen = this.seen().filter(isInGrace)
    const replicas = this.#reachable(seen.flatMap(({space, changes}) => replicasOf(everyPartition(space), changes)))
    const ask = async () => {
      const answers = await onEach([...new Set(replicas.map(({node}) => node))], (node) =>
        callServer(dependencies, node, 'onFullDisks', {}, call, reportTimeoutMs),
      )
      return answers.flatMap((answer) => (answer.ok ? [new Set(answer.value.partitionIds)] : []))
    }
    if ((await ask()).every(({size}) => size === 0)) return false
    // Another master may be making room right now. So a server counts only if it is still full after its removals.
    const kept = (await this.kept(call)).map(({value}) => value)
    const {items} = await repository.list<Removal>(repository.keys.removalPrefix, call)
    const going = items.flatMap(({value}) => value.pending.map(({partition}) => partition))
    const full = (await ask()).filter((ids) => !going.some((id) => ids.has(id)))
    const oldest = kept.find(({space}) => everyPartition(space).some(({id}) => full.some((ids) => ids.has(id))))
    if (oldest === undefined) return false
    const {db_name, space, range, kept_until} = oldest
    const desc = `${db_name}/${space.name}${range === undefined ? '' : ` (${range.name})`}`
    const notice: Notice = {desc, atMs: clock.wallMs(), untilMs: kept_until * 1_000}
    const noting = putRecord(repository.keys.notice('cut-short'), notice)
    if (!(await this.purge(space, 'a disk is full', call, [noting]))) return false
    log.warn('master.deletion.cut-short', {space: space.name, id: space.id, range: range?.name})
    return true
  }

  async #shelve(stored: Stored<DeletionRecord>, call: Call): Promise<CodedError | null> {
    const {keys, store} = this.dependencies.repository
    const {space, pending, kept_until: keptUntil} = stored.value
    for (const gone of partitionKeyPages(keys, pending)) {
      const own = await this.removal.ownRecords(space.id, gone, call)
      const then = own.map(({key}) => ({type: 'delete', key}) as const)
      if (!(await store.transact({compare: [unchanged(stored)], then}, call)).succeeded) return null
    }
    const {left, obstacle} = await this.#tell(pending, {space, keptUntil}, call)
    await this.#note(stored, {pending: left}, call)
    return obstacle
  }

  async #bringBack(stored: Stored<DeletionRecord>, call: Call): Promise<CodedError | null> {
    const {dependencies} = this
    const {keys, store} = dependencies.repository
    const {space: was, changes, pending, returning = []} = stored.value
    const current = await dependencies.repository.space(was.db_id, was.id, call)
    if (current === null) return this.#note(stored, {pending: [], returning: []}, call).then(() => null)
    const space = current.value
    for (const change of changes.filter(({partition_id: id}) => returning.includes(id))) {
      const key = keys.replicaChange(change.partition_id)
      await store.transact({compare: [unchanged(stored), absent(key)], then: [putRecord(key, change)]}, call)
    }
    // A replica may have been replaced while its server was away.
    const wanted = new Map(replicasOf(everyPartition(space), changes).map(({partition, nodes}) => [partition, nodes]))
    const due = pending.map(({partition, nodes}) => ({
      partition,
      nodes: nodes.filter((node) => wanted.get(partition)?.includes(node)),
    }))
    const {left, obstacle} = await this.#tell(due, {space}, call)
    // The name, the db, the fields and the indexes may have changed meanwhile.
    const waiting = space.partitions.filter(({id}) => returning.includes(id))
    const told = await onEach(waiting, (partition) =>
      callLeader(
        dependencies,
        partition,
        'changeIndexes',
        {partitionId: partition.id, space, add: [], remove: []},
        call,
      ),
    )
    const silent = told
      .filter(({ok, item}) => !ok || !dependencies.view.partitions.has(item.id))
      .map(({item}) => item.id)
    await this.#note(stored, {pending: left, returning: silent}, call)
    return obstacle ?? firstFailure(told)
  }

  /** Returns the replicas whose servers are down or have failed. */
  async #tell(pending: readonly PendingPartition[], request: {space: Space; keptUntil?: number}, call: Call) {
    const {dependencies} = this
    const reachable = this.#reachable(pending)
    // A slow server must not fail the request.
    const timeoutMs = Math.min(tellTimeoutMs, Math.ceil(call.remainingMs() / 2))
    const outcomes = await onEach(reachable, ({partition: partitionId, node}) =>
      callServer(dependencies, node, 'shelveReplica', {partitionId, ...request}, call, timeoutMs),
    )
    const done = outcomes.filter(({ok}) => ok).map(({item}) => item)
    return {left: withoutReplicas(pending, done), obstacle: firstFailure(outcomes)}
  }

  /** Records progress, unless another master or an undelete was first. */
  async #note(stored: Stored<DeletionRecord>, progress: Partial<DeletionRecord>, call: Call): Promise<void> {
    const next = {...stored.value, ...progress}
    const isOver = next.returning?.length === 0 && next.pending.length === 0
    if (!isOver && isDeepStrictEqual(next, stored.value)) return
    const then = [isOver ? ({type: 'delete', key: stored.key} as const) : putRecord(stored.key, next)]
    await this.dependencies.repository.store.transact({compare: [unchanged(stored)], then}, call)
  }

  #reachable(replicas: readonly PendingPartition[]): {partition: PartitionId; node: NodeId}[] {
    const {servers} = this.dependencies.view
    return replicas.flatMap(({partition, nodes}) =>
      nodes.flatMap((node) => (servers.has(node) ? {partition, node} : [])),
    )
  }

  /** A removal must not wait for a server that an operator has given up meanwhile. */
  async #onKnownServers(replicas: readonly PendingPartition[], call: Call): Promise<PendingPartition[]> {
    const {view, repository} = this.dependencies
    const known = new Set([...view.servers.keys(), ...view.failServers.keys()])
    for (const node of new Set(replicas.flatMap(({nodes}) => nodes)))
      if (!known.has(node) && (await repository.store.get(repository.keys.startedServer(node), call))) known.add(node)
    return replicas.map(({partition, nodes}) => ({partition, nodes: nodes.filter((node) => known.has(node))}))
  }
}
