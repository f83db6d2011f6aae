/** Data files as people save them. Each is read from a real file. */
import {mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {gzipSync, zstdCompressSync} from 'node:zlib'
import {parquetWriteBuffer} from 'hyparquet-writer'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {systemDisk} from '../../src/env/disk.js'
import {systemRandom} from '../../src/env/random.js'
import {elementType} from '../../src/formats/npy-header.js'
import {openRows} from '../../src/formats/open-rows.js'
import {plainReading, type ReadingOptions, type Row} from '../../src/formats/row-source.js'

let directory: string
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'rows-'))
})
afterAll(() => rm(directory, {recursive: true, force: true}))

const env = {disk: systemDisk, random: systemRandom}

async function read(name: string, content: string | Uint8Array, options: Partial<ReadingOptions> = {}) {
  const path = join(directory, name)
  await writeFile(path, content)
  const source = await openRows(env, path, {...plainReading, ...options})
  const rows: Row[] = []
  try {
    for await (const piece of source.pieces) rows.push(...piece)
  } finally {
    await source.close()
  }
  return {format: source.format, columns: source.columns, rows}
}

const cellsOf = async (...of: Parameters<typeof read>) => {
  const {columns, rows} = await read(...of)
  return [columns, ...rows.map(({cells}) => cells)]
}
const refusal = (...of: Parameters<typeof read>) =>
  read(...of).then(
    () => null,
    (thrown: Error) => thrown.message,
  )

const rows = [
  ['id', 'name'],
  ['1', 'Küche'],
  ['2', 'a "b", c\nd'],
]
const plain = 'id,name\n1,Küche\n2,"a ""b"", c\nd"\n'

