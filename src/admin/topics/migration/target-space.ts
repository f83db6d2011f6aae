/** The space that takes the place of one in the source, and what differs between them. Pure. */
import type {FieldSpec, IndexSpec} from '../../../entity/field.js'
import type {Space} from '../../../entity/space.js'
import {eligibleServers} from '../../../master/spaces/placement.js'
import {counted} from '../../messages/message.js'
import type {Metadata} from '../../session/records/metadata.js'
import {type SpaceDefinition, spaceDefinition} from '../entities/space-definition.js'

export interface TargetSpace {
  readonly definition: SpaceDefinition
  /** What will differ in a space that is created now. */
  readonly differences: readonly string[]
}

/** The nearest of our types for those that only some builds of Vearch have. */
const substitutes: Readonly<Record<string, string>> = {
  ...{GPU_IVFPQ: 'IVFPQ', IVFPQ_RELAYOUT: 'IVFPQ', IVFPQFastScan: 'IVFPQ', SCANN: 'IVFPQ'},
  ...{GPU_IVFFLAT: 'IVFFLAT', SSG: 'HNSW'},
}
const compressed = ['IVFPQ', 'IVFRABITQ', 'DISKANN', 'DISKANN_STATIC']

export function targetSpace(
  space: Space,
  target: Pick<Metadata, 'servers' | 'cordons'>,
  {isOfVearch, replicas}: {readonly isOfVearch: boolean; readonly replicas: number | null},
): TargetSpace {
  const source = spaceDefinition(space)
  const servers = [...target.servers.values()].map(({value}) => value)
  const serversOf = (resourceName: string) =>
    eligibleServers(servers, {resourceName, dbServers: [], cordoned: new Set(target.cordons.keys())}).length
  const resource_name = serversOf(space.resource_name) > 0 ? space.resource_name : 'default'
  const replica_num = replicas ?? Math.max(1, Math.min(space.replica_num, serversOf(resource_name)))
  const differences = (space.indexes ?? []).flatMap((index) => (isOfVearch ? indexDifference(index) : []))
  if (resource_name !== space.resource_name)
    differences.push(`it is in the pool default, because no server is in ${space.resource_name}`)
  if (replica_num !== space.replica_num) {
    const reason = replicas === null ? `, because the target has ${counted(serversOf(resource_name), 'server')}` : ''
    differences.push(`it has ${counted(replica_num, 'replica')} instead of ${space.replica_num}${reason}`)
  }
  const indexes = source.indexes === undefined ? {} : {indexes: source.indexes.map(ownIndex)}
  return {
    definition: {...source, ...indexes, fields: source.fields.map(ownField), resource_name, replica_num},
    differences,
  }
}

function ownField(field: FieldSpec): FieldSpec {
  if (field.index == null || !(field.index.type in substitutes)) return field
  const {store_type: _, ...rest} = field
  return {...rest, index: ownIndex(field.index)}
}

/** Of the parameters of another type, only the metric has the same meaning. */
function ownIndex(index: IndexSpec): IndexSpec {
  const type = substitutes[index.type]
  if (type === undefined) return index
  return {...index, type, params: {metric_type: index.params?.metric_type || 'InnerProduct'}}
}

function indexDifference({name, type, params}: IndexSpec): string[] {
  if (type in substitutes) return [`index ${name} is ${substitutes[type]} instead of ${type}`]
  if (compressed.includes(type)) return [`index ${name} has other codes than Vearch's ${type}, so its recall differs`]
  if (type === 'BINARYIVF') return [`index ${name} is exact, and gives the smallest distance first`]
  const isReversed = type === 'HNSW' && !params?.metric_type
  return isReversed ? [`index ${name} gives the nearest hit first; without a metric_type, Vearch gives it last`] : []
}
