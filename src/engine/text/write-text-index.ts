/**
 * Writes the text index of a column with bounded memory. Texts are inverted in memory until that is full; the words are
 * then written to a temporary file in sorted order (a run), and at the end all runs are merged. The result does not
 * depend on where runs end.
 */
import {join} from 'node:path'
import type {AnalyserName} from '../../entity/field.js'
import type {FileSummary} from '../../env/files/file-summary.js'
import {BlockFile} from '../files/block-file.js'
import {type BlockFileWriter, writeBlockFile} from '../files/block-file-writer.js'
import type {TaskPause, TaskThread} from '../runtime/runtime.js'
import {sortedOrder} from '../runtime/sorted-order.js'
import {InvertedTexts} from './inverted-texts.js'
import {PlainPostings, PostingBlock} from './posting-list.js'
import {PostingsEncoder} from './stored-postings.js'
import {textFormat, textFormatNote, textSections} from './text-format.js'
import {WordDictionary, WordDictionaryWriter, type WordPostings} from './word-dictionary.js'

export interface TextRows {
  readonly analyser?: AnalyserName
  readonly count: number
  id(row: number): string
  text(row: number): string | null
}

export interface RunLimits {
  /** A run ends after so many characters of text, or so many different words. */
  readonly charactersMax: number
  readonly wordsMax: number
  /** So many files of runs are merged into one. */
  readonly filesMax: number
}

const runLimits: RunLimits = {charactersMax: 16_000_000, wordsMax: 250_000, filesMax: 64}
/** Characters that are inverted, postings that are written, or ids that are read between two pauses. */
const stepsBetweenPauses = 4096
/** Of a longer id only the beginning is kept for sorting, and the rest is read if that does not decide. */
const keptIdMax = 128

type Thread = Pick<TaskThread, 'disk' | 'pause'>
/** Words in ascending order. */
type Run = Iterator<WordPostings, undefined>

/** Creates the file `name`. Temporary files begin with that name, and none remains. */
export async function writeTextIndex(
  thread: Thread,
  {folder, name}: {readonly folder: string; readonly name: string},
  rows: TextRows,
  limits = runLimits,
): Promise<FileSummary> {
  const {disk, pause} = thread
  const lengths = new Uint32Array(rows.count)
  const files: BlockFile[] = []
  const writeRuns = async (writer: BlockFileWriter, last: InvertedTexts, merged: readonly BlockFile[]) => {
    const runs: Run[] = []
    for (const file of merged) runs.push((await WordDictionary.open(file, lengths)).all())
    await mergeRuns(writer, [...runs, await sortedRun(last, lengths, pause)], lengths, pause)
  }
  // Failures are ignored: a run that stays only takes space until the next start.
  const discard = (discarded: readonly BlockFile[]) =>
    Promise.allSettled(discarded.flatMap((file) => [file.close(), disk.remove(file.path)]))
  try {
    for (let from = 0; ;) {
      const {inverted, to} = await invert(rows, from, lengths, limits, pause)
      if (to === rows.count) {
        return await writeBlockFile(disk, join(folder, name), async (writer) => {
          writer.note(textFormatNote, textFormat)
          await writer.section(textSections.lengths, lengths)
          await writer.section(textSections.idRanks, await idRanks(rows, pause))
          await writeRuns(writer, inverted, files)
        })
      }
      const merged = files.length < limits.filesMax ? [] : [...files]
      const path = join(folder, `${name}.run${from}`)
      const run = await writeBlockFile(disk, path, (writer) => writeRuns(writer, inverted, merged))
      const opened = await BlockFile.open(disk, folder, run).catch(async (thrown: unknown) => {
        await disk.remove(path)
        throw thrown
      })
      files.push(opened)
      await discard(files.splice(0, merged.length))
      from = to
    }
  } finally {
    await discard(files)
  }
}

/** Inverts the rows of one run, and notes their lengths. */
async function invert(rows: TextRows, from: number, lengths: Uint32Array, limits: RunLimits, pause: TaskPause) {
  const inverted = new InvertedTexts(rows.analyser)
  let [to, characters, paused] = [from, 0, 0]
  while (to < rows.count && characters < limits.charactersMax && inverted.pairsByWord.size < limits.wordsMax) {
    const text = rows.text(to) ?? ''
    lengths[to] = inverted.add(to, text)
    to++
    characters += text.length + 1
    if (characters - paused < stepsBetweenPauses) continue
    paused = characters
    await pause()
  }
  return {inverted, to}
}

async function sortedRun({pairsByWord}: InvertedTexts, lengths: Uint32Array, pause: TaskPause): Promise<Run> {
  const [words, lists] = [[...pairsByWord.keys()], [...pairsByWord.values()]]
  const order = await sortedOrder(words.length, (a, b) => (words[a] ?? '') < (words[b] ?? ''), pause)
  function* run(): Run {
    for (const at of order) {
      const pairs = lists[at] ?? []
      yield {word: words[at] ?? '', postings: new PlainPostings(pairs, pairs.length / 2, lengths)}
    }
  }
  return run()
}

/** The runs are in the order of their rows. */
async function mergeRuns(writer: BlockFileWriter, runs: readonly Run[], lengths: Uint32Array, pause: TaskPause) {
  const dictionary = new WordDictionaryWriter(writer)
  const encoder = new PostingsEncoder(lengths)
  const postings = new PostingBlock()
  const heads = runs.map((run) => run.next().value)
  let steps = 0
  for (let word = leastWord(heads); word !== null; word = leastWord(heads)) {
    for (let run = 0; run < heads.length; run++) {
      const head = heads[run]
      if (head?.word !== word) continue
      for (let block = 0; block < head.postings.lastRows.length; block++) {
        head.postings.read(block, postings)
        encoder.add(postings)
        steps += postings.count
        if (steps < stepsBetweenPauses) continue
        steps = 0
        await pause()
      }
      heads[run] = runs[run]?.next().value
    }
    dictionary.add(word, encoder.take())
    if (writer.isFull) await writer.drain()
  }
  await dictionary.finish()
}

function leastWord(heads: readonly (WordPostings | undefined)[]): string | null {
  let least: string | null = null
  for (const head of heads) if (head !== undefined && (least === null || head.word < least)) least = head.word
  return least
}

async function idRanks(rows: TextRows, pause: TaskPause): Promise<Uint32Array> {
  const kept: string[] = []
  for (let row = 0; row < rows.count; row++) {
    const id = rows.id(row)
    // A slice alone would keep the whole string in memory.
    kept.push(id.length <= keptIdMax ? id : [...id.slice(0, keptIdMax)].join(''))
    if (row % stepsBetweenPauses === 0) await pause()
  }
  const isBefore = (a: number, b: number) =>
    kept[a] === kept[b] ? rows.id(a) < rows.id(b) : (kept[a] ?? '') < (kept[b] ?? '')
  const order = await sortedOrder(rows.count, isBefore, pause)
  const ranks = new Uint32Array(rows.count)
  for (let rank = 0; rank < order.length; rank++) ranks[order[rank] ?? 0] = rank
  return ranks
}
