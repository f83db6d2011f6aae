import {nearestName} from '../../config/nearest.js'
import {sentence} from '../../entity/sentence.js'
import {type CodedError, notFound} from '../../errors/coded-error.js'
import {clusterNames, type MetaReading, sourceOf} from '../../meta/reading.js'

/**
 * The error for a cluster without records, which names the clusters that there are. No cluster is without records, because each
 * master writes one.
 */
export async function absentCluster(meta: MetaReading): Promise<CodedError> {
  // An account of etcd may be allowed to read only its own cluster.
  const names = await clusterNames(meta.scan('/', {keysOnly: true})).catch(() => [])
  if (names.length === 0) return noMetadata(meta)
  const nearest = nearestName(meta.keys.cluster, names)
  const detail = sentence`${meta.place} has no records of cluster ${meta.keys.cluster}, only of ${names.join(', ')}`
  const hint =
    nearest === null
      ? sentence`select the cluster with --cluster ${names[0]}, --conf or --context`
      : sentence`did you mean ${`--cluster ${nearest}`}?`
  return notFound(detail, hint)
}

export function noMetadata(meta: Pick<MetaReading, 'place' | 'keys' | 'revision'>): CodedError {
  return notFound(
    sentence`no metadata of cluster ${meta.keys.cluster} found (${sourceOf(meta)})`,
    sentence`check the cluster name (global.name in the configuration of the masters), and set it with --cluster or --conf`,
  )
}
