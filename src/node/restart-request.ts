import type {Log} from '../env/log.js'
import type {Keys} from '../meta/keys.js'
import {fieldsIn} from '../meta/repository.js'
import type {MetaStore} from '../meta/store.js'

/**
 * Calls `onAsked` when the record of a rolling restart names this instance. The next process is another instance, so a record that
 * stays cannot restart it again. Resolves then, or when the signal is aborted. If `onAsked` fails, the process can be asked again. The
 * watch is its own, because partition servers have no view of the metadata.
 */
export async function watchRestartRequest(
  {store, keys, log}: {readonly store: MetaStore; readonly keys: Keys; readonly log: Log},
  instance: string,
  signal: AbortSignal,
  onAsked: () => void | Promise<void>,
): Promise<void> {
  for await (const message of store.watch(keys.restart, {signal})) {
    const written =
      message.type === 'snapshot' ? message.kvs : message.events.flatMap((one) => (one.type === 'put' ? one.kv : []))
    const latest = written.findLast(({key}) => key === keys.restart)
    if (latest === undefined || fieldsIn(latest.value).asked !== instance) continue
    log.info('node.restart.asked', {instance})
    try {
      return await onAsked()
    } catch (error) {
      log.error('node.restart.refused', {error})
    }
  }
}
