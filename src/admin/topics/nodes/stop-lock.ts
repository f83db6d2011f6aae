/**
 * Lets one `node stop` or `node restart` run at a time. Two at once could each pass the quorum check, and together take a partition's
 * majority. The lock has a lease, so it ends with a command that dies. A rolling restart gives no process its turn meanwhile.
 */
import {hostname} from 'node:os'
import {sentence, type Text} from '../../../entity/sentence.js'
import {withTimeout} from '../../../env/tasks/with-timeout.js'
import {isError, refused} from '../../../errors/coded-error.js'
import {Keys} from '../../../meta/keys.js'
import {LeaseKeeper} from '../../../meta/lease-keeper.js'
import {unchanged} from '../../../meta/repository.js'
import type {KeyValue} from '../../../meta/store.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import type {Session} from '../../session/session.js'

/**
 * Takes the lock, unless the stop is forced, and returns what releases it. The caller has to check the quorum afterwards. A store that
 * is full or refuses the write does not prevent a stop. Errors: GUARD_FAILED if another command has the lock.
 */
export async function lockStops(
  session: Session,
  writer: GuardedWriter,
  {forced, warn}: {readonly forced: readonly string[]; warn(text: Text): void},
): Promise<() => Promise<void>> {
  // With other roles, the store may stop too. The lock could then not be released, and would still be there after the next start.
  if (forced.includes('quorum') || forced.includes('roles')) return async () => {}
  const {env, signal} = session
  const [keys, store] = [new Keys(await session.cluster()), await writer.forProgress()]
  const options = {key: keys.stopLock, value: hostname(), ttlSeconds: 10, mayTake: () => false}
  const keeper = new LeaseKeeper(store, env, options)
  await withTimeout({...env, signal}, 5_000, async (signal) => {
    await keeper.start(signal)
    // A new revision of its record makes a rolling restart fail to write a turn that it has chosen before the lock was there.
    const kv = await store.get(keys.restart, {signal})
    if (kv === null) return
    await store.transact({compare: [unchanged(kv)], then: [{type: 'put', key: kv.key, value: kv.value}]}, {signal})
  }).catch((thrown: unknown) => {
    signal.throwIfAborted()
    if (!isError(thrown, 'GUARD_FAILED'))
      return warn(sentence`the metadata cannot be written, so no lock prevents other stops meanwhile`)
    const holder = Buffer.from((thrown.facts.held as KeyValue).value).toString()
    const detail = sentence`another node stop or node restart is running on ${holder}`
    throw refused(detail, sentence`wait until it has ended, or add --force=quorum`)
  })
  return () => keeper.stop()
}
