/**
 * A task that one master at a time does: the master that holds the task's key under its lease. When the lease ends,
 * another master takes over. The writes of the task are conditional all the same; the election only keeps two masters
 * from doing the same work twice.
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

  /**
   * Whether this master does the task. It takes the task if no master has it. Errors: those of the store and of the
   * session.
   */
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
