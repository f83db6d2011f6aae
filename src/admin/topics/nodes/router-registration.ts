import type {MetaReading} from '../../../meta/reading.js'
import type {KeyValue} from '../../../meta/store.js'

/** The record that the router at `ip:port` has while its lease is alive. Version 0.2 and older wrote it under the IP alone. */
export async function registrationOf(meta: MetaReading, address: string): Promise<KeyValue | null> {
  const {keys} = meta
  const own = await meta.get(keys.router(address))
  if (own !== null) return own
  const ofMachine = await meta.get(keys.router(address.replace(/:\d+$/, '')))
  return ofMachine !== null && new TextDecoder().decode(ofMachine.value) === address ? ofMachine : null
}
