/** The file of a text index: how it is written, and that its reader trusts nothing. */
import {describe, expect, test} from 'vitest'
import {BlockFile} from '../../../src/engine/files/block-file.js'
import {writeBlockFile} from '../../../src/engine/files/block-file-writer.js'
import {readPostings} from '../../../src/engine/text/stored-postings.js'
import {TextCodeReader, TextCodeWriter} from '../../../src/engine/text/text-codes.js'
import {textFormat, textFormatNote, textSections} from '../../../src/engine/text/text-format.js'
import type {TextIndex} from '../../../src/engine/text/text-index.js'
import {textWords} from '../../../src/engine/text/text-words.js'
import {WordPages} from '../../../src/engine/text/word-pages.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {
  emptyDisk,
  find,
  folder,
  noPause,
  openIndex,
  partOf,
  randomRows,
  randomText,
  rowsWhere,
  searchedDisk,
  segmentOf,
  writeIndex,
} from './text-parts.js'

const seed = testSeed()
const random = new SeededRandom(seed)
const rows = randomRows(random, 500, () => randomText(random, 50, 12))
const smallRuns = {charactersMax: 1_500, wordsMax: 40, filesMax: 3}

async function sectionsOf(some: typeof rows): Promise<Record<string, Uint8Array>> {
  const disk = await emptyDisk()
  const file = await BlockFile.open(disk, folder, await writeIndex(disk, some))
  const sections: Record<string, Uint8Array> = {}
  for (const name of Object.values(textSections)) sections[name] = new Uint8Array(await file.load(name))
  return sections
}

/** The checksums are right, whatever the content is. */
function indexOf(sections: Record<string, Uint8Array>, format: unknown = textFormat): Promise<TextIndex> {
  return openIndex((disk) =>
    writeBlockFile(disk, `${folder}/forged`, async (writer) => {
      writer.note(textFormatNote, format)
      for (const [name, bytes] of Object.entries(sections)) await writer.section(name, bytes, 256)
    }),
  )
}

describe(`writing a text index, seed ${seed}`, () => {
  test('gives the bytes of the format', async () => {
    const sections = await sectionsOf([
      {id: 'b', text: 'ab a ab'},
      {id: 'c', text: null},
      {id: 'a', text: 'A'},
    ])
    expect(Object.values(sections).map((bytes) => bytes.join(' '))).toEqual([
      '7 0 0 0 0 0 0 0 1 0 0 0',
      '1 0 0 0 2 0 0 0 0 0 0 0',
      // The postings of "a" and of "ab", their size, and the two entries.
      ['1 2 0', '0 1 1', '6', '1 0 2 0 3', '1 1 98 1 0 3'].join(' '),
      '0 1 97 6 12',
    ])
  })

  test('gives the same file from many runs as from one, and leaves no other', async () => {
    const [disk, other] = [await emptyDisk(), await emptyDisk()]
    expect(await writeIndex(disk, rows, smallRuns)).toEqual(await writeIndex(other, rows))
    expect(disk.calls).toBeGreaterThan(5 * other.calls)
    expect(await disk.list(folder)).toEqual(['index.text'])
  })

  test('leaves no run if a call of the disk fails', async () => {
    const [some, counted] = [rows.slice(0, 200), await emptyDisk()]
    const before = counted.calls
    await writeIndex(counted, some, smallRuns)
    for (let later = 0; later < counted.calls - before; later++) {
      const disk = await emptyDisk()
      disk.failNext('EIO', later)
      const call = disk.calls + later
      const written = await writeIndex(disk, some, smallRuns).catch(() => null)
      // Only a file whose removal has failed remains.
      const left = (await disk.list(folder)).filter((name) => disk.trace[call] !== `remove ${folder}/${name}`)
      expect(left, disk.trace[call]).toEqual(written === null ? [] : ['index.text'])
    }
  })

  test('leaves no file if it is canceled', async () => {
    let pauses = 0
    await writeIndex(await emptyDisk(), rows, smallRuns, () => void pauses++)
    for (const last of [1, pauses >> 2, pauses >> 1, pauses]) {
      const disk = await emptyDisk()
      let left = last
      const pause = () => {
        if (--left === 0) throw new Error('gone')
      }
      await expect(writeIndex(disk, rows, smallRuns, pause)).rejects.toThrow('gone')
      expect(await disk.list(folder)).toEqual([])
    }
  })
})

