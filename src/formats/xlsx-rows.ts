/**
 * Reads a sheet of a workbook (ECMA-376, SpreadsheetML) row by row. Only the texts of the workbook, which its sheets share, are held in
 * memory. A date is a number with a format that shows it as one.
 */
import {posix} from 'node:path'
import {sentence} from '../entity/sentence.js'
import {CodedError} from '../errors/coded-error.js'
import type {ReadingOptions, Row, RowSource} from './row-source.js'
import {tableHeader, withoutTotal} from './table-header.js'
import type {ZipEntry} from './zip-entries.js'

interface Workbook {
  readonly texts: readonly string[]
  /** The number format of each style. */
  readonly formats: readonly string[]
  readonly beginsIn1904: boolean
}

const sampledRows = 200
const columnsMax = 16_384
const dayMs = 86_400_000

/** `bytes.read` follows the rows. Errors: USAGE. */
export async function xlsxRows(
  entries: ReadonlyMap<string, ZipEntry>,
  {path, bytes}: Pick<RowSource, 'bytes'> & {readonly path: string},
  {names, sheet: wanted}: ReadingOptions,
): Promise<Pick<RowSource, 'columns' | 'pieces'>> {
  const all = async (name: string, tag: string) => {
    const found: Element[] = []
    for await (const some of elementsOf(entries.get(name), tag)) for (const one of some) found.push(one)
    return found
  }
  const relations = await all('xl/_rels/workbook.xml.rels', 'Relationship')
  const target = (key: string, end: string) => {
    const name =
      attribute(
        relations.find((each) => attribute(each, key)?.endsWith(end)),
        'Target',
      ) ?? ''
    return posix.resolve('/xl', name).slice(1)
  }
  const styles = target('Type', '/styles')
  const own = (await all(styles, 'numFmts')).flatMap(({content}) => elementsIn(content, 'numFmt'))
  const codes = new Map(own.map((format) => [attribute(format, 'numFmtId'), attribute(format, 'formatCode')]))
  const workbook: Workbook = {
    texts: (await all(target('Type', '/sharedStrings'), 'si')).map(({content}) => textIn(content)),
    formats: (await all(styles, 'cellXfs'))
      .flatMap(({content}) => elementsIn(content, 'xf'))
      .map((style) => codes.get(attribute(style, 'numFmtId')) ?? builtInFormat(Number(attribute(style, 'numFmtId')))),
    beginsIn1904: /^(?:1|true)$/.test(attribute((await all('xl/workbook.xml', 'workbookPr'))[0], 'date1904') ?? ''),
  }

  const sheets = []
  for (const element of await all('xl/workbook.xml', 'sheet')) {
    const id = attribute(element, 'id')
    const entry = entries.get(
      posix
        .resolve(
          '/xl',
          attribute(
            relations.find((each) => attribute(each, 'Id') === id),
            'Target',
          ) ?? '',
        )
        .slice(1),
    )
    const head: Row[] = []
    for await (const rows of sheetRows(entry, workbook))
      if (head.push(...rows.slice(0, sampledRows)) >= sampledRows) break
    const isHidden = /hidden/i.test(attribute(element, 'state') ?? '')
    if (entry !== undefined && head.length > 0)
      sheets.push({name: attribute(element, 'name'), isHidden, entry, head: head.slice(0, sampledRows)})
  }
  const [sheet, other] = sheets.filter(({name, isHidden}) => (wanted === undefined ? !isHidden : name === wanted))
  if (sheets.length === 0) throw new CodedError('USAGE', sentence`${path} has no rows`)
  if (sheet === undefined || other !== undefined) {
    throw new CodedError('USAGE', sentence`${path} has rows in the sheets ${sheets.map(({name}) => name).join(', ')}`, {
      hint: sentence`choose one with --sheet NAME`,
    })
  }

  const width = Math.max(...sheet.head.map(({cells}) => cells.length))
  const texts = sheet.head.map(({cells}) => Array.from({length: width}, (_, at) => String(cells[at] ?? '')))
  const {rowsAbove, columns} = tableHeader(texts, width, {path, names})
  const headerPlace = sheet.head[rowsAbove - 1]?.place ?? 0
  const checked = (row: Row): Row =>
    row.cells.length <= width
      ? row
      : {...row, fault: sentence`it has ${row.cells.length} cells, and the header has ${width}`}
  const pieces = async function* () {
    const onRead = (share: number) => (bytes.read = Math.round((bytes.total ?? 0) * share))
    for await (const rows of sheetRows(sheet.entry, workbook, onRead))
      yield rows.filter(({place}) => place > headerPlace).map(checked)
  }
  return {columns, pieces: withoutTotal(pieces(), width)}
}

/** The rows that are not empty. */
async function* sheetRows(
  entry: ZipEntry | undefined,
  workbook: Workbook,
  onRead?: (share: number) => void,
): AsyncGenerator<Row[]> {
  let place = 0
  const rowOf = (row: Element): Row => {
    place = Number(attribute(row, 'r') ?? place + 1)
    const cells: unknown[] = []
    let [column, lacksResult] = [0, false]
    for (const cell of elementsIn(row.content, 'c')) {
      const letters = /^[A-Z]+/.exec(attribute(cell, 'r') ?? '')?.[0]
      column =
        letters === undefined ? column + 1 : [...letters].reduce((sum, each) => sum * 26 + each.charCodeAt(0) - 64, 0)
      const value = cellValue(cell, workbook)
      if (value !== undefined && value !== '') cells[Math.min(column, columnsMax) - 1] = value
      else lacksResult ||= attribute(cell, 't') !== 'str' && elementsIn(cell.content, 'f').length > 0
    }
    const fault = sentence`it has a formula without a result; open the workbook in a spreadsheet and save it`
    return {place, cells: Array.from(cells), ...(lacksResult ? {fault} : {})}
  }
  for await (const rows of elementsOf(entry, 'row', onRead)) {
    yield rows
      .map(rowOf)
      .filter(({cells, fault}) => fault !== undefined || cells.some((cell) => String(cell ?? '').trim()))
  }
}

