/**
 * Checks a vector index as Vearch's engine does when it creates the index: parameters that its master does not look at,
 * and whether the index fits the dimension and the `store_type` of its field.
 */
import type {FieldSpec, IndexSpec} from './field.js'
import {asText, isAbsent, isObject, type JsonObject} from './json.js'

/** Returns why the engine would not create the index for this vector field, or null. */
export function indexFitFault(
  {type, params: given}: Pick<IndexSpec, 'type' | 'params'>,
  field: Pick<FieldSpec, 'name' | 'dimension' | 'store_type'>,
): string | null {
  const params: JsonObject = isObject(given) ? given : {}
  const fault = storeFault(type, field.store_type) ?? paramsFault(type, params, field.dimension ?? 0)
  return fault === null ? null : `field[${field.name}] ${fault}`
}

function storeFault(type: string, store: unknown): string | null {
  if (type === 'HNSW' && store === 'RocksDB') {
    return 'HNSW can only work in memory only mode: set store_type to MemoryOnly, or leave it out'
  }
  if (type === 'IVFFLAT' && store === 'MemoryOnly') {
    return 'IVFFLAT should use RocksDB, now store_type = MemoryOnly: set it to RocksDB, or leave it out'
  }
  return null
}

function paramsFault(type: string, params: JsonObject, dimension: number): string | null {
  if (type === 'BINARYIVF') {
    return dimension % 8 === 0 ? null : `BINARYIVF dimension:[${dimension}] counts bits, and should be a multiple of 8`
  }
  if (type === 'IVFRABITQ') {
    return (
      outside(params, 'nb_bits', 1, 9) ??
      outside(params, 'qb', 0, 8) ??
      belowDefault(params, bucketKeys) ??
      graph(params)
    )
  }
  if (type !== 'IVFPQ') return null
  return (
    belowDefault(params, ['nsubvector', 'nbits_per_idx', ...bucketKeys]) ??
    graph(params) ??
    divisionFault('nsubvector', subvectors(params, dimension), dimension) ??
    rotationFault(params, dimension)
  )
}

const bucketKeys = ['bucket_init_size', 'bucket_max_size']

/** The coarse quantiser may be a graph with parameters of its own. */
function graph({hnsw}: JsonObject): string | null {
  return isObject(hnsw) ? belowDefault(hnsw, ['nlinks', 'efConstruction', 'efSearch']) : null
}

/** An absent value, 0 and -1 mean half the dimension. */
function subvectors({nsubvector}: JsonObject, dimension: number): number {
  const given = typeof nsubvector === 'number' ? nsubvector : 0
  return given > 0 ? given : Math.max(1, Math.floor(dimension / 2))
}

function rotationFault({opq}: JsonObject, dimension: number): string | null {
  if (!isObject(opq)) return null
  const given = opq.nsubvector
  return typeof given === 'number' && given > 0 ? divisionFault('opq nsubvector', given, dimension) : null
}

function divisionFault(name: string, parts: number, dimension: number): string | null {
  if (dimension % parts === 0) return null
  return `Dimension [${dimension}] cannot divide by ${name} [${parts}]: set it to a divisor of the dimension, such as 1`
}

function outside(params: JsonObject, key: string, min: number, max: number): string | null {
  const value = params[key]
  if (isAbsent(value)) return null
  return isWhole(value) && value >= min && value <= max
    ? null
    : `invalid ${key} =${asText(value)} should be integer in [${min}, ${max}]`
}

/** -1, 0 and an absent value mean the default. */
function belowDefault(params: JsonObject, keys: readonly string[]): string | null {
  for (const key of keys) {
    const value = params[key]
    if (isAbsent(value)) continue
    if (!isWhole(value) || value < -1) return `invalid ${key} =${asText(value)} should be a positive integer`
  }
  return null
}

function isWhole(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value)
}
