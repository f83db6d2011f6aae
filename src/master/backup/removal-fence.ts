/**
 * A request to delete a block can reach a bucket long after its master has given up on it, or has died. By then a new backup
 * may have found that block present. So a deletion holds a fence: a lock under a lease of its own, for which backups of the
 * space wait. The deletion lifts the fence unless a removal took so long that an attempt may have timed out.
 */
import type {BackedUpSpace} from '../../backup/backup-layout.js'
import {shellWord} from '../../entity/shell-word.js'
import type {CallOptions, LeaseId} from '../../meta/store.js'
import type {Call, Dependencies} from '../dependencies.js'

/** S3 accepts a signed request for 15 minutes, and the last retry of one is signed at most 6 minutes after the first. */
const fenceSeconds = 21 * 60
/** A removal that takes this long keeps the fence. It is no longer than the timeouts of `S3Store`. */
const doubtfulMs = 25_000
const pollMs = 1_000
const reason = `the check for an interrupted deletion: its request may still reach the bucket, for up to ${fenceSeconds / 60} minutes`

export class RemovalFence {
  readonly #prefix: string
  #lease: LeaseId | null = null
  #heldAtMs: number | null = null
  #isDoubtful = false

  constructor(
    private readonly dependencies: Dependencies,
    {db, space}: Omit<BackedUpSpace, 'cluster'>,
  ) {
    this.#prefix = `${dependencies.repository.keys.lock('backup-deletion')}/${db}/${space}/`
  }

  /** Takes or renews the fence. Call it before each removal. */
  async hold(options: CallOptions): Promise<void> {
    const {repository, clock} = this.dependencies
    const {store} = repository
    this.#endRemoval()
    if (this.#lease === null || (await store.renewLease(this.#lease, options)) === 0) {
      const {id: lease} = await store.grantLease(fenceSeconds, options)
      this.#lease = lease
      await store.transact({then: [{type: 'put', key: `${this.#prefix}${lease}`, value: '', lease}]}, options)
    }
    this.#heldAtMs = clock.nowMs()
  }

  async lift(options: CallOptions): Promise<void> {
    this.#endRemoval()
    if (this.#lease !== null && !this.#isDoubtful)
      await this.dependencies.repository.store.revokeLease(this.#lease, options)
  }

  /** Resolves when the space has no fence. */
  async passed(waits: (reason: string) => void, {signal}: Call): Promise<void> {
    const {repository, clock} = this.dependencies
    for (let shown = ''; ; await clock.sleep(pollMs, signal)) {
      const [fence] = (await repository.store.range(this.#prefix, {signal})).kvs
      if (fence === undefined) return
      if (fence.key !== shown)
        waits(`${reason}; to take that risk: vearchctl locks release ${shellWord(fence.key)} --force=held`)
      shown = fence.key
    }
  }

  #endRemoval(): void {
    this.#isDoubtful ||= this.#heldAtMs !== null && this.dependencies.clock.nowMs() - this.#heldAtMs >= doubtfulMs
    this.#heldAtMs = null
  }
}
