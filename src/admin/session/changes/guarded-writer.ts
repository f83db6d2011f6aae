/**
 * The only way to change a cluster. A dry run and a read-only context have no writer and can therefore only read.
 *
 * - A change of the metadata carries each key as it was read. It is one compare-and-swap transaction over all of them. Otherwise it
 *   fails with GUARD_FAILED, which names the changed keys.
 * - The values that a change replaces are in the journal before the change is made, and its outcome afterwards.
 * - Requests that make masters or partition servers change something go through this writer too, so that they are
 *   journalled.
 * - Every change that was made, or may have been, is noted in `made`. So a command that fails can say what it has changed.
 */

import {Buffer} from 'node:buffer'
import type {NodeId} from '../../../entity/ids.js'
import {sentence} from '../../../entity/sentence.js'
import type {Env} from '../../../env/env.js'
import {CodedError, toCodedError} from '../../../errors/coded-error.js'
import {highestStoredIds} from '../../../meta/highest-ids.js'
import type {Keys, SequenceName} from '../../../meta/keys.js'
import {absent, MetaRepository, unchanged} from '../../../meta/repository.js'
import {Sequence} from '../../../meta/sequence.js'
import type {KeyValue, LeaseId, MetaStore, Operation} from '../../../meta/store.js'
import {takeNamedId} from '../../../ps/server/named-id.js'
import {messageText} from '../../messages/message.js'
import {asWritten} from '../records/metadata-reader.js'
import {changedRecordMessage} from './changed-record.js'
import {type BegunEntry, type Journal, type JournalledChange, journalValue, undoPrefix} from './journal.js'

export interface Change {
  readonly key: string
  /** The key as it was read; null if it did not exist. */
  readonly before: KeyValue | null
  /** Null deletes the key. */
  readonly after: string | Uint8Array | null
  /** The lease to attach to the key; by default none. */
  readonly lease?: LeaseId
}

export interface MadeChange {
  /** Identifies the change in the journal. */
  readonly txn: string
  /** The keys that were written and deleted, or the request that was sent. */
  readonly what: string
  readonly outcome: 'done' | 'unknown'
}

export interface GuardedWriterOptions extends Pick<Env, 'clock' | 'random'> {
  readonly store: () => Promise<MetaStore>
  readonly journal: Journal
  /** The changes of the command so far, to which the writer adds. */
  readonly made: MadeChange[]
  readonly keys: Keys
  readonly place: string
  readonly context: string | null
  readonly signal: AbortSignal
}

/** A finished change. `txn` identifies it in the journal. */
export interface Done<T> {
  readonly txn: string
  readonly value: T
}

type Intent = Pick<BegunEntry, 'action' | 'changes' | 'request'>

export class GuardedWriter {
  constructor(private readonly options: GuardedWriterOptions) {}

