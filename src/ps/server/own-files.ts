/**
 * Detects the deletion of files that all partitions of a running server need.
 *
 * Without the shared log, none of the server's data survives a restart. If only `server_meta.txt` is lost, it is rewritten: without
 * it, the next start would allocate a new id and leave the data unused.
 */
import {join} from 'node:path'
import {sentence} from '../../entity/sentence.js'
import {refused} from '../../errors/coded-error.js'
import type {PartitionHost} from '../replica/partition-opening.js'
import {hasLog, identityPath, logMarkPath, raftDirectory, takeIdentity} from './node-identity.js'

export class OwnFiles {
  /** Only files that existed at the start can be reported as deleted. */
  #hasMark = false
  #hasSegments = false
  #hasIdentity = false
  #deleted: string | null = null

  /** `onChange` is called when `deleted` has changed. */
  constructor(
    private readonly host: Pick<PartitionHost, 'env' | 'config' | 'nodeId'>,
    private readonly onChange: () => void,
  ) {}

  /** A deleted file of the log, as of the last check; null if none is missing. */
  get deleted(): string | null {
    return this.#deleted
  }

  async start(): Promise<void> {
    const {disk} = this.host.env
    this.#hasMark = await disk.exists(logMarkPath(this.#directory))
    this.#hasSegments = await hasLog(disk, this.#directory)
    this.#hasIdentity = await disk.exists(identityPath(this.#directory))
  }

  async check(): Promise<void> {
    const {log} = this.host.env
    const deleted = await this.#missing()
    if (deleted === null) await this.#keepIdentity()
    if (deleted === this.#deleted) return
    this.#deleted = deleted
    if (deleted === null) log.info('ps.files.back')
    else log.error('ps.files.deleted', {path: deleted})
    this.onChange()
  }

  /** Errors: GUARD_FAILED if a new replica would be lost when this server stops. */
  async assertWhole(): Promise<void> {
    await this.check()
    if (this.#deleted === null) return
    const {nodeId} = this.host
    throw refused(
      sentence`node ${nodeId} takes no new replicas, because ${this.#deleted} was deleted while it was running`,
      `vearchctl why node ${nodeId}`,
    )
  }

  /** The first data directory has the identity and the log. */
  get #directory(): string {
    return this.host.config.global.data[0] ?? ''
  }

  async #missing(): Promise<string | null> {
    const {disk} = this.host.env
    const mark = logMarkPath(this.#directory)
    if (this.#hasMark && !(await disk.exists(mark))) return mark
    return this.#hasSegments && !(await hasLog(disk, this.#directory))
      ? join(raftDirectory(this.#directory), '*.wal')
      : null
  }

  async #keepIdentity(): Promise<void> {
    const {env, config, nodeId} = this.host
    const path = identityPath(this.#directory)
    if (!this.#hasIdentity || (await env.disk.exists(path))) return
    await takeIdentity(env, this.#directory, config.global.name, async () => nodeId)
    env.log.warn('ps.identity.rewritten', {path})
  }
}
