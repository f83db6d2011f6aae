import type {Space} from '../entity/space.js'
import type {IndexPlan} from './index-types/index-type.js'
import {vectorIndexType} from './index-types/registry.js'
import {vectorIndexOf} from './space-indexes.js'

/** Returns the structure that the space wants for a vector field. */
export function indexPlanOf(space: Space, field: string): IndexPlan {
  const index = vectorIndexOf(space, field)
  const dimension = space.space_properties[field]?.dimension ?? 0
  return vectorIndexType(index.type).plan({params: index.params, dimension})
}
