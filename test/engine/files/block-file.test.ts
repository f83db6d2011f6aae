/** A block file returns what was written, or DATA_CORRUPT; never anything else. */
import {crc32} from 'node:zlib'
import {describe, expect, test} from 'vitest'
import {BlockFile, readSection} from '../../../src/engine/files/block-file.js'
import {type BlockFileWriter, writeBlockFile} from '../../../src/engine/files/block-file-writer.js'
import {blockChecksum, blockFileFormat, blockFileMagic} from '../../../src/engine/files/block-format.js'
import type {FileSummary} from '../../../src/env/files/file-summary.js'
import {CodedError} from '../../../src/errors/coded-error.js'
import {SeededRandom, testSeed} from '../../harness/random.js'
import {emptyDisk, fileOf} from '../columns/segments.js'

const seed = testSeed()

function randomBytes(count: number, salt = 0): Buffer {
  const random = new SeededRandom(seed + salt)
  const bytes = Buffer.alloc(count)
  for (let at = 0; at < count; at++) bytes[at] = random.below(256)
  return bytes
}

async function storedBytes(file: BlockFile): Promise<Buffer> {
  return Buffer.from((await file.disk.readFile(file.path)) ?? [])
}

function rangeOf(file: BlockFile, name: string, from: number, to: number): Buffer {
  const bytes = Buffer.alloc(to - from)
  readSection(file.disk, file.section(name), from, bytes)
  return bytes
}

async function opened(bytes: Uint8Array, wanted: FileSummary | string = '1.segment'): Promise<BlockFile> {
  const disk = emptyDisk()
  await (await disk.open('/1.segment', {create: true})).write(bytes, 0)
  return BlockFile.open(disk, '/', wanted)
}

async function outcomeOf(read: () => unknown): Promise<string> {
  try {
    await read()
    return 'served'
  } catch (thrown) {
    return thrown instanceof CodedError ? thrown.errorName : String(thrown)
  }
}

/** Returns a file with 100 bytes of content, this directory, and a trailer that fits it. */
function withDirectory(directory: string, format = blockFileFormat): Buffer {
  const text = Buffer.from(directory)
  const trailer = Uint32Array.of(text.length, blockChecksum(text, format), format, blockFileMagic)
  return Buffer.concat([Buffer.alloc(100), text, Buffer.from(trailer.buffer)])
}

describe(`a block file, seed ${seed}`, () => {
  test.each([1, 3, 8, 23, 24, 25, 4096])('returns every range of a section with blocks of %i bytes', async (block) => {
    const content = randomBytes(24)
    const file = await fileOf(async (writer) => {
      await writer.section('before', randomBytes(5, 1), 2)
      await writer.section('content', content, block)
      await writer.section('empty', new Uint8Array(), block)
    })
    for (let from = 0; from <= content.length; from++) {
      for (let to = from; to <= content.length; to++) {
        expect(rangeOf(file, 'content', from, to).equals(content.subarray(from, to)), `${from} to ${to}`).toBe(true)
      }
    }
    expect(Buffer.from(await file.load('content'))).toEqual(content)
    expect((await file.load('empty')).byteLength).toBe(0)
  })

  test.each([1_000, 300_000, 4_500_000])(
    'returns MiBs that were appended in pieces, in blocks of %i',
    async (block) => {
      const random = new SeededRandom(seed)
      const content = Buffer.alloc(5_000_000, randomBytes(10_007))
      const file = await fileOf(async (writer) => {
        writer.begin('content', block)
        for (let from = 0, count = 0; from < content.length; from += count) {
          count = random.below(random.pick([10, 500_000]))
          writer.append(content.subarray(from, from + count))
          if (writer.isFull) await writer.drain()
        }
      })
      const from = random.below(1_000_000)
      expect(rangeOf(file, 'content', from, from + 3_900_000).equals(content.subarray(from, from + 3_900_000))).toBe(
        true,
      )
      expect(content.equals(Buffer.from(await file.load('content')))).toBe(true)
      const stored = await storedBytes(file)
      expect(file.summary).toEqual({path: '1.segment', bytes: stored.length, crc: crc32(stored)})
    },
  )

  test('returns its notes, and nothing for other names', async () => {
    const file = await fileOf(async (writer) => writer.note('rows', {count: 3}))
    expect([file.note('rows'), file.note('constructor'), file.has('constructor')]).toEqual([
      {count: 3},
      undefined,
      false,
    ])
  })

  test('leaves no file behind after an error, and does not change a link to the file that it replaces', async () => {
    const first = await fileOf((writer) => writer.section('a', randomBytes(9)))
    const {disk, path} = first
    const stored = await storedBytes(first)
    await disk.link(path, '/data/linked')
    const failing = async (writer: BlockFileWriter) => {
      await writer.section('a', new Uint8Array(2_000_000))
      throw new Error('canceled')
    }
    await expect(writeBlockFile(disk, path, failing)).rejects.toThrow('canceled')
    expect(await disk.list('/data')).toEqual(['linked'])
    expect(stored.equals((await disk.readFile('/data/linked')) ?? Buffer.alloc(0))).toBe(true)
  })
})

