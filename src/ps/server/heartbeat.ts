/**
 * Keeps the server's record in the metadata for as long as the server lives. Other nodes place partitions on a
 * registered server and send requests to it, so the record appears only once the rpc port is open.
 *
 * The start has already checked that the node id is free before it opened anything (`own-record.ts`). It is checked
 * here again, because two servers with the same id may start at the same time; only one of them gets the record.
 */
import type {Server, StartedServer} from '../../entity/server.js'
import type {Env} from '../../env/env.js'
import {Turns} from '../../env/tasks/turns.js'
import {isError, toCodedError} from '../../errors/coded-error.js'
import {LeaseKeeper} from '../../meta/lease-keeper.js'
import {encodeRecord, type MetaRepository, putRecord} from '../../meta/repository.js'
import type {Partitions} from '../partitions.js'
import {isSameServer, liveElsewhere} from './own-record.js'

export interface HeartbeatOptions {
  readonly ttlSeconds: number
  /** The details that commands show about the server while it is down. */
  readonly started: Pick<StartedServer, 'data' | 'command' | 'conf' | 'unit' | 'pid'>
  /** Counts a start or a stop, and returns the count. */
  countRun(): Promise<number>
}

/** Timeout for writing the record of the start. */
const recordTimeoutMs = 2_000

export class ServerHeartbeat {
  #sinceMs = 0
  readonly #keeper: LeaseKeeper
  readonly #updates = new Turns()
  #unsubscribe: () => void = () => {}

  constructor(
    private readonly server: Omit<Server, 'p_ids'>,
    private readonly partitions: Partitions,
    private readonly repository: MetaRepository,
    private readonly env: Env,
    private readonly options: HeartbeatOptions,
  ) {
    this.#keeper = new LeaseKeeper(repository.store, env, {
      key: repository.keys.server(server.name),
      value: this.#record(),
      ttlSeconds: options.ttlSeconds,
      mayTake: (held) => isSameServer(held, server),
    })
  }

  /** The time since the registration was renewed. */
  get ageMs(): number {
    return this.#keeper.ageMs
  }

  get hasLease(): boolean {
    return this.#keeper.state === 'registered'
  }

  /** Errors: NODE_ID_LIVE_ELSEWHERE. */
  async start(signal: AbortSignal): Promise<void> {
    this.#unsubscribe = this.partitions.onChange(() => void this.#updates.run(() => this.#update()))
    try {
      await this.#keeper.start(signal)
    } catch (thrown) {
      throw isError(thrown, 'GUARD_FAILED') ? liveElsewhere(this.repository, this.server.name, thrown) : thrown
    }
    await this.#update()
    this.#sinceMs = this.env.clock.wallMs()
    await this.#noteStart()
  }

  /** Removes the registration. The start record stays, and notes the graceful shutdown. */
  async stop(): Promise<void> {
    this.#unsubscribe()
    const stoppedMs = this.env.clock.wallMs()
    await Promise.all([this.#keeper.stop(), this.#sinceMs === 0 ? null : this.#noteStart(stoppedMs)])
  }

  /** Failures are ignored: without the record, commands know less about the server when it is down. */
  async #noteStart(stoppedMs?: number): Promise<void> {
    const {repository, env, options} = this
    const {name, ip, rpc_port} = this.server
    const runs = await options.countRun()
    const stopped = stoppedMs === undefined ? {} : {stoppedMs, ...this.#deleted}
    const record: StartedServer = {ip, rpc_port, ...options.started, runs, sinceMs: this.#sinceMs, ...stopped}
    const then = [putRecord(repository.keys.startedServer(name), record)]
    await repository.store.transact({then}, {timeoutMs: recordTimeoutMs}).catch((thrown: unknown) => {
      env.log.debug('ps.start.not_recorded', {error: toCodedError(thrown).message})
    })
  }

  async #update(): Promise<void> {
    await this.#keeper.update(this.#record()).catch((thrown) => {
      this.env.log.warn('ps.heartbeat.update.failed', {error: String(thrown)})
    })
  }

  #record(): string {
    return encodeRecord({...this.server, p_ids: this.partitions.ids(), ...this.#deleted} satisfies Server)
  }

  get #deleted(): Pick<Server, 'deleted_file'> {
    const {deletedFile} = this.partitions
    return deletedFile === null ? {} : {deleted_file: deletedFile}
  }
}
