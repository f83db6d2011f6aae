/** Parts of a text search on a simulated disk, and BM25 by looking at every document. */
import {addRow, emptyBitmap, hasRow, type RowSet, rowSetOf} from '../../../src/engine/bitmap.js'
import {BlockFile} from '../../../src/engine/files/block-file.js'
import type {TaskPause} from '../../../src/engine/runtime/runtime.js'
import {findTexts, type TextPart} from '../../../src/engine/text/find-texts.js'
import {TailTexts} from '../../../src/engine/text/tail-texts.js'
import {TextIndex} from '../../../src/engine/text/text-index.js'
import type {TextStatistics} from '../../../src/engine/text/text-score.js'
import {textWords} from '../../../src/engine/text/text-words.js'
import {type RunLimits, writeTextIndex} from '../../../src/engine/text/write-text-index.js'
import {systemClock} from '../../../src/env/clock.js'
import type {FileSummary} from '../../../src/env/files/file-summary.js'
import {Turns} from '../../../src/env/tasks/turns.js'
import {inlineRuntime} from '../../harness/inline-runtime.js'
import {SeededRandom} from '../../harness/random.js'
import {SimDisk} from '../../harness/sim-disk.js'

export interface Row {
  readonly id: string
  readonly text: string | null
}

export const folder = '/texts'
export const noPause = () => {}

export async function emptyDisk(): Promise<SimDisk> {
  const disk = new SimDisk(new SeededRandom(1))
  await disk.makeDirectory(folder)
  return disk
}

/** A task reads a segment by its descriptor, so all segments are on the disk of this runtime. */
export const searchedDisk = await emptyDisk()
const runtime = inlineRuntime({disk: searchedDisk, clock: systemClock})
const writing = new Turns()

export function find(parts: readonly TextPart[], search: Parameters<typeof findTexts>[1], pause: TaskPause = noPause) {
  return findTexts(parts, search, pause, runtime)
}

export function writeIndex(disk: SimDisk, rows: readonly Row[], limits?: RunLimits, pause = noPause) {
  const texts = {
    count: rows.length,
    id: (row: number) => rows[row]?.id ?? '',
    text: (row: number) => rows[row]?.text ?? null,
  }
  return writeTextIndex({disk, pause}, {folder, name: 'index.text'}, texts, limits)
}

export function partOf(index: TextPart['index'], rows: readonly Row[]): TextPart {
  return {index, rows: rows.length, live: null, accepted: null, id: (row) => rows[row]?.id ?? ''}
}

/** Opens the file that `write` makes, for `find`. Callers reuse file names, so they write one at a time, and each file is unlinked once open. */
export async function openIndex(write: (disk: SimDisk) => Promise<FileSummary>): Promise<TextIndex> {
  const file = await writing.run(async () => {
    const opened = await BlockFile.open(searchedDisk, folder, await write(searchedDisk))
    await searchedDisk.remove(opened.path)
    return opened
  })
  return TextIndex.open(runtime, file)
}

export async function segmentOf(rows: readonly Row[]): Promise<TextPart> {
  return partOf(await openIndex((disk) => writeIndex(disk, rows)), rows)
}

export function tailOf(rows: readonly Row[]): TextPart {
  return partOf(new TailTexts((row) => rows[row]?.text ?? null), rows)
}

export function rowsWhere(rows: number, isIn: (row: number) => boolean): RowSet {
  const bitmap = emptyBitmap(rows)
  for (let row = 0; row < rows; row++) if (isIn(row)) addRow(bitmap, row)
  return rowSetOf(bitmap)
}

export function isIn(set: RowSet | null, row: number): boolean {
  return set === null || hasRow(set.bitmap, row)
}

/** Few words are frequent and many are rare, as in real texts. */
export function randomText(random: SeededRandom, vocabulary: number, wordsMax: number): string {
  const word = () => {
    const rank = Math.floor(vocabulary ** random.next())
    return `${['w', 'word', 'я'][rank % 3]}${rank}`
  }
  return Array.from({length: random.below(wordsMax + 1)}, word).join(' ')
}

/** Ids are in no order, and some of them sort differently by code units than by code points. */
export function randomRows(random: SeededRandom, count: number, text: () => string, prefix = ''): Row[] {
  return Array.from({length: count}, (_, row) => ({
    id: `${random.pick(['a', 'B', '\uff5e', '\u{1f600}'])}${random.below(1000)}-${prefix}${row}`,
    text: random.below(50) === 0 ? null : text(),
  }))
}

const wordsByRow = new WeakMap<Row, readonly string[]>()

/** What `findTexts` must return. `rows` has those of each part. */
export function bruteForce(
  parts: readonly TextPart[],
  rows: readonly (readonly Row[])[],
  search: {readonly text: string; readonly topK: number; readonly statistics?: TextStatistics | undefined},
) {
  const words = [...new Set(textWords(search.text))]
  const all = parts.flatMap(({live, accepted, rows: count}, part) =>
    (rows[part] ?? []).flatMap((one, row) => {
      if (row >= count || !isIn(live, row)) return []
      const own = wordsByRow.get(one) ?? textWords(one.text ?? '')
      wordsByRow.set(one, own)
      const frequencies = words.map((word) => own.reduce((count, other) => count + Number(other === word), 0))
      return {hit: {part, row, frequencies, length: own.join(' ').length}, id: one.id, isAccepted: isIn(accepted, row)}
    }),
  )
  const statistics = {
    documents: all.length,
    averageLength: all.reduce((sum, {hit}) => sum + hit.length, 0) / Math.max(1, all.length),
    words,
    containing: words.map((_, at) => all.filter(({hit}) => hit.frequencies[at] !== 0).length),
  }
  const {documents, averageLength, containing} = search.statistics ?? statistics
  const hits = all
    .filter(({hit, isAccepted}) => isAccepted && hit.frequencies.some((frequency) => frequency > 0))
    .map(({hit, id}) => {
      const norm = 1.2 * (0.25 + (0.75 * hit.length) / Math.max(1, averageLength))
      const score = hit.frequencies.reduce((sum, frequency, at) => {
        const count = containing[at] ?? 0
        return sum + (Math.log(1 + (documents - count + 0.5) / (count + 0.5)) * frequency * 2.2) / (frequency + norm)
      }, 0)
      return {hit, id, score}
    })
    .sort((a, b) => b.score - a.score || (a.id < b.id ? -1 : 1))
  return {hits: hits.slice(0, search.topK).map(({hit}) => hit), statistics}
}
