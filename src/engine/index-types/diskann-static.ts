import {compressedPlan, rerankEffort} from './compressed.js'
import {positive, type VectorIndexType} from './index-type.js'

/** `l_search` is the number of these that a search probes. */
const lists = 128

/**
 * Codes in memory and full vectors on disk, as in DiskANN, but with lists in place of its graph: the DISKANN of zvec 0.7.0 loses the
 * only document of a partition, and ends the process if one vector has very large values.
 *
 * Only forcemerge and rebuild build this index; documents that are added later are scanned until the next build.
 */
export const diskannStatic: VectorIndexType = {
  plan: ({params, dimension}) => {
    const m = Math.ceil(positive(params, 'R', 64) / 2)
    const efConstruction = positive(params, 'L', 100)
    return compressedPlan(dimension, lists, {kind: 'HNSW', m, efConstruction})
  },
  effort: (request, index) => {
    const breadth = positive(request, 'l_search', positive(index, 'l_search', 100))
    return {ef: breadth, nprobe: breadth, ...rerankEffort(request, index)}
  },
  trainingThreshold: () => 0,
  automatic: false,
}
