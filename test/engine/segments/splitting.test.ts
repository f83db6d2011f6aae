/** A segment with more rows than a new index can have. */
import {expect, test, vi} from 'vitest'
import type {Projection, ReplicaEngine} from '../../../src/engine/engine.js'
import {segmentRowsMax} from '../../../src/engine/vectors/build-vector-index.js'
import {vectorFields} from '../../../src/engine/vectors/vector-field.js'
import {inlineEngines} from '../../harness/engines.js'
import {SeededRandom} from '../../harness/random.js'
import {SimDisk} from '../../harness/sim-disk.js'
import {documentOf, indexed, spaceOf, vectorField} from '../spaces.js'

const number = indexed('number', 'integer')
const flat = spaceOf([vectorField(8), number])
/** So many links leave room for few rows. Segments of that size get no graph, so the memory is never taken. */
const graph = spaceOf([vectorField(8, 'HNSW', {metric_type: 'L2', nlinks: 4_000_000}), number])
const [rowsMax = 0] = vectorFields(graph).map(segmentRowsMax)
const rows = 2 * rowsMax + 5
const everything: Projection = {fields: 'all', vectors: ['feature']}
const documentsOf = (engine: ReplicaEngine) => engine.scan(0, 1e9, 1e9, everything)
const segmentsIn = (paths: readonly string[]) => paths.filter((path) => path.endsWith('.segment')).length

async function outgrown(disk: SimDisk): Promise<ReplicaEngine> {
  expect(rowsMax).toBeLessThan(100)
  const engine = await inlineEngines(disk)('/live', flat)
  for (let docid = 0; docid < rows; docid++) engine.upsert([documentOf(flat, docid, {number: docid})])
  await engine.buildIndex()
  engine.changeIndexes(graph)
  await engine.buildIndex({onlyStructure: true})
  return engine
}

test('a build splits it, and keeps the deletes from before and during that', async () => {
  const disk = new SimDisk(new SeededRandom(1))
  const engine = await outgrown(disk)
  const gone = ['doc5', 'doc1', `doc${rowsMax}`, `doc${rows - 1}`]
  const expected = (await documentsOf(engine)).filter(({id}) => !gone.includes(id))
  engine.delete(gone.slice(0, 1))
  const open = disk.open.bind(disk)
  vi.spyOn(disk, 'open').mockImplementationOnce((...given) => {
    engine.delete(gone.slice(1))
    return open(...given)
  })
  await engine.buildIndex()
  expect([engine.status().documents, await documentsOf(engine)]).toEqual([rows - 4, expected])
  expect(segmentsIn((await engine.checkpoint('/copy')).map(({path}) => path))).toBe(3)
  await engine.close()
  expect(await documentsOf(await inlineEngines(disk)('/copy', graph))).toEqual(expected)
})

test('a failure in a later piece leaves no file of the earlier ones', async () => {
  const disk = new SimDisk(new SeededRandom(1))
  const engine = await outgrown(disk)
  const expected = await documentsOf(engine)
  const open = disk.open.bind(disk)
  const pieces = new Set<string>()
  const failing = vi.spyOn(disk, 'open').mockImplementation(async (path, options) => {
    if (options?.create && path.endsWith('.segment') && pieces.add(path).size === 3) throw new Error('no third piece')
    return open(path, options)
  })
  await expect(engine.buildIndex()).rejects.toThrow('no third piece')
  await expect.poll(async () => segmentsIn(await disk.list('/live'))).toBe(1)
  failing.mockRestore()
  await engine.buildIndex()
  expect([engine.status().indexes.by_feature?.state, await documentsOf(engine)]).toEqual(['READY', expected])
  await engine.close()
})
