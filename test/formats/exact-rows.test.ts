/** A file gives exactly its values, or is refused; and what an export writes is read again as it was. */
import {Readable} from 'node:stream'
import {gzipSync} from 'node:zlib'
import * as fc from 'fast-check'
import {parquetMetadata} from 'hyparquet'
import {parquetWriteBuffer, type SchemaElement} from 'hyparquet-writer'
import {describe, expect, test} from 'vitest'
import {cellReader} from '../../src/admin/topics/documents/cell-value.js'
import {FieldType} from '../../src/entity/field.js'
import {systemDisk} from '../../src/env/disk.js'
import {systemRandom} from '../../src/env/random.js'
import type {EncodedColumn, EncodedDocument} from '../../src/formats/encoder.js'
import {fileEncoder} from '../../src/formats/file-encoder.js'
import {openRows} from '../../src/formats/open-rows.js'
import {plainReading, type Row} from '../../src/formats/row-source.js'
import {distinct} from '../../src/formats/table-header.js'
import {property} from '../harness/property.js'

async function read(name: string, content: string | Uint8Array, hasFormulaGuard = true) {
  const env = {disk: systemDisk, random: systemRandom}
  const source = await openRows(env, name, {...plainReading, hasFormulaGuard}, Readable.from([Buffer.from(content)]))
  const rows: Row[] = []
  try {
    for await (const piece of source.pieces) rows.push(...piece)
  } finally {
    await source.close()
  }
  return {columns: source.columns, rows, cells: rows.map(({cells}) => cells)}
}

/** Each part is written by an encoder of its own, as after an interruption. */
async function written(
  path: string,
  columns: readonly EncodedColumn[],
  parts: readonly (readonly EncodedDocument[])[],
  guardsFormulas = true,
): Promise<Buffer> {
  const file = {path, format: null, guardsFormulas}
  let encoder = await fileEncoder(file, columns, null)
  const bytes = [await encoder.begin()]
  for (const documents of parts) {
    bytes.push(await encoder.add(documents))
    encoder = await fileEncoder(file, columns, encoder.state)
  }
  return Buffer.concat([...bytes, await encoder.end()])
}

const digitsOf = (cell: unknown) => (Array.isArray(cell) ? cell.map(String) : cell && String(cell))