describe('CSV', () => {
  test.each<[string, string | Uint8Array, Partial<ReadingOptions>?]>([
    ['as it should be', plain],
    ['with a byte-order mark', `\ufeff${plain}`],
    ['in UTF-16', Buffer.from(`\ufeff${plain}`, 'utf16le')],
    ['in UTF-16 without a mark', Buffer.from(plain, 'utf16le')],
    ['gzipped', gzipSync(plain)],
    ['gzipped in two members', Buffer.concat([gzipSync(plain.slice(0, 9)), gzipSync(plain.slice(9))])],
    ['in zstd', zstdCompressSync(plain)],
    ['in two zstd frames', Buffer.concat([plain.slice(0, 9), plain.slice(9)].map((part) => zstdCompressSync(part)))],
    [
      'in zstd behind a skippable frame',
      Buffer.concat([Buffer.from('502a4d180100000007', 'hex'), zstdCompressSync(plain)]),
    ],
    ['with semicolons', 'id;name\n1;Küche\n2;"a ""b"", c\nd"\n'],
    ['with tabs', 'id\tname\n1\tKüche\n2\t"a ""b"", c\nd"\n'],
    ['with a space behind each separator', 'id, name\n1, Küche\n2, "a ""b"", c\nd"\n'],
    ['with a space behind each separator, but not before a quote', 'id, name\n1, Küche\n2,"a ""b"", c\nd"\n'],
    ['with spaces before a quote only', 'id,name\n1,Küche\n2,  "a ""b"", c\nd"\n'],
    ['with the separator that Excel declares', `sep=,\r\n${plain.replaceAll('\n', '\r\n').replace('c\r\n', 'c\n')}`],
    [
      'with a title, empty rows and a column without a name',
      'All products,,\n,,\nid,name,\n1,Küche,\n,,\n2,"a ""b"", c\nd",\n',
    ],
    ['without a last line end', plain.slice(0, -1)],
    ['in an encoding that is named', Buffer.from(plain, 'latin1'), {encoding: 'windows-1252'}],
  ])('%s', async (_, content, options) => {
    const [columns = [], ...cells] = await cellsOf('a.csv', content, options)
    expect([columns.slice(0, 2), ...cells.map((row) => row.slice(0, 2))]).toEqual(rows)
  })

  test('spaces at the start of a cell are kept in a file that has no others', async () => {
    expect(await cellsOf('s.csv', 'id,name\n1, a\n2," b, ""c"""\n')).toEqual([
      ['id', 'name'],
      ['1', ' a'],
      ['2', ' b, "c"'],
    ])
  })

  test('spaces behind separators are dropped wherever a piece of a long file ends', async () => {
    const [, ...cells] = await cellsOf('l.csv', `id, name, v\n${'1,  a," [1, 2]"\n2, b, " [1, 2]"\n'.repeat(80_000)}`)
    expect([cells.length, ...new Set(cells.map((row) => row.join('|')))]).toEqual([
      160_000,
      '1|a| [1, 2]',
      '2|b| [1, 2]',
    ])
  })

  test('a quote inside a cell costs its own line only', async () => {
    const {rows} = await read('b.csv', 'id,name\n1,a\n2,"b"c,d\n3,"e"\n4,f\n5,"open\n6,g\n')
    expect(rows.map(({place, cells, fault}) => [place, cells[0], fault !== undefined])).toEqual([
      [2, '1', false],
      [3, '2', true],
      [4, '3', false],
      [5, '4', false],
      [6, '5', true],
      [7, '6', false],
    ])
  })

  test('a row with too many cells, or with one, is named; one without its last cells is not', async () => {
    const {rows} = await read('c.csv', 'a,b,c\n1,2,3\n1,2,3,4\nx\n1,2\n1,2,3,,\n')
    expect(rows.map(({fault}) => fault?.toString() ?? null)).toEqual([
      null,
      'it has 4 cells, and the header has 3',
      'it has only one cell',
      null,
      null,
    ])
  })

  test('rows and characters that lie across the pieces of a large file stay whole', async () => {
    const all = Array.from({length: 30_000}, (_, at) => [`${at}`, `Größe ${at}\n"厨房"`])
    const text = `id,name\n${all.map(([id, name]) => `${id},"${name?.replaceAll('"', '""')}"\n`).join('')}`
    const {rows} = await read('d.csv.gz', gzipSync(text))
    expect(rows.map(({cells}) => cells)).toEqual(all)
    expect(rows.at(-1)?.place).toBe(2 + 29_999 * 2)
  })

  test.each<[string, string | Uint8Array, RegExp, Partial<ReadingOptions>?]>([
    ['e.csv', Buffer.from('id,name\n1,K\xfcche\n', 'latin1'), /e.csv is not UTF-8: byte 0xfc at offset 11, line 2/],
    ['f.csv', '', /f.csv has no rows/],
    ['g.csv', 'PK\x03\x04…', /g.csv is damaged or cut off: the archive has no directory/],
    ['h.csv', gzipSync(plain).subarray(0, 30), /h.csv is damaged or cut off/],
    ['h.csv.zst', zstdCompressSync(plain).subarray(0, -2), /h.csv.zst is damaged or cut off/],
    ['k.csv.zst', Buffer.concat([zstdCompressSync(plain), Buffer.from('3,more\n')]), /no zstd data at byte \d+/],
    ['i.csv', plain, /--encoding utf-9 is not a known encoding/, {encoding: 'utf-9'}],
    ['j.csv', '1,2\n3,4\n', /--names has 3 names, and .*j.csv has 2 columns/, {names: ['a', 'b', 'c']}],
  ])('%s is refused with its reason', async (name, content, reason, options) => {
    expect(await refusal(name, content, options)).toMatch(reason)
  })
})