describe(`a damaged block file, seed ${seed}`, () => {
  const sample = (salt = 0) =>
    fileOf(async (writer) => {
      await writer.section('a', randomBytes(40, salt), 16)
      await writer.section('b', randomBytes(8, salt + 1), 8)
    })
  const readers = {
    load: async (file: BlockFile) => [await file.load('a'), await file.load('b')],
    readSection: (file: BlockFile) => [rangeOf(file, 'a', 0, 40), rangeOf(file, 'b', 0, 8)],
  }

  describe.each(Object.entries(readers))('is DATA_CORRUPT for %s', (_, read) => {
    const outcomesOf = async (files: readonly Uint8Array[], wanted?: FileSummary) =>
      new Set(await Promise.all(files.map((bytes) => outcomeOf(async () => read(await opened(bytes, wanted))))))

    test('with any bit flipped', async () => {
      const stored = await storedBytes(await sample())
      expect(await outcomesOf([stored])).toEqual(new Set(['served']))
      const flipped = Array.from({length: 8 * stored.length}, (_, bit) => {
        const bytes = Buffer.from(stored)
        bytes.writeUInt8(bytes.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3)
        return bytes
      })
      expect(await outcomesOf(flipped)).toEqual(new Set(['DATA_CORRUPT']))
    })

    test('with any part of its beginning or end missing, or with zeros appended', async () => {
      const stored = await storedBytes(await sample())
      const cut = [...stored.keys()].flatMap((at) => [stored.subarray(0, at), stored.subarray(at + 1)])
      expect(await outcomesOf([...cut, Buffer.concat([stored, Buffer.alloc(16)])])).toEqual(new Set(['DATA_CORRUPT']))
    })

    test('with two blocks exchanged', async () => {
      const stored = await storedBytes(await sample())
      const exchanged = Buffer.concat([stored.subarray(20, 40), stored.subarray(0, 20), stored.subarray(40)])
      expect(await outcomesOf([exchanged])).toEqual(new Set(['DATA_CORRUPT']))
    })

    test('if another file of the same layout has taken its place', async () => {
      const others = await Promise.all([2, 4, 6, 8].map(async (salt) => storedBytes(await sample(salt))))
      expect(await outcomesOf(others, (await sample()).summary)).toEqual(new Set(['DATA_CORRUPT']))
    })

    test('if it is truncated while it is open', async () => {
      const file = await sample()
      await (await file.disk.open(file.path)).truncate(30)
      expect(await outcomeOf(() => read(file))).toBe('DATA_CORRUPT')
    })
  })

  test.each<[string, (file: BlockFile) => unknown]>([
    ['the file is missing', ({disk}) => BlockFile.open(disk, '/data', '2.segment')],
    ['a section is missing', (file) => file.section('c')],
    ['a section has another size', (file) => file.loadInto('a', new Uint8Array(39))],
    ['a range ends after its section', (file) => rangeOf(file, 'a', 39, 41)],
    ['a range begins before its section', (file) => rangeOf(file, 'b', -1, 1)],
  ])('is DATA_CORRUPT if %s', async (_, read) => {
    expect(await outcomeOf(async () => read(await sample()))).toBe('DATA_CORRUPT')
  })

  const directoryWith = (place: object | null) =>
    JSON.stringify({sections: {a: place && {position: 0, bytes: 96, blockBytes: 96, ...place}}, notes: {}, crc: 0})

  test.each([
    '',
    '{',
    'null',
    '{"sections":{},"crc":0}',
    '{"notes":{},"crc":0}',
    '{"sections":{},"notes":{},"crc":-1}',
    ...[null, {position: -1}, {position: 1}, {bytes: 2 ** 40}, {bytes: 0.5}].map(directoryWith),
    ...[0, 95, '96'].map((blockBytes) => directoryWith({blockBytes})),
  ])('is DATA_CORRUPT with the right checksum for the directory %s', async (directory) => {
    expect(await outcomeOf(() => opened(withDirectory(directoryWith({}))))).toBe('served')
    expect(await outcomeOf(() => opened(withDirectory(directory)))).toBe('DATA_CORRUPT')
  })

  test('is DATA_TOO_NEW with a newer format, whatever its directory is', async () => {
    expect(await outcomeOf(() => opened(withDirectory('anything', blockFileFormat + 1)))).toBe('DATA_TOO_NEW')
  })
})
