/** During a rolling upgrade, masters refuse features that some partition servers do not support. */

import {FieldType} from '../../entity/field.js'
import type {NodeId} from '../../entity/ids.js'
import {isCosine} from '../../entity/index-rules.js'
import type {Space} from '../../entity/space.js'
import type {SpacePlan} from '../../entity/space-request.js'
import {refused} from '../../errors/coded-error.js'
import type {Call, Dependencies} from '../dependencies.js'
import {callServer, onEach, reportTimeoutMs} from './partition-servers.js'

type Schema = Pick<SpacePlan, 'indexes' | 'space_properties'>

/** A capability that servers must advertise. */
export type Ability = 'replacesPartitions' | 'dividesRanges' | 'hasSegments'

/** The limit on vector fields on servers that still run the former engine. */
const earlierVectorFieldsMax = 5

/** Throws GUARD_FAILED if one of the nodes answers, and lacks the ability. `action` completes "which can not …". */
export async function requireAbility(
  dependencies: Dependencies,
  nodes: readonly NodeId[],
  {needs, action}: {readonly needs: Ability; readonly action: string},
  call: Call,
): Promise<void> {
  const live = nodes.filter((node) => dependencies.view.servers.has(node))
  const pings = await onEach(live, (node) => callServer(dependencies, node, 'ping', {}, call, reportTimeoutMs))
  const old = pings.filter((ping) => ping.ok && ping.value[needs] !== true).map(({item}) => item)
  if (old.length === 0) return
  throw refused(`nodes [${old}] run an earlier version, which can not ${action}; update all partition servers first`)
}

export function serversOf({partitions}: Pick<Space, 'partitions'>): NodeId[] {
  return [...new Set(partitions.flatMap(({replicas = []}) => replicas))]
}

/** Throws GUARD_FAILED if one of the nodes could not hold a replica of the space. */
export async function requireServersFor(
  dependencies: Dependencies,
  nodes: readonly NodeId[],
  plan: Schema,
  call: Call,
): Promise<void> {
  const action = newAbilityFor(plan)
  if (action !== null) await requireAbility(dependencies, nodes, {needs: 'hasSegments', action}, call)
}

function newAbilityFor({indexes, space_properties: properties}: Schema): string | null {
  if (indexes.some(({type}) => type === 'BINARYIVF')) return 'store binary vectors'
  if (indexes.some((index) => isCosine(index) || index.params?.analyzer !== undefined))
    return 'serve Cosine or an analyzer'
  const all = Object.values(properties)
  if (all.some(({field_type: type}) => type === FieldType.bool || type === FieldType.json)) return 'store bool or json'
  const vectors = all.filter(({field_type}) => field_type === FieldType.vector)
  if (vectors.length === 0 || vectors.some(({nullable}) => nullable)) return 'store documents without vectors'
  return vectors.length > earlierVectorFieldsMax ? `store more than ${earlierVectorFieldsMax} vector fields` : null
}
