/** What the replicas of a server look up in the metadata. */
import type {NodeId} from '../../entity/ids.js'
import type {Removal} from '../../entity/removal.js'
import {isUnderWay} from '../../entity/replica-change.js'
import type {Env} from '../../env/env.js'
import {BackOff} from '../../env/tasks/back-off.js'
import {toCodedError} from '../../errors/coded-error.js'
import type {MetaRepository} from '../../meta/repository.js'
import type {PartitionHost} from '../replica/partition-opening.js'

const timeoutMs = 5_000

/** `signal` is aborted when the server stops. */
export function metadataLookups(
  {env, repository}: {readonly env: Env; readonly repository: MetaRepository},
  nodeId: NodeId,
  signal: AbortSignal,
): Required<Pick<PartitionHost, 'membersOf' | 'isRemoved' | 'rateOf' | 'settingsOf'>> {
  return {
    membersOf: async (id) => (await repository.partition(id, {signal}))?.value.replicas ?? [],
    async isRemoved(space, id) {
      const removal = await repository.record<Removal>(repository.keys.removal(space), {signal})
      return removal?.value.pending.some(({partition}) => partition === id) ?? false
    },
    async rateOf(id) {
      try {
        const change = await repository.replicaChange(id, {signal, timeoutMs})
        const isToUs = change !== null && isUnderWay(change.value) && change.value.add === nodeId
        return isToUs ? (change.value.bytes_per_second ?? null) : null
      } catch (thrown) {
        // A replica must be able to catch up without the metadata, so there is no limit then.
        env.log.warn('ps.rate.unknown', {partition: id, error: toCodedError(thrown).message})
        return null
      }
    },
    async settingsOf({db_id, id}) {
      const read = async () => (await repository.spaceConfig(db_id, id, {signal, timeoutMs}))?.value ?? null
      const backOff = new BackOff(env, {firstMs: 1_000, mostMs: 60_000})
      return backOff.repeat(read, () => signal.throwIfAborted(), signal).catch(() => null)
    },
  }
}