describe('JSON', () => {
  const documents = [
    {_id: 'a', v: [1, 2.5], n: 12345678901234567890n},
    {_id: 'b', t: 'x}{"][', w: {x: 1}},
  ]
  const texts = ['{"_id":"a","v":[1,2.5],"n":12345678901234567890}', '{"_id":"b","t":"x}{\\"][","w":{"x":1}}']

  test.each([
    ['lines', 'a.jsonl', texts.join('\n')],
    ['lines without an ending that tells', 'a.txt', `${texts.join('\r\n')}\r\n\r\n`],
    ['a list', 'a.json', `[\n${texts.join(',\n')}\n]\n`],
    ['a list in one line', 'b.json', `[${texts.join(',')}]`],
    ['objects over several lines', 'c.json', texts.map((text) => text.replaceAll(',', ',\n')).join('\n')],
  ])('%s', async (_, name, text) => {
    const {columns, rows} = await read(name, text)
    expect(columns).toEqual(['_id', 'v', 'n', 't', 'w'])
    const objects = rows.map(({cells}) =>
      Object.fromEntries(cells.flatMap((cell, at) => (cell === undefined ? [] : [[columns[at] ?? '', cell]]))),
    )
    expect(objects).toEqual(documents)
  })

  test('a line that is no object is refused with its number, and the others are read', async () => {
    const {rows} = await read('d.jsonl', '{"a":1}\n{"a":}\n7\n{"a":2}\n{"a":3')
    expect(rows.map(({place, fault}) => [place, fault === undefined])).toEqual([
      [1, true],
      [2, false],
      [3, false],
      [4, true],
      [5, false],
    ])
  })

  test('a long list is cut into its elements wherever a piece of the file ends', async () => {
    const all = Array.from({length: 20_000}, (_, at) => ({a: `"${at}\\`, b: [at, [{}]]}))
    const {rows} = await read('e.json.gz', gzipSync(JSON.stringify(all, null, 1)))
    expect(rows.map(({cells: [a, b]}) => ({a, b}))).toEqual(all)
  })
})

describe('matrices', () => {
  const npy = (descr: string, shape: string, data: Uint8Array, order = 'False') => {
    const header = `{'descr': '${descr}', 'fortran_order': ${order}, 'shape': (${shape}), }\n`
    const length = Buffer.alloc(2)
    length.writeUInt16LE(header.length)
    return Buffer.concat([Buffer.from('\x93NUMPY\x01\x00', 'latin1'), length, Buffer.from(header, 'latin1'), data])
  }
  const bytes = (array: Float32Array | Float64Array | Int32Array | Uint16Array) => new Uint8Array(array.buffer)
  const vectors = (found: Awaited<ReturnType<typeof read>>) =>
    found.rows.map(({cells}) => Array.from(cells[0] as Float32Array))

  test.each([
    ['<f4', bytes(new Float32Array([1, 2, 3, 4]))],
    ['<f8', bytes(new Float64Array([1, 2, 3, 4]))],
    ['<i4', bytes(new Int32Array([1, 2, 3, 4]))],
    ['<f2', bytes(new Uint16Array([0x3c00, 0x4000, 0x4200, 0x4400]))],
  ])('.npy of %s', async (descr, data) => {
    expect(vectors(await read('a.npy', npy(descr, '2, 2', data)))).toEqual([
      [1, 2],
      [3, 4],
    ])
  })

  test('.fvecs and .ivecs', async () => {
    const fvecs = Buffer.alloc(24)
    for (const at of [0, 12]) {
      fvecs.writeInt32LE(2, at)
      fvecs.writeFloatLE(at + 0.5, at + 4)
      fvecs.writeFloatLE(-1, at + 8)
    }
    expect(vectors(await read('a.fvecs', fvecs))).toEqual([
      [0.5, -1],
      [12.5, -1],
    ])
    expect(vectors(await read('a.ivecs', new Uint8Array(new Int32Array([1, 7, 1, 8]).buffer)))).toEqual([[7], [8]])
    expect(await refusal('b.fvecs', fvecs.subarray(0, 20))).toMatch(/cut off after 1 vectors/)
    expect(await refusal('c.fvecs', 'some text here')).toMatch(/is not in the format fvecs: vector 1 has the length/)
  })

  test.each([
    ['False', '4,', '1,2,3,4'],
    ['True', '2, 2', '1,3 2,4'],
  ])('npy with fortran_order %s and the shape (%s)', async (order, shape, expected) => {
    const file = npy('<f4', shape, bytes(Float32Array.of(1, 2, 3, 4)), order)
    for (const content of [file, gzipSync(file)]) expect(vectors(await read('m.npy', content)).join(' ')).toBe(expected)
    expect(await refusal('m.npy', file.subarray(0, -1))).toMatch(/is cut off/)
  })

  test('what is no matrix of numbers is refused', async () => {
    const data = bytes(new Float32Array([1, 2, 3, 4]))
    expect(await refusal('b.npy', npy('|O', '2, 2', data))).toMatch(/elements of the type \|O, not numbers/)
    expect(await refusal('c.npy', npy('<f4', '1, 2, 2', data))).toMatch(/not a matrix with one vector in each row/)
    expect(await refusal('d.npy', npy('<f4', '3, 2', data))).toMatch(/cut off after 2 of 3 vectors/)
  })
})

