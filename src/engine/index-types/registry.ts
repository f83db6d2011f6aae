/** The vector index types, with Vearch's parameters and defaults. `entity/index-rules.ts` has checked the parameters. */
import {paramError} from '../../errors/coded-error.js'
import type {Effort, Params, VectorIndexType} from './index-type.js'

const flat: VectorIndexType = {
  structure: () => ({kind: 'FLAT'}),
  effort: () => ({}),
  trainingThreshold: () => 0,
  automatic: true,
}

/** The fastest to search. */
const hnsw: VectorIndexType = {
  structure: (params) => ({
    kind: 'GRAPH',
    links: positive(params.nlinks) ?? 32,
    efConstruction: positive(params.efConstruction) ?? 100,
  }),
  effort: (request, index) => ({ef: positive(request.efSearch) ?? positive(index.efSearch) ?? 64}),
  trainingThreshold: () => 0,
  automatic: true,
}

/** Clients rely on IVFFLAT finding all hits where they ask for more than this share of its lists. */
const probedShareMax = 0.1
const thoroughScan: Effort = {ef: 256}

/** Quick to build. */
const ivfFlat: VectorIndexType = {
  structure: (params) => ({kind: 'LISTS', lists: listsOf(params), isCompressed: false}),
  effort: (request, index) => {
    const effort = probesOf(request, index)
    return effort.nprobe > Math.max(1, Math.round(effort.lists * probedShareMax)) ? thoroughScan : effort
  },
  trainingThreshold: (params) => positive(params.training_threshold) ?? listsOf(params) * 200,
  automatic: true,
}

const compressedNote = 'uses IVF with RaBitQ codes of one bit per dimension'

/** The least memory. */
const ivfCompressed: VectorIndexType = {
  structure: (params) => ({kind: 'LISTS', lists: listsOf(params), isCompressed: true}),
  effort: (request, index) => ({...probesOf(request, index), ...rerankOf(request, index)}),
  trainingThreshold: ivfFlat.trainingThreshold,
  automatic: true,
  note: compressedNote,
}

const diskannLists = 128

/** Codes in memory and full vectors on disk, as in DiskANN, but with lists in place of its graph. */
const diskann: VectorIndexType = {
  structure: () => ({kind: 'LISTS', lists: diskannLists, isCompressed: true}),
  effort: (request, index) => ({
    nprobe: positive(request.l_search) ?? positive(index.l_search) ?? 100,
    lists: diskannLists,
    ...rerankOf(request, index),
  }),
  trainingThreshold: () => 0,
  automatic: false,
  note: compressedNote,
}

/** Binary vectors are as short as the codes of other vectors, so all of them are compared. */
const binaryIvf: VectorIndexType = {...flat, note: 'compares all vectors, so that the hits are exact'}

const served: ReadonlyMap<string, VectorIndexType> = new Map([
  ['FLAT', flat],
  ['HNSW', hnsw],
  ['IVFFLAT', ivfFlat],
  ['IVFPQ', ivfCompressed],
  ['IVFRABITQ', ivfCompressed],
  ['DISKANN_STATIC', diskann],
  ['DISKANN', diskann],
  ['BINARYIVF', binaryIvf],
])

/** Throws PARAM_ERROR for a type that is not served. */
export function vectorIndexType(type: string): VectorIndexType {
  const found = served.get(type)
  if (found === undefined) throw paramError(`index type not support: ${type}`)
  return found
}

function listsOf(params: Params): number {
  return positive(params.ncentroids) ?? 2048
}

/** `nprobe` counts among at most 1,024 lists, as it has in all versions. */
function probesOf(request: Params, index: Params) {
  return {nprobe: positive(request.nprobe) ?? positive(index.nprobe) ?? 80, lists: Math.min(listsOf(index), 1_024)}
}

function rerankOf(request: Params, index: Params): Effort {
  const rerank = positive(request.recall_num) ?? positive(index.recall_num)
  return rerank === undefined ? {} : {rerank}
}

/** Clients may send numbers as strings. Anything but a positive integer means the default. */
function positive(parameter: unknown): number | undefined {
  const value = typeof parameter === 'object' ? Number.NaN : Number(parameter)
  return Number.isInteger(value) && value > 0 ? value : undefined
}
