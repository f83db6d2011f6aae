/** What stops working without a record. Only records are judged, so a server that is not registered needs nothing. Pure. */
import {sentence, type Text} from '../../../entity/sentence.js'
import {firstExamples} from '../../messages/message.js'
import {type ClusterSnapshot, spaceName} from '../../snapshot/cluster-snapshot.js'
import {idsInUse} from '../../snapshot/ids-in-use.js'

const examplesMax = 5

/** Null if nothing needs it, or if its process writes it again by itself. */
export function needOf(key: string, snapshot: ClusterSnapshot): Text | null {
  const {metadata, partitions} = snapshot
  const parsed = metadata.keys.parse(key)
  switch (parsed.kind) {
    case 'space': {
      const ids = [...metadata.partitions.values()].flatMap(({value}) =>
        value.space_id === parsed.id ? [value.id] : [],
      )
      return ids.length === 0
        ? null
        : sentence`without ${key}, no request reaches the documents in partitions ${some(ids)}`
    }
    case 'partition': {
      const listing = partitions.get(parsed.id)?.listing ?? null
      return listing === null
        ? null
        : sentence`without ${key}, a partition of space ${spaceName(snapshot, listing.space.value)} refuses writes`
    }
    case 'db': {
      const names = [...metadata.spaces.values()].flatMap(({value}) =>
        value.db_id === parsed.id ? [spaceName(snapshot, value)] : [],
      )
      return names.length === 0 ? null : sentence`without ${key}, no request reaches its spaces: ${some(names)}`
    }
    case 'sequence': {
      const highest = idsInUse(snapshot).find(({sequence}) => sequence === parsed.sequence)?.highest ?? 0
      return highest === 0
        ? null
        : sentence`without ${key}, ids up to ${highest} are assigned again, although they are in use`
    }
    case 'server':
      return metadata.servers.has(parsed.id)
        ? sentence`without ${key}, node ${parsed.id}, which is up, gets no requests until it registers again`
        : null
    case 'user':
      return parsed.name === 'root' ? sentence`without ${key}, requests of root are refused` : null
    default:
      return null
  }
}

function some(items: readonly (string | number)[]): string {
  const {examples, more} = firstExamples(items, examplesMax)
  return `${examples.join(', ')}${more === null ? '' : `, … (${items.length})`}`
}