test.each([
  ['|b1', '0001', [0, 1]],
  ['>i2', 'ffff0100', [-1, 256]],
  ['<u4', 'ffffffff02000000', [2 ** 32 - 1, 2]],
  ['>u8', '00000000000000030000000100000000', [3, 2 ** 32]],
  ['>f16', `bfff8${'0'.repeat(27)}4000${'0'.repeat(28)}`, [-1.5, 2]],
])('the bytes of two elements of the type %s in .npy', (name, hex, numbers) => {
  const {bytes = 0, read} = elementType(name) ?? {}
  expect([0, bytes].map((at) => Number(read?.(Buffer.from(hex, 'hex'), at)))).toEqual(numbers)
})

test.each([
  ['|S4', '61c3a900', 'aé'],
  ['|S4', 'ff010000', 'data:application/octet-stream;base64,/wE='],
  ['<M8[m]', '3d00000000000000', expect.stringMatching(/^1970-01-01T01:01:00/)],
])('an element of the type %s with the bytes %s in .npz', (name, hex, text) => {
  expect(elementType(name)?.read(Buffer.from(hex, 'hex'), 0)).toEqual(text)
})

test('Parquet, also gzipped and without an ending that tells', async () => {
  const content = new Uint8Array(
    parquetWriteBuffer({
      columnData: [
        {name: 'id', data: ['a', 'b'], type: 'STRING'},
        {name: 'n', data: [2n ** 60n, 1n], type: 'INT64'},
        {name: 'made', data: [new Date(0), new Date(1_500)], type: 'TIMESTAMP'},
      ],
    }),
  )
  const expected = [
    ['id', 'n', 'made'],
    ['a', 2n ** 60n, '1970-01-01T00:00:00Z'],
    ['b', 1n, '1970-01-01T00:00:01.5Z'],
  ]
  expect(await cellsOf('a.parquet', content)).toEqual(expected)
  expect(await cellsOf('b.data', gzipSync(content))).toEqual(expected)
  expect(await refusal('c.parquet', content.subarray(0, 60))).toMatch(/cannot be read as Parquet/)
})

test('in CSV, two quotes are an empty text, and an empty cell is nothing', async () => {
  const [, ...cells] = await cellsOf('e.csv', 'a,b,c\n"",,"x,"",y"\n"","",""\n1,"""",""')
  expect(cells).toEqual([
    ['', undefined, 'x,",y'],
    ['1', '"', ''],
  ])
})

test('the header stays the header if only the rows below it end with a delimiter', async () => {
  const {columns, rows} = await read('trailing.csv', 'id,name,city\np1,lamp,Rome,\np2,desk,Oslo,\n')
  expect([columns.slice(0, 3), rows.map(({cells}) => cells[0])]).toEqual([
    ['id', 'name', 'city'],
    ['p1', 'p2'],
  ])
})

test('no row is lost where a chunk of the file ends between a closing quote with CR and the LF', async () => {
  const row = 'a,"x\r\ny"\r\n'
  const count = 60_000
  // One of the shifts puts each character of a row at the end of a chunk.
  for (let shift = 0; shift < row.length; shift++) {
    const {rows} = await read('crlf.csv', `id,text${'t'.repeat(shift)}\r\n${row.repeat(count)}`)
    expect([rows.length, rows.every(({cells}) => cells[1] === 'x\r\ny')]).toEqual([count, true])
  }
})