function cellValue(cell: Element, {texts, formats, beginsIn1904}: Workbook): unknown {
  const type = attribute(cell, 't') ?? 'n'
  if (type === 'inlineStr') return textIn(cell.content)
  const stored = elementsIn(cell.content, 'v')[0]?.content ?? ''
  if (stored === '') return undefined
  if (type === 's') return texts[Number(stored)]
  if (type === 'b') return stored === '1' || stored === 'true'
  if (type !== 'n') return unescaped(stored)
  // Programs write more digits of an integer than a spreadsheet would keep.
  const number = /^-?\d{16,}$/.test(stored) ? BigInt(stored) : Number(stored)
  const format = formats[Number(attribute(cell, 's') ?? 0)] ?? ''
  if (format === '' || typeof number === 'bigint' || number < 0) return number
  // as for postal codes
  if (/^00+$/.test(format) && Number.isInteger(number)) return stored.padStart(format.length, '0')
  const signs = format.replace(/"[^"]*"|[\\_*].|\[(?![hms]+\])[^\]]*\]|General/gi, '')
  if (!/[ymdhs]/i.test(signs) || number > 2_958_465) return number
  const ms = Math.round(number * dayMs)
  if (!/[yd]|mmm/i.test(signs) && (number < 1 || signs.includes('['))) {
    return `${String(Math.floor(ms / 3_600_000)).padStart(2, '0')}${new Date(ms).toISOString().slice(13, -1).replace('.000', '')}`
  }
  // Spreadsheets count a 29 February 1900, which was not.
  const dayZero = beginsIn1904 ? Date.UTC(1904, 0, 1) : Date.UTC(1899, 11, number < 61 ? 31 : 30)
  return new Date(dayZero + ms).toISOString().replace(/(?:T00:00:00)?\.000Z$|Z$/, '')
}

/** Only whether it is a date or a time matters. From 27 on, they are those of East Asia. */
function builtInFormat(id: number): string {
  if (id === 46) return '[h]'
  if ((id >= 18 && id <= 21) || id === 45 || id === 47 || id === 32 || id === 33) return 'h'
  return (id >= 14 && id <= 22) || (id >= 27 && id <= 36) || (id >= 50 && id <= 58) ? 'y' : ''
}

/** An element of XML. None of those that are read has one of its own name inside. */
interface Element {
  readonly attributes: string
  readonly content: string
}

const patterns = new Map<string, RegExp>()

function patternOf(tag: string): RegExp {
  const name = String.raw`(?:\w+:)?${tag}`
  const pattern =
    patterns.get(tag) ??
    new RegExp(String.raw`<${name}((?:\s+[\w:.-]+\s*=\s*(?:"[^"]*"|'[^']*'))*)\s*(?:/>|>([^]*?)</${name}\s*>)`, 'g')
  patterns.set(tag, pattern)
  return pattern
}

function elementsIn(xml: string, tag: string): Element[] {
  return Array.from(xml.matchAll(patternOf(tag)), ([, attributes = '', content = '']) => ({attributes, content}))
}

async function* elementsOf(
  entry: ZipEntry | undefined,
  tag: string,
  onRead?: (share: number) => void,
): AsyncGenerator<Element[]> {
  if (entry === undefined) return
  const decoder = new TextDecoder()
  let [pending, read] = ['', 0]
  for await (const chunk of entry.chunks()) {
    pending += decoder.decode(chunk, {stream: true})
    read += chunk.length
    onRead?.(read / entry.bytes)
    const matches = [...pending.matchAll(patternOf(tag))]
    const last = matches.at(-1)
    if (last !== undefined) pending = pending.slice(last.index + last[0].length)
    yield matches.map(([, attributes = '', content = '']) => ({attributes, content}))
  }
}

/** Ignores the prefix of a namespace. */
function attribute(element: Element | undefined, name: string): string | undefined {
  for (const [, key, double, single] of element?.attributes.matchAll(/([\w.-]+)\s*=\s*(?:"([^"]*)"|'([^']*)')/g) ??
    []) {
    if (key === name) return unescaped(double ?? single ?? '')
  }
  return undefined
}

/** A text may have runs in several fonts, and hints for pronouncing it, which are no part of it. */
function textIn(xml: string): string {
  return elementsIn(xml.replace(patternOf('rPh'), ''), 't')
    .map(({content}) => unescaped(content))
    .join('')
}

const entities: Readonly<Record<string, string>> = {lt: '<', gt: '>', amp: '&', quot: '"', apos: "'"}

function unescaped(xml: string): string {
  if (!/[&_\r<]/.test(xml)) return xml
  return xml
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(
      /<!\[CDATA\[(.*?)\]\]>|&(\w+);|&#(x[\da-fA-F]{1,5}|\d{1,6});|_x([\da-fA-F]{4})_/gs,
      (whole, data?: string, name?: string, code?: string, unit?: string) =>
        data ??
        (name === undefined
          ? String.fromCodePoint(Number(code === undefined ? `0x${unit}` : `0${code}`))
          : (entities[name] ?? whole)),
    )
}
