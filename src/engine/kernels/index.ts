/**
 * The kernels of the vector search, in AssemblyScript. `vectors/kernels.ts` declares them for their callers, and
 * `test/engine/kernels` has their twins in plain TypeScript. Read `codes.ts` first.
 *
 * `postings.ts` is for the text search instead, and is tested against brute force. `readFloats` is for the REST layer, and is
 * tested against `JSON.parse`.
 */
export {useCodes} from './codes'
export {encodeRows} from './encode'
export {fingerprintVectors, groupOfQuery, groupRow, touchGroups, useEquals} from './equals'
export {boundByCodes, estimateByCodes, estimateBySigns, screenBySigns, touched} from './estimates'
export {innerProducts, squaredDistances} from './exact'
export {useGraph} from './graph'
export {hammingDistances, screenByBits} from './hamming'
export {readFloats} from './json-floats'
export {adoptLinks, invertHeads, linkRow, useLinking} from './link'
export {nearestCentre} from './lists'
export {addWord, beginWindow, needsWords, proposedRows, prune, useTextArrays} from './postings'
export {useQuery, useRowAsQuery} from './query'
export {rotate} from './rotation'
export {nearestEntries, useEffort, useMargin, walk, walkReach} from './walk'
export {useWorkspace} from './workspace'
