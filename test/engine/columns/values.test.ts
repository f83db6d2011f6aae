/** A segment returns ids, docids and values exactly as they were written. */
import {describe, expect, test} from 'vitest'
import {narrowestArray} from '../../../src/engine/columns/column-format.js'
import type {ColumnSpec, DocumentRows} from '../../../src/engine/columns/column-spec.js'
import {SegmentColumns} from '../../../src/engine/columns/segment-columns.js'
import {TextValues} from '../../../src/engine/columns/text-values.js'
import {FieldType} from '../../../src/entity/field.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {
  emptyDisk,
  everySpec,
  fileOf,
  oddTexts,
  randomRows,
  readRows,
  rowsOf,
  segmentFile,
  segmentOf,
} from './segments.js'

const seed = testSeed()
const specs = everySpec(true)

function numbered(count: number, value: DocumentRows['value'] = () => 0): DocumentRows {
  return {count, docid: (row) => 2 * row + 1, id: (row) => `document-${row}`, value}
}

/** Returns a disk that counts its blocking reads. */
function countingDisk() {
  const disk = emptyDisk()
  const readNow = disk.readNow.bind(disk)
  const counted = {disk, reads: 0}
  disk.readNow = (...asked) => {
    counted.reads++
    return readNow(...asked)
  }
  return counted
}

describe(`a segment, seed ${seed}`, () => {
  test.each([1, 2, 33, 700])('returns each of %i rows, forwards, backwards and at random', async (count) => {
    const random = new SeededRandom(seed + count)
    const rows = randomRows(specs, count, random)
    const columns = await segmentOf(specs, rowsOf(rows))
    const forwards = [...rows.keys()]
    for (const order of [forwards, forwards.toReversed(), forwards.map(() => random.below(count))]) {
      expect(readRows(columns, specs, order)).toEqual(order.map((row) => rows[row]))
    }
  })

  test('gives the same file when it is written from another segment', async () => {
    const file = await segmentFile(specs, rowsOf(randomRows(specs, 300, new SeededRandom(seed))))
    const copy = await segmentFile(specs, await SegmentColumns.open(file, specs))
    expect(copy.summary).toEqual(file.summary)
  })

  test('keeps its layout and its hash function, which stored files depend on', async () => {
    const values = {int: -7, long: 2n ** 60n, float: 0.5, double: -0.1, string: 'é', stringArray: ['x'.repeat(200), '']}
    const rows = ['a', '\ud800', 'b'.repeat(200)].map((id, docid) => ({id, docid, fields: docid === 1 ? {} : values}))
    const nullable = specs.filter(({field}) => field in values).map((spec) => ({...spec, isNullable: true}))
    expect((await segmentFile(nullable, rowsOf(rows))).summary).toMatchInlineSnapshot(`
      {
        "bytes": 3912,
        "crc": 3182602621,
        "path": "1.segment",
      }
    `)
  })

  test('returns the longest array, a string of MiBs and the longest id', async () => {
    const texts = specs.filter(({field}) => field === 'string' || field === 'stringArray')
    const large = {string: 'é😀\0'.repeat(300_000), stringArray: Array.from({length: 65_536}, (_, at) => `${at % 999}`)}
    const rows = [{string: '', stringArray: []}, large, {string: 'a', stringArray: ['', '']}].map((fields, docid) => ({
      id: `${docid}`.repeat(65_535),
      docid,
      fields,
    }))
    const columns = await segmentOf(texts, rowsOf(rows))
    expect(readRows(columns, texts, rows.keys())).toEqual(rows)
    expect(rows.map(({id}) => columns.ids.rowOf(id))).toEqual([0, 1, 2])
  })

  test('reads the wide offsets that a column of more than 4 GiB has', async () => {
    const file = await fileOf(async (writer) => {
      await writer.section('wide.values', Buffer.from('onetwo'))
      await writer.section('wide.ends', narrowestArray(Float64Array.of(3, 6, 2 ** 32 + 6)))
    })
    const values = new TextValues(file, 'wide', 3)
    expect([values.text(0), values.text(1)]).toEqual(['one', 'two'])
    expect(() => values.text(2)).toThrow('is too long')
  })

  test('finds the row of each of its ids and of no other, without the disk', async () => {
    const counted = countingDisk()
    const ids = [...oddTexts, ...Array.from({length: 20_000}, (_, at) => `${at}`)]
    const stored = ids.filter((_, at) => at % 2 === seed % 2)
    const file = await segmentFile([], {...numbered(stored.length), id: (row) => stored[row] ?? ''}, counted.disk)
    const columns = await SegmentColumns.open(file, [])
    expect(ids.map((id) => columns.ids.rowOf(id))).toEqual(ids.map((_, at) => (at % 2 === seed % 2 ? at >> 1 : -1)))
    expect(counted.reads).toBe(0)
  })

  test('finds the first row from a docid on', async () => {
    const columns = await segmentOf([], numbered(3))
    expect([0, 1, 2, 3, 4, 5, 6, 2 ** 53].map((docid) => columns.ids.firstRowFrom(docid))).toEqual([
      0, 0, 1, 1, 2, 2, 3, 3,
    ])
  })

  test('takes at most 16 bytes for a row beside its id', async () => {
    const {summary} = await segmentFile([], {...numbered(10_000), id: (row) => `${row}`.padStart(36, '0')})
    expect(Math.floor(summary.bytes / 10_000)).toBe(36 + 16)
  })

  test('reads a column in sequence with few calls of the disk', async () => {
    const counted = countingDisk()
    const spec: ColumnSpec = {field: 'text', type: FieldType.string, isNullable: false, isIndexed: false}
    const rows = numbered(20_000, (_, row) => `${row}`.padEnd(30))
    const columns = await SegmentColumns.open(await segmentFile([spec], rows, counted.disk), [spec])
    for (let row = 0; row < rows.count; row++) columns.value('text', row)
    expect(counted.reads).toBeLessThan(50)
  })

  test('reads a field that it lacks, or has with another type, as never set', async () => {
    const columns = await segmentOf(
      [{field: 'long', type: FieldType.double, isNullable: false, isIndexed: true}],
      numbered(1, () => 7),
    )
    columns.useSpecs(specs)
    const zeros = [0, 0n, 0n, 0, 0, '', ['']]
    expect(specs.map(({field}) => columns.value(field, 0))).toEqual(zeros.flatMap((zero) => [zero, null]))
  })

  test.each([
    ['an id twice', {...numbered(2), id: () => 'same'}],
    ['docids that descend', {...numbered(2), docid: (row: number) => 9 - row}],
    ['no row', numbered(0)],
  ])('is not written with %s', async (_, rows) => {
    await expect(segmentFile([], rows)).rejects.toMatchObject({name: 'BrokenInvariant'})
  })
})