  /**
   * Applies all changes or none, and returns the revision. At most 128 keys. Errors: GUARD_FAILED, and those of the
   * store.
   */
  apply(action: string, changes: readonly Change[]): Promise<Done<number>> {
    const recorded = changes.map(({key, before, after}) => ({
      key,
      before: before === null ? null : journalValue(before.value, before.modRevision),
      after: after === null ? null : journalValue(after),
    }))
    return this.#journalled({action, changes: recorded}, async () => {
      const store = await this.options.store()
      const {succeeded, revision, results} = await store.transact(
        {
          compare: changes.map(({key, before}) => (before === null ? absent(key) : unchanged(before))),
          then: changes.map(operationOf),
          otherwise: changes.map(({key}) => ({type: 'get', key})),
        },
        {signal: this.options.signal},
      )
      if (succeeded) return {value: revision, revision}
      const now = results.map((result) => (result.type === 'get' ? result.kv : null))
      const {journal, made} = this.options
      throw conflictError(changes, now, await journal.changes(), made.length === 0)
    })
  }

  /**
   * Applies changes that are right only if `work` succeeds after them, and rolls them back if it is rejected. They stay if
   * it may have had an effect, or if a key was changed again. Errors: those of `apply` and of `work`.
   */
  async applyFor<T>(action: string, changes: readonly Change[], work: () => Promise<T>): Promise<T> {
    const {made} = this.options
    const {txn, value: modRevision} = await this.apply(action, changes)
    const count = made.length
    try {
      return await work()
    } catch (thrown) {
      if (made.length > count) throw thrown
      // The error of the work is the one to report. Changes that cannot be rolled back remain in `made`.
      await this.apply(
        `${undoPrefix}${txn}`,
        changes.map((change) => inverseOf(change, modRevision)),
      ).then(
        () => made.splice(count - 1),
        () => {},
      )
      throw thrown
    }
  }

  /** Allocates ids permanently and returns the first: above all that records mention, and above `held`, which servers know. */
  allocate(action: string, sequence: SequenceName, count: number, held = 0): Promise<Done<number>> {
    const {keys, signal} = this.options
    const key = keys.sequence(sequence)
    return this.request({action, request: `allocate ${count} of ${key}`}, async () => {
      const store = await this.options.store()
      const above = Math.max(held, (await highestStoredIds(store, keys, {signal}))[sequence])
      return new Sequence(store, key).allocate(count, {signal, above})
    })
  }

  /**
   * Permanently allocates an id that the operator has chosen for a new server. Errors: GUARD_FAILED if the id cannot be
   * used.
   */
  takeNamed(action: string, id: NodeId, held = 0): Promise<Done<NodeId>> {
    const {keys, signal} = this.options
    return this.request({action, request: `take id ${id} of ${keys.sequence('node')}`}, async () => {
      const repository = new MetaRepository(await this.options.store(), keys)
      return takeNamedId(repository, id, signal, held)
    })
  }

  /**
   * Journals a request that `send` makes and that changes something. `before` holds the records that it will change, as
   * far as they are known.
   */
  request<T>(
    {action, request, before = []}: {action: string; request: string; before?: readonly KeyValue[]},
    send: () => Promise<T>,
  ): Promise<Done<T>> {
    const changes = before.map(({key, value, modRevision}) => ({
      key,
      before: journalValue(value, modRevision),
      after: null,
    }))
    return this.#journalled({action, changes, request}, async () => ({value: await send(), revision: null}))
  }

  /** The store, for a record under a lease that only tells what this command is doing. That is no change of the cluster. */
  forProgress(): Promise<MetaStore> {
    return this.options.store()
  }

  async #journalled<T>(intent: Intent, act: () => Promise<{value: T; revision: number | null}>): Promise<Done<T>> {
    const {journal, made, keys, place, context, random, clock} = this.options
    const txn = Buffer.from(random.bytes(6)).toString('hex')
    const stamp = () => ({txn, at: new Date(clock.wallMs()).toISOString()})
    const follows = made[0] === undefined ? {} : {follows: made[0].txn}
    await journal.write({...stamp(), phase: 'begun', ...intent, ...follows, cluster: keys.cluster, place, context})
    const what =
      intent.request ?? intent.changes.map(({key, after}) => `${after === null ? 'delete' : 'write'} ${key}`).join(', ')
    const {value, revision} = await act().catch(async (thrown: unknown) => {
      const {outcome, message: reason} = toCodedError(thrown)
      if (outcome === 'unknown') made.push({txn, what, outcome})
      await journal.write({...stamp(), phase: 'failed', outcome, reason})
      throw thrown
    })
    made.push({txn, what, outcome: 'done'})
    await journal.write({...stamp(), phase: 'done', revision})
    return {txn, value}
  }
}

function operationOf({key, after, lease}: Change): Operation {
  if (after === null) return {type: 'delete', key}
  return {type: 'put', key, value: after, ...(lease === undefined ? {} : {lease})}
}

function inverseOf({key, before, after}: Change, modRevision: number): Change {
  const written = after === null ? null : {...asWritten(key, Buffer.from(after)), modRevision}
  return {key, before: written, after: before?.value ?? null, ...(before?.lease == null ? {} : {lease: before.lease})}
}

function conflictError(
  changes: readonly Change[],
  now: readonly (KeyValue | null)[],
  journal: readonly JournalledChange[],
  isFirst: boolean,
): CodedError {
  const changed = changes.flatMap(({key, before}, at) => {
    const is = now[at] ?? null
    if ((before?.modRevision ?? 0) === (is?.modRevision ?? 0)) return []
    return [messageText(changedRecordMessage(key, before, is, journal))]
  })
  return new CodedError('GUARD_FAILED', sentence`changed in the meantime: ${changed.join('; ')}`, {
    hint: isFirst
      ? sentence`nothing was changed; check the current state and run the command again`
      : sentence`check the current state and run the command again`,
    retryable: true,
  })
}