describe('Parquet', () => {
  const wide = [12345678901234567891n, -9007199254740993n, 1999n]
  const decimal = {converted_type: 'DECIMAL', scale: 2, precision: 9, repetition_type: 'OPTIONAL'} as const

  test.each<[string, Partial<SchemaElement>, bigint[], string[]]>([
    ['INT32', {type: 'INT32'}, [1999n, -35n, 500n], ['19.99', '-0.35', '5']],
    ['INT64', {type: 'INT64', precision: 18}, [900719925474099301n], ['9007199254740993.01']],
    ['BYTE_ARRAY', {type: 'BYTE_ARRAY', precision: 20, scale: 0}, wide, wide.map(String)],
    [
      'FIXED_LEN_BYTE_ARRAY',
      {type: 'FIXED_LEN_BYTE_ARRAY', type_length: 16, precision: 38, scale: 0},
      wide,
      wide.map(String),
    ],
  ])('DECIMAL in %s keeps its digits, also in lists and dictionaries', async (_, type, unscaled, texts) => {
    const schema: SchemaElement[] = [
      {name: 'root', num_children: 2},
      {name: 'one', ...decimal, ...type},
      {name: 'many', repetition_type: 'OPTIONAL', converted_type: 'LIST', num_children: 1},
      {name: 'list', repetition_type: 'REPEATED', num_children: 1},
      {name: 'element', ...decimal, ...type},
    ]
    for (const encoding of ['PLAIN', 'RLE_DICTIONARY'] as const) {
      const columnData = [
        {name: 'one', data: [...unscaled, null], encoding},
        {name: 'many', data: [...unscaled.map((each) => [each, each]), null], encoding},
      ]
      const {cells} = await read('a.parquet', new Uint8Array(parquetWriteBuffer({schema, columnData})))
      expect(cells.map((row) => row.map(digitsOf))).toEqual([
        ...texts.map((text) => [text, [text, text]]),
        [null, null],
      ])
    }
  })

  test.each([
    [
      'id',
      107,
      [
        ['a', 101n],
        ['b', 104n],
      ],
    ],
    [
      null,
      107,
      [
        ['a', 101n],
        ['b', 104n],
      ],
    ],
    ['id', 200, [['a'], ['b']]],
  ])('the index %s from 101 to %i, which pandas keeps as a note', async (name, stop, cells) => {
    const value = JSON.stringify({index_columns: [{kind: 'range', name, start: 101, stop, step: 3}]})
    const file = parquetWriteBuffer({columnData: [{name: 't', data: ['a', 'b']}], kvMetadata: [{key: 'pandas', value}]})
    expect((await read('a.parquet', new Uint8Array(file))).cells).toEqual(cells)
  })

  test('an export has checksums, and a changed byte in any of its columns is found', async () => {
    const columns = [
      {name: 'same', type: 'string'},
      {name: 'v', type: 'vector'},
    ] as const
    // The vectors of the first part need two pages, and so an index of pages.
    const parts = [600, 3].map((length) =>
      Array.from({length}, (_, row) => ({same: 'x', v: Array.from({length: 512}, (_, at) => row * 512 + at)})),
    )
    const file = await written('a.parquet', columns, parts)
    expect(JSON.stringify((await read('a.parquet', file)).cells)).toBe(JSON.stringify(parts.flat().map(Object.values)))
    const chunks = parquetMetadata(new Uint8Array(file).buffer).row_groups.flatMap((group) => group.columns)
    expect(chunks[1]?.offset_index_offset).toBeDefined()
    for (const {file_offset: start, meta_data: chunk} of chunks) {
      const changed = Buffer.from(file)
      const last = Number(start + (chunk?.total_compressed_size ?? 0n)) - 1
      changed[last] = (file[last] ?? 0) ^ 1
      await expect(read('a.parquet', changed)).rejects.toThrow(
        `a checksum of column ${chunk?.path_in_schema[0]} is wrong`,
      )
    }
  })
})

describe('JSON', () => {
  test.each([
    ['[{"a":1},\n"a":2,"v":[1]},\n{"a":3}]', /line 2: "a":2.* stands outside an object/],
    ['[{"a":1},\n{"a":2,\n{"a":3}]', /ends before the end of its list/],
    ['[{"a":1},\n{"a":2},\n', /ends before the end of its list/],
    ['[{"a":1},\n{"a":', /line 2: the file is cut off/],
    ['[{"a":1}]\n[{"a":2}]', /line 2: there is text behind the end of the list/],
    ['{"a":1},\n{"a":2}]', /line 2: \] stands outside/],
    ['{"a":1}\nkilled\n{"a":2}', /line 2: killed stands outside/],
  ])('%j is refused', (text, reason) => expect(read('a.json', text)).rejects.toThrow(reason))

  test('values that are no objects, and objects that ran together, are rows to refuse', async () => {
    const {rows} = await read('a.json', '[{"a":1}, null, "x]", 7, {"a":2,"b":{"a":0},"a":3}, {"a":{"a":4}}]')
    const none = 'it is not an object'
    expect(rows.map(({fault}) => fault?.toString())).toEqual([
      undefined,
      none,
      none,
      none,
      'it has the name "a" twice',
      undefined,
    ])
  })

  test.each(['json', 'jsonl'])('no lost run of characters in %s loses a record silently', async (format) => {
    const records = ['a', 'b', 'c'].map((id) => JSON.stringify({id, v: [1, 2]}))
    const text = format === 'json' ? `[${records.join(',')}]` : records.join('\n')
    for (let at = 0; at < text.length; at++) {
      for (const length of [1, 2, 3]) {
        const found = await read(`a.${format}`, text.slice(0, at) + text.slice(at + length)).catch(() => null)
        if (found?.rows.every(({fault}) => fault === undefined)) expect(found.rows).toHaveLength(3)
      }
    }
  })

  test('a large number keeps its digits however it is written', async () => {
    const {cells} = await read('a.jsonl', '{"a": 9007199254740993.0,"b":1.234567890123456789e18 ,"c":0.5}')
    expect(cells[0]?.map(String)).toEqual(['9007199254740993.0', '1.234567890123456789e18', '0.5'])
  })
})

