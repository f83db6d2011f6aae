/**
 * Which compressed indexes of zvec disturb others in the same process. No index type may use one that does. A new version
 * of zvec that no longer has the fault fails the first test; INT8 can then be offered for HNSW.
 */
import {execFile} from 'node:child_process'
import {fileURLToPath} from 'node:url'
import {promisify} from 'node:util'
import {expect, test} from 'vitest'

const script = fileURLToPath(new URL('quantised-together.mjs', import.meta.url))

/** How many of 100 of its own vectors each index finds, in the order in which they are built. */
async function found(...indexes: readonly string[]): Promise<readonly number[]> {
  const {stdout} = await promisify(execFile)(process.execPath, [script, ...indexes])
  return JSON.parse(stdout)
}

test('an HNSW index with INT8 codes that is built first spoils later ones without them', async () => {
  const [quantised, plain] = await found('HNSW:INT8', 'HNSW')
  expect(quantised).toBeGreaterThanOrEqual(99)
  expect(plain).toBeLessThan(20)
})

// The INT8 index itself finds all of its vectors on some processors, and none on others.
test('an HNSW index with INT8 codes spoils no other if one without them was built first', async () => {
  const [first = 0, , last = 0] = await found('HNSW', 'HNSW:INT8', 'HNSW')
  expect(Math.min(first, last)).toBeGreaterThanOrEqual(99)
})

test('other compressed indexes and those beside them find their own vectors', async () => {
  const counts = await found('IVF:INT8', 'FLAT:INT8', 'HNSW:INT4', 'HNSW:FP16', 'HNSW', 'IVF', 'FLAT')
  expect(Math.min(...counts)).toBeGreaterThanOrEqual(99)
})
