/** Rows of an import that have the same id: their order, and their count. */
import {mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import * as fc from 'fast-check'
import {expect, onTestFinished, test} from 'vitest'
import type {BuiltDocument} from '../../../src/admin/topics/documents/document-builder.js'
import {OrderedUpserts} from '../../../src/admin/topics/documents/ordered-upserts.js'
import {countReplaced, fingerprints} from '../../../src/admin/topics/documents/written-keys.js'
import {systemDisk} from '../../../src/env/disk.js'
import {property} from '../../harness/property.js'

const row = fc.record({id: fc.constantFrom(...'abcd'), fields: fc.constantFrom('x', 'y', 'xy'), isBad: fc.boolean()})

property(
  'batches that are answered in any order leave what one row after the other would',
  [fc.array(fc.array(row, {maxLength: 6}), {maxLength: 5}), fc.scheduler()],
  async (batches, scheduler) => {
    let place = 0
    const all = batches.map((rows) =>
      rows.map(({id, fields, isBad}) => ({id, fields, key: id, place: place++, json: isBad ? 'bad' : ''})),
    )
    const apply = (store: Record<string, number>, documents: readonly BuiltDocument[]) => {
      for (const {id, fields, place, json} of documents)
        if (json !== 'bad') for (const field of fields) store[id + field] = place
      return documents.filter(({json}) => json === 'bad').map((document) => ({document, reason: 'bad'}))
    }
    const [stored, expected] = [{}, {}]
    const upserts = new OrderedUpserts({
      async upsert(documents) {
        expect(new Set(documents.map(({id}) => id)).size).toBe(documents.length)
        await scheduler.schedule(Promise.resolve())
        return apply(stored, documents)
      },
    })
    await scheduler.waitFor(Promise.all(all.map((documents) => upserts.upsert(documents))))
    apply(expected, all.flat())
    expect(stored).toEqual(expected)
  },
)

test('more keys than fit the table are counted in several passes, each for the file whose row was replaced', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'keys-'))
  onTestFinished(() => rm(directory, {recursive: true}))
  const file = async (name: string, length: number, keyOf: (at: number) => number) => {
    const bytes = fingerprints(Array.from({length}, (_, at) => String(keyOf(at))))
    // What an interrupted import wrote beyond its state does not count.
    await writeFile(join(directory, name), Buffer.concat([bytes, bytes]))
    return {path: join(directory, name), bytes: bytes.length}
  }
  const files = [
    await file('a', 70_000, (at) => at % 60_000),
    await file('b', 0, Number),
    await file('c', 5_000, (at) => 58_000 + at),
  ]
  expect(await countReplaced(systemDisk, files, 4_000)).toEqual([12_000, 0, 0])
  expect(await countReplaced(systemDisk, files)).toEqual([12_000, 0, 0])
})
