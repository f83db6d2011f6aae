import {nearestName} from '../../config/nearest.js'
import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import {Keys} from '../../meta/keys.js'
import {type MetaReading, sourceOf} from '../../meta/reading.js'

/**
 * The error for a cluster without records, which names the clusters that there are. No cluster is without records, because each
 * master writes one.
 */
export async function absentCluster(meta: MetaReading): Promise<CodedError> {
  const others = new Set<string>()
  let count = 0
  try {
    for await (const {key} of meta.scan('/', {keysOnly: true})) {
      const [, name = ''] = key.split('/')
      // Other programs may use the same etcd.
      if (!others.has(name) && new Keys(name).parse(key).kind !== 'unknown') others.add(name)
      count += 1
      if (count === keysMax) break
    }
  } catch {
    // An account of etcd may be allowed to read only its own cluster.
  }
  if (others.size === 0) return noMetadata(meta)
  const names = [...others]
  const nearest = nearestName(meta.keys.cluster, names)
  const detail = sentence`${meta.place} has no records of cluster ${meta.keys.cluster}, only of ${names.join(', ')}`
  const hint =
    nearest === null
      ? sentence`select the cluster with --cluster ${names[0]}, --conf or --context`
      : sentence`did you mean ${`--cluster ${nearest}`}?`
  return new CodedError('NOT_FOUND', detail, {hint})
}

/** Enough to find the other clusters without reading all keys of a large one. */
const keysMax = 20_000

export function noMetadata(meta: Pick<MetaReading, 'place' | 'keys' | 'revision'>): CodedError {
  return new CodedError('NOT_FOUND', sentence`no metadata of cluster ${meta.keys.cluster} found (${sourceOf(meta)})`, {
    hint: sentence`check the cluster name (global.name in the configuration of the masters), and set it with --cluster or --conf`,
  })
}
