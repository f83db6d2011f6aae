/**
 * A task that runs on one master at a time: the one that holds the task's key under its lease. When the lease expires, another
 * master takes over. The task's writes are still conditional; the election only avoids duplicate work.
 */
import {absent} from '../../meta/repository.js'
import type {Call, Dependencies} from '../dependencies.js'
import type {MasterSession} from '../session.js'

export class LeaderElectedTask {
  readonly key: string

  constructor(
    private readonly dependencies: Dependencies,
    private readonly session: MasterSession,
    private readonly name: string,
    /** Stored as the value of the key, where operators can see it. */
    private readonly holder: string,
  ) {
    this.key = dependencies.repository.keys.duty(name)
  }

  /** Whether this master holds the task. Acquires it if no master does. Errors: those of the store and of the session. */
  async isHeldHere({signal}: Call): Promise<boolean> {
    const {store} = this.dependencies.repository
    const lease = this.session.leaseId
    const held = await store.get(this.key, {signal})
    if (held !== null) return held.lease === lease
    const then = [{type: 'put', key: this.key, value: this.holder, lease} as const]
    const {succeeded} = await store.transact({compare: [absent(this.key)], then}, {signal})
    if (succeeded) this.dependencies.log.info('master.duty.taken', {duty: this.name})
    return succeeded
  }
}
