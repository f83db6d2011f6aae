/** Converts a space's schema to zvec's schema. */

import {
  ZVecCollectionSchema,
  ZVecDataType,
  type ZVecFieldSchema,
  type ZVecFtsIndexParams,
  ZVecIndexType,
  type ZVecInvertIndexParams,
  ZVecMetricType,
  type ZVecVectorSchema,
} from '@zvec/zvec'
import type {MetricType} from '../entity/field.js'
import type {Space} from '../entity/space.js'
import {
  type Columns,
  docidColumn,
  longIdColumn,
  type ScalarColumn,
  type StoredType,
  type VectorColumn,
} from './columns.js'
import {indexPlanOf} from './index-plan.js'
import {bitsPerDimension} from './index-types/compressed.js'
import type {Structure} from './index-types/index-type.js'
import {indexMetric} from './metric.js'
import {indexedScalars, textFieldsOf, vectorIndexOf} from './space-indexes.js'

const dataTypes = {
  INT32: ZVecDataType.INT32,
  STRING: ZVecDataType.STRING,
  STRING_ARRAY: ZVecDataType.ARRAY_STRING,
} as const satisfies Record<StoredType, number>

type VectorIndexParams = NonNullable<ZVecVectorSchema['indexParams']>

/** The engine cuts text into words itself (`text/text-words.ts`). */
const words: ZVecFtsIndexParams = {indexType: ZVecIndexType.FTS, tokenizerName: 'whitespace', filters: []}

const ranged: ZVecInvertIndexParams = {indexType: ZVecIndexType.INVERT, enableRangeOptimization: true}

export function zvecSchema(space: Space, columns: Columns): ZVecCollectionSchema {
  return new ZVecCollectionSchema(schemaOptions(space, columns))
}

export function schemaOptions(space: Space, columns: Columns): ConstructorParameters<typeof ZVecCollectionSchema>[0] {
  const indexed = indexedScalars(space)
  return {
    name: 'documents',
    fields: [
      {name: docidColumn, dataType: ZVecDataType.INT64, indexParams: ranged},
      {name: longIdColumn, dataType: ZVecDataType.STRING},
      ...columns.scalars.map((column) => scalarSchema(column, indexed.has(column.field))),
      ...columns.texts.map(({name}) => ({name, dataType: ZVecDataType.STRING, indexParams: words})),
    ],
    vectors: columns.vectors.map((column) => vectorSchema(space, column)),
  }
}

function scalarSchema({name, stored}: ScalarColumn, indexed: boolean): ZVecFieldSchema {
  return {name, dataType: dataTypes[stored], ...(indexed ? {indexParams: ranged} : {})}
}

export {ranged as scalarIndexParams}

function vectorSchema(space: Space, {name, field, dimension}: VectorColumn): ZVecVectorSchema {
  return {name, dataType: ZVecDataType.VECTOR_FP32, dimension, indexParams: wantedIndex(space, field)}
}

function wantedIndex(space: Space, field: string): VectorIndexParams {
  return indexParams(indexPlanOf(space, field).structure, indexMetric(vectorIndexOf(space, field)))
}

/** Whether there is a column for each full-text index of the space and for no other. */
export function hasTextsOf(space: Space, columns: Columns): boolean {
  const wanted = textFieldsOf(space)
  return columns.texts.length === wanted.size && columns.texts.every(({field}) => wanted.has(field))
}

/** Returns the structure and the metric that a vector column has in a collection. */
export function presentIndex(
  schema: ZVecCollectionSchema,
  column: string,
): {readonly structure: Structure; readonly metric: MetricType} {
  const params = schema.vector(column).indexParams
  const metric = params?.metricType === ZVecMetricType.L2 ? 'L2' : 'InnerProduct'
  switch (params?.indexType) {
    case ZVecIndexType.HNSW:
      return {metric, structure: {kind: 'HNSW', m: params.m ?? 0, efConstruction: params.efConstruction ?? 0}}
    case ZVecIndexType.IVF:
      return {metric, structure: {kind: 'IVF', nList: params.nList ?? 1}}
    case ZVecIndexType.IVF_RABITQ:
      return {metric, structure: {kind: 'IVF_RABITQ', nList: params.nList ?? 1}}
    default:
      return {metric, structure: {kind: 'FLAT'}}
  }
}

function indexParams(structure: Structure, metric: MetricType): VectorIndexParams {
  const metricType = metric === 'L2' ? ZVecMetricType.L2 : ZVecMetricType.IP
  switch (structure.kind) {
    case 'FLAT':
      return {indexType: ZVecIndexType.FLAT, metricType}
    case 'HNSW':
      return {indexType: ZVecIndexType.HNSW, metricType, m: structure.m, efConstruction: structure.efConstruction}
    case 'IVF':
      return {indexType: ZVecIndexType.IVF, metricType, nList: structure.nList}
    case 'IVF_RABITQ':
      return {indexType: ZVecIndexType.IVF_RABITQ, metricType, nList: structure.nList, totalBits: bitsPerDimension}
  }
}
