/**
 * Fuzzes the readers of columns with files whose checksums are right and whose content is not. They must throw
 * DATA_CORRUPT or return values of the right types. `MALFORMED=<n>` sets the number of files.
 */
import {expect, test} from 'vitest'
import {nextRow} from '../../../src/engine/bitmap.js'
import {columnsNote} from '../../../src/engine/columns/column-format.js'
import {defaultValueOf} from '../../../src/engine/columns/column-spec.js'
import {SegmentColumns} from '../../../src/engine/columns/segment-columns.js'
import type {BlockFile} from '../../../src/engine/files/block-file.js'
import {assert} from '../../../src/errors/assert.js'
import {CodedError} from '../../../src/errors/coded-error.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {everySpec, fileOf, noPause, oddTexts, randomFilter, randomRows, rowsOf, segmentFile} from './segments.js'

const seed = testSeed()
const files = Number(process.env.MALFORMED ?? 600)
const count = 70

const parts = ['keys', 'keyEnds', 'slots', 'values', 'ends', 'nulls', 'order', 'postings', 'postingEnds']
const sectionNames = ['docid', ...['id', 'column0'].flatMap((prefix) => parts.map((part) => `${prefix}.${part}`))]

function malformed(bytes: Buffer, random: SeededRandom): Buffer | null {
  const at = random.below(bytes.length)
  const word = random.pick([0, 1, count, 2 ** 24 + count, 2 ** 31, 2 ** 32 - 1, random.below(2 ** 32)])
  const wordBytes = Buffer.from(Uint32Array.of(word).buffer)
  return random.pick([
    () => null,
    () => bytes.subarray(0, random.pick([0, at, at & ~3])),
    () => Buffer.concat([bytes, random.pick([bytes, wordBytes, Buffer.alloc(1)])]),
    () => Buffer.from(bytes).reverse(),
    () => Buffer.alloc(bytes.length, wordBytes),
    () => Buffer.concat([bytes.subarray(0, at & ~3), wordBytes, bytes.subarray((at & ~3) + 4)]),
    () => Buffer.concat([bytes.subarray(0, at), Buffer.of(random.below(256)), bytes.subarray(at + 1)]),
  ])()
}

/** Copies a file with one column, and changes its note or some of its sections. */
function malformedCopy(file: BlockFile, random: SeededRandom): Promise<BlockFile> {
  const names = sectionNames.filter((name) => file.has(name))
  const changed = [random.pick([...names, columnsNote]), random.pick([...names, ...sectionNames])]
  return fileOf(async (writer) => {
    for (const name of names) {
      const bytes = Buffer.from(await file.load(name))
      const written = changed.includes(name) ? malformed(bytes, random) : bytes
      if (written !== null) await writer.section(name, written, random.pick([61, 1024, 2 ** 40]))
    }
    const [note] = file.note<object[]>(columnsNote) ?? []
    const notes = [null, 7, {}, [null], [7, note], [{...note, encoding: 'json'}], [{...note, type: {}}]]
    writer.note(columnsNote, changed.includes(columnsNote) ? random.pick(notes) : [note])
  })
}

async function unlessCorrupt(read: () => unknown): Promise<void> {
  try {
    await read()
  } catch (thrown) {
    if (!(thrown instanceof CodedError && thrown.errorName === 'DATA_CORRUPT')) throw thrown
  }
}

test(`malformed columns are DATA_CORRUPT or give values of the right types, seed ${seed}`, async () => {
  const random = new SeededRandom(seed)
  const samples = await Promise.all(
    [...everySpec(true), ...everySpec(false)].map(async (spec) => ({
      spec,
      file: await segmentFile([spec], rowsOf(randomRows([spec], count, random))),
    })),
  )
  let opened = 0
  for (let left = files; left > 0; left--) {
    const {spec, file} = random.pick(samples)
    const type = typeof defaultValueOf({...spec, isNullable: false})
    await unlessCorrupt(async () => {
      const columns = await SegmentColumns.open(await malformedCopy(file, random), [spec])
      opened++
      const rows = [...Array(columns.count).keys()]
      for (const id of oddTexts) assert(columns.ids.rowOf(id) < columns.count, 'an id leads to a row')
      for (const row of rows) assert(columns.ids.firstRowFrom(columns.docid(row)) === row, 'docids ascend')
      await unlessCorrupt(() => rows.map((row) => columns.id(row)))
      await unlessCorrupt(() => {
        const values = rows.map((row) => columns.value(spec.field, row))
        expect(values.filter((value) => value !== null && typeof value !== type)).toEqual([])
      })
      for (let filters = 0; filters < 4; filters++) {
        await unlessCorrupt(async () => {
          const {bitmap} = await columns.matching(randomFilter([spec], random), noPause)
          assert(nextRow(bitmap, columns.count) === -1, 'a filter finds only rows that exist')
        })
      }
    })
  }
  expect(opened).toBeGreaterThan(files / 5)
  expect(opened).toBeLessThan(files)
})