describe(`reading a text index, seed ${seed}`, () => {
  test('finds every word of many groups, and no other', async () => {
    const many = Array.from({length: 200}, (_, row) => ({id: `${row}`, text: `m${2 * row}`}))
    const text = ['a', 'm', 'z', ...many.map((_, n) => `m${n}`)].join(' ')
    const {statistics} = await find([await segmentOf(many)], {text, topK: 0})
    expect(statistics.containing).toEqual([0, 0, 0, ...many.map((_, n) => 1 - (n % 2))])
  })

  test('reads packed numbers of every width and count, as they are and as sums', () => {
    for (let width = 0; width <= 24; width++) {
      for (const count of [1, 2, 3, 4, 5, 127, 128]) {
        const values = Int32Array.from({length: count}, (_, at) => ~Math.imul(at, 0x9e37_79b1) & (2 ** width - 1))
        const writer = new TextCodeWriter()
        for (const _ of ['alone', 'summed']) writer.packed(values, count)
        const reader = new TextCodeReader('index.text', writer.take())
        const read = (sumBefore?: number) => {
          const target = new Int32Array(128)
          reader.packed(target, count, sumBefore)
          return Array.from(target.subarray(0, count), (value) => value >>> 0)
        }
        const sums: number[] = []
        for (const value of values) sums.push((sums.at(-1) ?? 2 ** 24) + value + 1)
        expect([read(), read(2 ** 24), reader.isDone]).toEqual([Array.from(values, (value) => value + 1), sums, true])
      }
    }
  })

  test('finds nothing in a segment without words', async () => {
    const part = await segmentOf([{id: 'a', text: '?'}])
    expect((await find([part], {text: 'a', topK: 1})).hits).toEqual([])
  })

  test('refuses a later format, another kind of file, and the index of another segment', async () => {
    const sections = await sectionsOf(rows)
    await expect(indexOf(sections, textFormat + 1)).rejects.toMatchObject({errorName: 'DATA_TOO_NEW'})
    await expect(indexOf(sections, null)).rejects.toMatchObject({errorName: 'DATA_CORRUPT'})
    const part = partOf(await indexOf(sections), rows.slice(1))
    await expect(find([part], {text: 'a', topK: 1})).rejects.toMatchObject({errorName: 'DATA_CORRUPT'})
  })

  test('refuses skips that run past their recorded size', async () => {
    const part = await segmentOf(randomRows(random, 300, () => 'a'))
    const {texts: stored} = await part.index.lookUp(['a'], part, noPause)
    const [place] = 'places' in stored ? stored.places : []
    if (!('places' in stored && place)) throw new Error('the segment has the word')
    const read = (skipsBytes: number) =>
      readPostings(new WordPages(searchedDisk, stored.words), {...place, skipsBytes}, new Uint32Array(part.rows))
    expect(read(place.skipsBytes).lastRows).toHaveLength(3)
    expect(() => read(place.skipsBytes - 1)).toThrow(expect.objectContaining({errorName: 'DATA_CORRUPT'}))
  })

  test.each([
    ['a last row', 0, [128, 1], [255, 0]],
    ['a size', 13, [2], [3]],
  ])('refuses a skip with %s that its block does not have', async (_, at, written, forged) => {
    const equal = Array.from({length: 300}, (_, row) => ({id: `${row}`, text: 'a'}))
    const {words = new Uint8Array(), ...others} = await sectionsOf(equal)
    expect([...words.subarray(at, at + written.length)]).toEqual(written)
    words.set(forged, at)
    const part = partOf(await indexOf({...others, words}), equal)
    await expect(find([part], {text: 'a', topK: 1})).rejects.toThrow(/does not end where its skip says/)
  })

  test('throws DATA_CORRUPT or returns rows that exist, whatever the sections contain', async () => {
    const sections = await sectionsOf(rows)
    const text = [...new Set(rows.flatMap((row) => textWords(row.text ?? '')))].join(' ')
    const live = rowsWhere(rows.length, (row) => row % 7 > 0)
    let refused = 0
    for (let round = 0; round < 150; round++) {
      const name = random.pick([...Object.values(textSections), 'words', 'words', 'words', 'words'])
      const bytes = (sections[name] ?? new Uint8Array()).slice(
        0,
        random.below(10) === 0 ? random.below(999) : undefined,
      )
      for (let changes = 1 + random.below(3); changes > 0; changes--) {
        const at = random.below(bytes.length)
        bytes.fill(random.pick([0, 1, 0x7f, 0x80, 0xff, random.below(256)]), at, at + random.pick([1, 1, 4, 6]))
      }
      try {
        const part = partOf(await indexOf({...sections, [name]: bytes}), rows)
        const {hits} = await find([round % 2 === 0 ? part : {...part, live}], {text, topK: 5})
        for (const {row} of hits) expect(rows[row]).toBeDefined()
      } catch (thrown) {
        expect(thrown, `round ${round}`).toMatchObject({errorName: 'DATA_CORRUPT'})
        refused++
      }
    }
    expect(refused).toBeGreaterThan(30)
  })
})
