/**
 * The kernels of the vector search, in AssemblyScript. `vectors/kernels.ts` declares them for their callers, and
 * `test/engine/kernels` has their twins in plain TypeScript. Read `codes.ts` first.
 */
export {useCodes} from './codes'
export {encodeRows} from './encode'
export {boundByCodes, estimateByCodes, estimateBySigns, screenBySigns, touched} from './estimates'
export {innerProducts, squaredDistances} from './exact'
export {hammingDistances, screenByBits} from './hamming'
export {nearestCentre} from './lists'
export {useQuery} from './query'
export {rotate} from './rotation'
export {useWorkspace} from './workspace'
