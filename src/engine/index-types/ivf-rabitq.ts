import {compressedPlan, rerankEffort} from './compressed.js'
import type {VectorIndexType} from './index-type.js'
import {ivfFlat, listsOf} from './ivf-flat.js'

export const ivfRabitq: VectorIndexType = {
  ...ivfFlat,
  plan: ({params, dimension}) => compressedPlan(dimension, listsOf(params), {kind: 'IVF', nList: listsOf(params)}),
  effort: (request, index) => ({...ivfFlat.effort(request, index), ...rerankEffort(request, index)}),
}
