/** A segment with more rows than a new index can have. */
import {expect, test, vi} from 'vitest'
import type {Projection, ReplicaEngine} from '../../../src/engine/engine.js'
import * as building from '../../../src/engine/vectors/build-vector-index.js'
import {inlineEngines} from '../../harness/engines.js'
import {SeededRandom} from '../../harness/random.js'
import {SimDisk} from '../../harness/sim-disk.js'
import {documentOf, indexed, spaceOf, vectorField} from '../spaces.js'

const spaceWith = (type: string) => spaceOf([vectorField(8, type), indexed('number', 'integer')])
const everything: Projection = {fields: 'all', vectors: ['feature']}
const documentsOf = (engine: ReplicaEngine) => engine.scan(0, 1e9, 1e9, everything)
const segmentsIn = (paths: readonly string[]) => paths.filter((path) => path.endsWith('.segment')).length

test('a build splits it, also after a failure, and keeps the deletes that come meanwhile', async ({onTestFinished}) => {
  const disk = new SimDisk(new SeededRandom(1))
  const engine = await inlineEngines(disk)('/live', spaceWith('FLAT'))
  for (let docid = 0; docid < 101; docid++) engine.upsert([documentOf(spaceWith('FLAT'), docid, {number: docid})])
  await engine.buildIndex()
  engine.changeIndexes(spaceWith('HNSW'))
  await engine.buildIndex({onlyStructure: true})
  vi.spyOn(building, 'segmentRowsMax').mockReturnValue(40)
  const {buildVectorIndex} = building
  const build = vi.spyOn(building, 'buildVectorIndex')
  onTestFinished(() => void vi.restoreAllMocks())

  build.mockImplementationOnce(buildVectorIndex).mockRejectedValueOnce(new Error('the second piece fails'))
  await expect(engine.buildIndex()).rejects.toThrow('the second piece fails')
  await expect.poll(async () => segmentsIn(await disk.list('/live'))).toBe(1)

  engine.delete(['doc5'])
  let expected = await documentsOf(engine)
  build.mockClear().mockImplementationOnce(async (...given) => {
    engine.delete(['doc1', 'doc50', 'doc100'])
    expected = await documentsOf(engine)
    return buildVectorIndex(...given)
  })
  await engine.buildIndex()
  expect(build.mock.calls.map(([, {vectors}]) => vectors.rows)).toEqual([34, 34, 32])
  expect([engine.status().documents, await documentsOf(engine)]).toEqual([97, expected])
  expect(segmentsIn((await engine.checkpoint('/copy')).map(({path}) => path))).toBe(3)
  await engine.close()
  expect(await documentsOf(await inlineEngines(disk)('/copy', spaceWith('HNSW')))).toEqual(expected)
})
