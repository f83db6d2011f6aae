/**
 * A sequence of ids in the metadata, in Vearch's format: a key that has the last allocated id in decimal. The first id
 * is 1.
 *
 * An id is never allocated twice. Ids may be skipped: if the outcome of a transaction is unknown, the ids that it may
 * have taken stay unused, and later ones are taken instead.
 */
import {type Failpoints, noFailpoints} from '../env/failpoints.js'
import {orAborted} from '../env/tasks/or-aborted.js'
import {assert} from '../errors/assert.js'
import {CodedError, dataCorrupt} from '../errors/coded-error.js'
import type {CallOptions, KeyValue, MetaStore} from './store.js'

/** Each conflict means that another process has got its ids. */
const conflictsMax = 1_000
const unknownOutcomesMax = 3

interface Position {
  readonly last: number
  readonly modRevision: number
}

export class Sequence {
  #known: Position | null = null

  constructor(
    readonly store: MetaStore,
    readonly key: string,
    private readonly failpoints: Failpoints = noFailpoints,
  ) {}

  /** Takes `count` consecutive ids and returns the first of them. `above` is the highest id that is in use. */
  allocate(
    count = 1,
    {signal, above = 0}: Pick<CallOptions, 'signal'> & {readonly above?: number} = {},
  ): Promise<number> {
    assert(Number.isSafeInteger(count) && count > 0, 'at least one id is asked for')
    const cancelled = () => new CodedError('CANCELED', 'the allocation was cancelled', {cause: signal?.reason})
    if (signal?.aborted) return Promise.reject(cancelled())
    return orAborted(this.#take(count, above), signal).catch((thrown) => {
      throw signal?.aborted ? cancelled() : thrown
    })
  }

  /** Takes `count` ids and returns the first of them. */
  async #take(count: number, above: number): Promise<number> {
    let unknownOutcomes = 0
    for (let conflict = 0; conflict < conflictsMax; conflict++) {
      const {last, modRevision} = this.#known ?? this.#positionOf(await this.store.get(this.key))
      const known = {last: Math.max(last, above), modRevision}
      try {
        if (await this.#advance(known, count)) return known.last + 1
      } catch (thrown) {
        // If the transaction was executed after all, the next compare fails and its ids are skipped.
        const unknown = thrown instanceof CodedError && thrown.outcome === 'unknown'
        if (!unknown || ++unknownOutcomes === unknownOutcomesMax) throw thrown
      }
    }
    throw new CodedError(
      'META_UNREACHABLE',
      `${this.key} could not be changed, because others changed it first ${conflictsMax} times in a row`,
    )
  }

  async #advance(known: Position, count: number): Promise<boolean> {
    const last = known.last + count
    await this.failpoints.hit('meta.ids.before')
    const {succeeded, revision, results} = await this.store.transact({
      compare: [{key: this.key, target: 'modRevision', equals: known.modRevision}],
      then: [{type: 'put', key: this.key, value: String(last)}],
      otherwise: [{type: 'get', key: this.key}],
    })
    await this.failpoints.hit('meta.ids.after')
    const [result] = results
    this.#known = succeeded
      ? {last, modRevision: revision}
      : this.#positionOf(result?.type === 'get' ? result.kv : null)
    return succeeded
  }

  #positionOf(kv: KeyValue | null): Position {
    return {last: requireLastId(this.key, kv), modRevision: kv?.modRevision ?? 0}
  }
}

/** As `lastIdIn`. Errors: DATA_CORRUPT if the value is not a number. */
export function requireLastId(key: string, kv: KeyValue | null): number {
  const last = lastIdIn(kv)
  if (last !== null) return last
  const text = JSON.stringify(new TextDecoder().decode(kv?.value))
  throw dataCorrupt(`${key} contains ${text}, which is not an id`, 'set the key to the highest id in use')
}

/** The last allocated id in a sequence's key: 0 if there is no key, null if its value is not a number. */
export function lastIdIn(kv: KeyValue | null): number | null {
  if (kv === null) return 0
  const decimal = new TextDecoder().decode(kv.value)
  const last = Number(decimal)
  return /^\d+$/.test(decimal) && Number.isSafeInteger(last) ? last : null
}
