/** Why some compressed indexes of zvec are not used. A version of zvec that fails one of these tests allows the index in question. */
import {execFile} from 'node:child_process'
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {promisify} from 'node:util'
import {expect, test} from 'vitest'
import {hasAvx2} from '../../src/env/has-avx2.js'

const script = `
const zvec = require('@zvec/zvec')
const {path, type, params, count} = JSON.parse(process.argv[1])
const indexType = zvec.ZVecIndexType[type]
const indexParams = {indexType, metricType: zvec.ZVecMetricType.L2, ...params}
const vectors = [{name: 'v', dataType: zvec.ZVecDataType.VECTOR_FP32, dimension: 64, indexParams}]
const collection = zvec.ZVecCreateAndOpen(path, new zvec.ZVecCollectionSchema({name: 'documents', vectors}))
const vectorOf = (id) => Float32Array.from({length: 64}, (_, at) => Math.sin((id + 1) * at))
for (let id = 0; id < count; id++) collection.upsertSync({id: String(id), vectors: {v: vectorOf(id)}})
collection.optimizeSync()
const query = {fieldName: 'v', vector: vectorOf(0), topk: count, params: {indexType, isLinear: true}}
collection.query(query).catch(() => []).then((rows) => process.stdout.write(String(rows.length)))
`

test.runIf(hasAvx2()).each([
  {type: 'IVF_RABITQ', params: {nList: 16, totalBits: 1}, count: 8, found: 8},
  {type: 'IVF_RABITQ', params: {nList: 16, totalBits: 4}, count: 8, found: 0},
  {type: 'DISKANN', params: {}, count: 1, found: 0},
])('$type by L2 with $params finds $found of $count documents', async ({found, ...wanted}) => {
  const directory = await mkdtemp(join(tmpdir(), 'compressed-faults-'))
  try {
    const args = ['-e', script, JSON.stringify({path: join(directory, 'live'), ...wanted})]
    expect((await promisify(execFile)(process.execPath, args)).stdout).toBe(`${found}`)
  } finally {
    await rm(directory, {recursive: true})
  }
})