test.each([4, 600_000])('gzip may end with %i zeros, but not go on behind them', async (zeros) => {
  const padded = Buffer.concat([gzipSync('a,b\n1,2\n'), Buffer.alloc(zeros)])
  expect((await read('a.csv.gz', padded)).cells).toEqual([['1', '2']])
  await expect(read('a.csv.gz', Buffer.concat([padded, gzipSync('3,4\n')]))).rejects.toThrow(/is damaged or cut off/)
})

test.each(['False', 'True'])('a second array in an npy file with fortran_order %s is not ignored', async (order) => {
  const header = `{'descr': '|u1', 'fortran_order': ${order}, 'shape': (1, 2), }\n`
  const one = Buffer.from(`\x93NUMPY\x01\x00${String.fromCharCode(header.length)}\x00${header}ab`, 'latin1')
  await expect(read('a.npy', Buffer.concat([one, one]))).rejects.toThrow(/has more data than the 1 vectors/)
})

test.each(['csv', 'tsv', 'json', 'jsonl', 'parquet'])(
  '%s tells an empty list from one with an empty text',
  async (format) => {
    const lists = [[], [''], ['', ''], []]
    const columns = [
      {name: '_id', type: 'string'},
      {name: 'tags', type: 'string_array'},
    ] as const
    // A row group of Parquet may have no element at all.
    const parts = [lists, [[]]].map((part) => part.map((tags) => ({_id: 'a', tags})))
    const {cells} = await read(`a.${format}`, await written(`a.${format}`, columns, parts))
    const field = {
      name: 'tags',
      type: FieldType.stringArray,
      dimension: 0,
      isIndexed: false,
      hasTextIndex: false,
      hasOwnIndex: false,
    }
    const json = cellReader(field, {decimal: '.', dates: null})
    expect(cells.map(([, tags]) => json(tags))).toEqual(['[]', '[""]', '["",""]', '[]', '[]'])
  },
)

describe('the formula guard', () => {
  const columns = [
    {name: '=t', type: 'string'},
    {name: 'n', type: 'double'},
  ] as const
  const documents = ['=1+1', '-5', '@a', '\tx', "'+1", "'tis"].map((text) => ({'=t': text, n: -1.5}))

  test('is before texts and names that a spreadsheet would run, and not before numbers', async () => {
    expect(String(await written('a.csv', columns, [documents])).split('\n')).toEqual([
      "'=t,n",
      ...["'=1+1", "'-5", "'@a", "'\tx", "''+1", "'tis"].map((cell) => `${cell},-1.5`),
      '',
    ])
  })

  test('can be turned off on both sides', async () => {
    const file = await written('a.csv', columns, [documents], false)
    expect(String(file)).toMatch(/^=t,n\n=1\+1,-1.5\n/)
    expect((await read('a.csv', file, false)).cells.map(([text]) => text)).toEqual(documents.map((each) => each['=t']))
  })

  const text = fc.string({unit: fc.constantFrom(...`'"=+-@\t\r\n ,;|a1\\`, '\r\n', ', ', '""'), maxLength: 6})
  const rows = fc.array(fc.tuple(text, text, text), {minLength: 1, maxLength: 4})
  property('CSV and TSV give every text again', [fc.constantFrom('a.csv', 'a.tsv'), rows], async (path, texts) => {
    const names = ['_id', "'-a", '@b']
    const cells = texts.map(([id, ...others]) => [`${id}x`, ...others])
    const all = cells.map((row) => Object.fromEntries(names.map((name, at) => [name, row[at]])))
    const found = await read(
      path,
      await written(
        path,
        names.map((name) => ({name, type: 'string'})),
        [all],
      ),
    )
    expect([found.columns, ...found.cells]).toEqual([names, ...cells])
  })
})

test('a repeated column gets a name that no other column has', () => {
  expect(distinct(['a', 'a', 'a (2)', 'a'])).toEqual(['a', 'a (3)', 'a (2)', 'a (4)'])
})
