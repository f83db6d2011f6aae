/**
 * A task that runs on one master at a time: the one that holds the task's key under its lease. When the lease expires, or that
 * master reaches no partition server, another takes over. The task's writes are still conditional; the election only avoids
 * duplicate work.
 */
import {absent, unchanged} from '../../meta/repository.js'
import type {Call, Dependencies} from '../dependencies.js'
import type {MasterSession} from '../session.js'
import type {ServerContact} from './server-contact.js'

export class LeaderElectedTask {
  readonly key: string

  constructor(
    private readonly dependencies: Dependencies,
    private readonly session: MasterSession,
    private readonly contact: ServerContact,
    private readonly name: string,
    /** Stored as the value of the key, where operators can see it. */
    private readonly holder: string,
  ) {
    this.key = dependencies.repository.keys.duty(name)
  }

  /** Whether this master holds the task. Acquires or releases it as needed. Errors: those of the store and of the session. */
  async isHeldHere({signal}: Call): Promise<boolean> {
    const {store} = this.dependencies.repository
    const lease = this.session.leaseId
    const held = await store.get(this.key, {signal})
    const {standsBack} = this.contact
    if (standsBack && held?.lease === lease) {
      await store.transact({compare: [unchanged(held)], then: [{type: 'delete', key: this.key}]}, {signal})
      this.dependencies.log.warn('master.duty.released', {duty: this.name, reason: 'no partition server answers'})
    }
    if (standsBack) return false
    if (held !== null) return held.lease === lease
    const then = [{type: 'put', key: this.key, value: this.holder, lease} as const]
    const {succeeded} = await store.transact({compare: [absent(this.key)], then}, {signal})
    if (succeeded) this.dependencies.log.info('master.duty.taken', {duty: this.name})
    return succeeded
  }
}
