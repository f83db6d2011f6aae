/** Segments for the tests of columns: random rows with awkward values, random filters, and files on a simulated disk. */
import type {ColumnSpec, DocumentRows} from '../../../src/engine/columns/column-spec.js'
import {SegmentColumns} from '../../../src/engine/columns/segment-columns.js'
import {writeColumns} from '../../../src/engine/columns/write-columns.js'
import {BlockFile} from '../../../src/engine/files/block-file.js'
import {type BlockFileWriter, writeBlockFile} from '../../../src/engine/files/block-file-writer.js'
import type {Condition, FieldValue, Filter, StoredDocument} from '../../../src/entity/document.js'
import {FieldType} from '../../../src/entity/field.js'
import type {Disk} from '../../../src/env/disk.js'
import {assert} from '../../../src/errors/assert.js'
import {SeededRandom} from '../../harness/random.js'
import {SimDisk} from '../../harness/sim-disk.js'

export type Row = Omit<StoredDocument, 'vectors'>

export const noPause = () => {}

/** Every type of field, nullable or not. */
export function everySpec(isIndexed: boolean): readonly ColumnSpec[] {
  return (['int', 'long', 'date', 'float', 'double', 'string', 'stringArray'] as const).flatMap((name) => [
    {field: name, type: FieldType[name], isNullable: false, isIndexed},
    {field: `${name} or null`, type: FieldType[name], isNullable: true, isIndexed},
  ])
}

export function rowsOf(rows: readonly Row[]): DocumentRows {
  const at = (row: number) => {
    const found = rows[row]
    assert(found !== undefined, 'the row exists')
    return found
  }
  return {
    count: rows.length,
    docid: (row) => at(row).docid,
    id: (row) => at(row).id,
    value: (field, row) => at(row).fields[field] ?? null,
  }
}

export function readRows(columns: DocumentRows, specs: readonly ColumnSpec[], rows: Iterable<number>): Row[] {
  return Array.from(rows, (row) => ({
    id: columns.id(row),
    docid: columns.docid(row),
    fields: Object.fromEntries(specs.map(({field}) => [field, columns.value(field, row)])),
  }))
}

export function emptyDisk(): SimDisk {
  return new SimDisk(new SeededRandom(1))
}

export async function fileOf(
  fill: (writer: BlockFileWriter) => Promise<void>,
  disk: Disk = emptyDisk(),
): Promise<BlockFile> {
  await disk.makeDirectory('/data')
  return BlockFile.open(disk, '/data', await writeBlockFile(disk, '/data/1.segment', fill))
}

export function segmentFile(specs: readonly ColumnSpec[], rows: DocumentRows, disk?: Disk): Promise<BlockFile> {
  return fileOf((writer) => writeColumns(writer, specs, rows, noPause), disk)
}

export async function segmentOf(specs: readonly ColumnSpec[], rows: DocumentRows): Promise<SegmentColumns> {
  return SegmentColumns.open(await segmentFile(specs, rows), specs)
}

const ints = [0, 1, -1, 2, 3, 7, 100, 2 ** 31 - 1, -(2 ** 31), 2 ** 30]
const longs = [0n, 2n ** 31n, 2n ** 32n, 2n ** 53n, 10n ** 18n, 2n ** 63n - 2n].flatMap((long) => [
  long,
  long + 1n,
  -long - 1n,
  -long - 2n,
])
const doubles = [0, 1, 0.1, 0.3, 0.30000000000000004, 1e300, 5e-324, 1e20, 2 ** 53, 1e-7, 1e-45].flatMap((n) => [n, -n])
const floats = doubles.map(Math.fround).filter(Number.isFinite)
const oddBounds = [1.5, -0.5, 2 ** 40, -(2 ** 40), 1e300, 2n ** 70n, 0.1, 1e-320, NaN, Infinity, -Infinity, 1n]

export const oddTexts = [
  ...['', 'a', 'A', 'ab', ' a ', 'null', "it's", '"', '\\', '%', '\n', '\0', '\0a', 'a\0b', '\x7f', '\xff', 'Ã©'],
  ...['中文', '😀', 'e\u0301', 'é', '\u2028', '\ufeffa', '\uffff', '\ufffd', '\ud800', '\udfff', '\udfff x'],
  ...[24, 25, 128, 129, 3000].flatMap((length) => ['x'.repeat(length), `${'x'.repeat(length - 1)}中`]),
  '中'.repeat(128),
]

function randomText(random: SeededRandom): string {
  return random.below(2) === 0 ? random.pick(oddTexts) : `text ${random.below(random.pick([3, 300]))}`
}

function randomNumber(type: FieldType, random: SeededRandom): number | bigint {
  const spread = random.below(2) === 0 ? null : (random.next() - 0.5) * 2 ** random.below(32)
  switch (type) {
    case FieldType.int:
      return spread === null ? random.pick(ints) : spread | 0
    case FieldType.float:
      return spread === null ? random.pick(floats) : Math.fround(spread)
    case FieldType.double:
      return spread ?? random.pick(doubles)
    default:
      return spread === null ? random.pick(longs) : BigInt(spread | 0) * 1_000_000_007n
  }
}

function randomValue({type, isNullable}: ColumnSpec, random: SeededRandom): FieldValue {
  if (isNullable && random.below(4) === 0) return null
  if (type === FieldType.stringArray) return Array.from({length: random.below(4)}, () => randomText(random))
  return type === FieldType.string ? randomText(random) : randomNumber(type, random)
}

export function randomFields(specs: readonly ColumnSpec[], random: SeededRandom): Row['fields'] {
  return Object.fromEntries(specs.map((spec) => [spec.field, randomValue(spec, random)]))
}

export function randomRows(specs: readonly ColumnSpec[], count: number, random: SeededRandom): Row[] {
  let docid = random.pick([-1, 2 ** 32 - count, 2 ** 52])
  return Array.from({length: count}, (_, row) => {
    docid += 1 + random.below(3)
    return {id: oddTexts[row] ?? `id ${row}`, docid, fields: randomFields(specs, random)}
  })
}

function randomCondition({field, type}: ColumnSpec, random: SeededRandom): Condition {
  if (random.below(8) === 0) return {field, operator: random.pick(['IS NULL', 'IS NOT NULL'])}
  if (type === FieldType.string || type === FieldType.stringArray) {
    const value = Array.from({length: random.below(random.pick([4, 4, 60]))}, () => randomText(random))
    return {field, operator: random.pick(['IN', 'NOT IN']), value}
  }
  const value = random.below(8) === 0 ? random.pick(oddBounds) : randomNumber(type, random)
  return {field, operator: random.pick(['<', '<=', '>', '>=', '=', '!='] as const), value}
}

export function randomFilter(specs: readonly ColumnSpec[], random: SeededRandom, depth = 1): Filter {
  const chosen = random.below(3) === 0 ? [random.pick(specs)] : specs
  return {
    operator: random.pick(['AND', 'OR']),
    conditions: Array.from({length: 1 + random.below(3)}, () =>
      depth < 4 && random.below(4) === 0
        ? randomFilter(chosen, random, depth + 1)
        : randomCondition(random.pick(chosen), random),
    ),
  }
}

/** Shortens a filter for the message of a failed assertion, because a replay does not need its full text. */
export function shownFilter(filter: Filter): string {
  return JSON.stringify(filter, (_, value: unknown) =>
    typeof value === 'bigint' ? `${value}n` : typeof value === 'string' ? value.slice(0, 60) : value,
  ).slice(0, 2_000)
}
