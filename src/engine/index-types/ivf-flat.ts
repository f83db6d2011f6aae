import {type Params, positive, type VectorIndexType} from './index-type.js'

export function listsOf(params: Params): number {
  return positive(params, 'ncentroids', 2048)
}

export const ivfFlat: VectorIndexType = {
  plan: ({params}) => ({structure: {kind: 'IVF', nList: listsOf(params)}}),
  effort: (request, index) => ({nprobe: positive(request, 'nprobe', positive(index, 'nprobe', 80))}),
  trainingThreshold: (params) => positive(params, 'training_threshold', listsOf(params) * 200),
  automatic: true,
}
