/**
 * Compares the observed state with the intended state after every relevant change, and periodically, and acts on
 * differences.
 */
import {type NodeId, spaceId} from '../../entity/ids.js'
import type {Removal} from '../../entity/removal.js'
import type {FailServer, Server, StartedServer} from '../../entity/server.js'
import {isBeingCreated} from '../../entity/space.js'
import {toCodedError} from '../../errors/coded-error.js'
import type {ViewChange} from '../../meta/live-view.js'
import {absent, putRecord, unchanged} from '../../meta/repository.js'
import {type Call, type Dependencies, wallSeconds} from '../dependencies.js'
import type {MasterSession} from '../session.js'
import type {SpaceRemoval} from '../spaces/space-removal.js'
import {RepeatedRounds} from '../tasks/repeated-rounds.js'
import {type Action, decide, type ObservedState} from './reconcile.js'

/** The time between two rounds when nothing changes. It retries what a server refused or did not receive. */
const periodMs = 30_000
const settleMs = 200
/** The grace period after this master's start, in which servers that start together with it can register. */
const coldStartMs = 15_000

export class Reconciler {
  readonly rounds: RepeatedRounds<readonly Action[]>
  readonly #lastSeen = new Map<NodeId, Server>()
  /** Servers whose lease has ended and whose loss is not recorded yet. */
  readonly #gone = new Set<NodeId>()
  #startedAtMs = 0

  constructor(
    private readonly dependencies: Dependencies,
    private readonly sessions: readonly MasterSession[],
    private readonly removal: SpaceRemoval,
  ) {
    this.rounds = new RepeatedRounds({
      dependencies,
      notice: (changes) => this.#notice(changes),
      round: (call) => this.round(call),
      onFailure: (error) => dependencies.log.warn('master.reconcile.blind', {error}),
      pause: () => ({ms: periodMs, canEndEarly: true}),
      settleMs,
    })
  }

  /** Requires that the view has its first snapshot. */
  start(): void {
    this.#startedAtMs = this.dependencies.clock.nowMs()
    this.#remember()
    this.rounds.start()
  }

  /** One round: decides on the actions and carries them out. */
  async round(call: Call): Promise<readonly Action[]> {
    await this.#noteGone(call)
    const actions = decide(await this.#observe(call))
    for (const action of actions) {
      try {
        await this.#act(action, call)
      } catch (thrown) {
        if (this.rounds.signal.aborted) return actions
        this.dependencies.log.warn('master.reconcile.failed', {
          action: action.type,
          error: toCodedError(thrown).message,
        })
      }
    }
    return actions
  }

  #notice(changes: readonly ViewChange[]): boolean {
    this.#remember()
    for (const {parsed, type} of changes) if (parsed.kind === 'server' && type === 'delete') this.#gone.add(parsed.id)
    return changes.some(
      ({parsed: {kind}, type}) =>
        kind === 'server' || kind === 'failServer' || kind === 'removal' || (kind === 'lock' && type === 'delete'),
    )
  }

  /** Records the time at which servers were lost without a graceful shutdown. */
  async #noteGone(call: Call): Promise<void> {
    const {repository, view, clock, log} = this.dependencies
    const {keys, store} = repository
    for (const node of this.#gone) {
      this.#gone.delete(node)
      if (view.servers.has(node)) continue
      try {
        const known = await repository.record<StartedServer>(keys.startedServer(node), call)
        if (known === null || known.value.stoppedMs !== undefined) continue
        const {deleted_file} = this.#lastSeen.get(node) ?? {}
        const deleted = deleted_file === undefined ? {} : {deleted_file}
        const then = [putRecord(known.key, {...known.value, goneMs: clock.wallMs(), ...deleted})]
        await store.transact({compare: [unchanged(known), absent(keys.server(node))], then}, call)
      } catch (thrown) {
        log.debug('master.server.not_noted', {node, error: toCodedError(thrown).message})
      }
    }
  }

  #remember(): void {
    for (const [node, server] of this.dependencies.view.servers) this.#lastSeen.set(node, server)
  }

  async #observe({signal}: Call): Promise<ObservedState> {
    const {view, repository} = this.dependencies
    const removals = await repository.list<Removal>(repository.keys.removalPrefix, {signal})
    const spaces = [...view.spaces.values()]
    return {
      spaces,
      servers: view.servers,
      failServers: view.failServers,
      lastSeen: this.#lastSeen,
      isSettled: this.dependencies.clock.nowMs() - this.#startedAtMs >= coldStartMs,
      removals: removals.items
        .map(({value}) => value)
        .filter(({not_before: notBefore = 0}) => notBefore <= this.dependencies.clock.wallMs() / 1_000),
      claims: await this.#claims(signal),
    }
  }

  /**
   * A claim is a key under a lease: while it exists, its master is alive. For its own claims, this master knows if it
   * still works on them.
   */
  async #claims(signal: AbortSignal): Promise<ObservedState['claims']> {
    const {store, keys} = this.dependencies.repository
    const {kvs} = await store.range(`${keys.lock('space')}/`, {signal})
    return kvs.map(({key, value}) => ({
      key,
      space: spaceId(Number(new TextDecoder().decode(value).split('/')[1])),
      alive: !this.sessions.some((session) => session.hasAbandoned(key)),
    }))
  }

  /** If a server went down while no master was running, only its start record has its address. */
  async #withAddress(server: Server, node: NodeId, call: Call): Promise<Server> {
    if (server.ip !== '') return server
    const {repository} = this.dependencies
    const started = await repository.record<StartedServer>(repository.keys.startedServer(node), call).catch(() => null)
    return started === null ? server : {...server, ip: started.value.ip, rpc_port: started.value.rpc_port}
  }

  async #act(action: Action, call: Call): Promise<void> {
    const {repository, clock, log} = this.dependencies
    const {keys, store} = repository
    switch (action.type) {
      case 'markFailed': {
        const {node} = action
        const server = await this.#withAddress(action.server, node, call)
        const record: FailServer = {nodeID: node, time_stamp: wallSeconds(clock), server}
        const key = keys.failServer(node)
        const transaction = {compare: [absent(keys.server(node)), absent(key)], then: [putRecord(key, record)]}
        const {succeeded} = await store.transact(transaction, {signal: call.signal})
        if (succeeded) log.warn('master.server.failed', {node, ip: server.ip, partitions: server.p_ids?.length})
        return
      }
      case 'clearFailed': {
        const live = await repository.server(action.node, {signal: call.signal})
        if (live === null) return
        const then = [{type: 'delete', key: keys.failServer(action.node)} as const]
        await store.transact({compare: [unchanged(live)], then}, {signal: call.signal})
        log.info('master.server.returned', {node: action.node})
        return
      }
      case 'removeUnfinished': {
        const {db_id, id} = action.space
        const stored = await repository.space(db_id, id, {signal: call.signal})
        const claims = await this.#claims(call.signal)
        if (stored === null || !isBeingCreated(stored.value) || claims.some(({space}) => space === id)) return
        await this.removal.remove(stored, call, {isUnused: true})
        return
      }
      case 'removeClaimed':
        return this.removal.removeClaimed(action.claimKey, call, {isUnused: true})
      case 'workOff':
        return this.removal.workOff(action.space, call)
    }
  }
}
