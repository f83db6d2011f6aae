/**
 * Reads a sheet of a workbook (ECMA-376, SpreadsheetML) row by row. Only the texts of the workbook, which its sheets share, are held in
 * memory. A date is a number with a format that shows it as one.
 */
import {posix} from 'node:path'
import {sentence} from '../entity/sentence.js'
import {misuse} from '../errors/coded-error.js'
import type {ReadingOptions, Row, RowSource} from './row-source.js'
import {tableHeader, withoutTotal} from './table-header.js'
import {attribute, runsText, type WorkbookElement, xmlElementsIn, xmlElementsOf, xmlText} from './xlsx-xml.js'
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
): Promise<Pick<RowSource, 'columns' | 'hasTitle' | 'pieces'>> {
  const all = async (name: string, tag: string) => (await Array.fromAsync(xmlElementsOf(entries.get(name), tag))).flat()
  const relations = await all('xl/_rels/workbook.xml.rels', 'Relationship')
  const target = (isWanted: (relation: WorkbookElement) => boolean | undefined) =>
    posix.resolve('/xl', attribute(relations.find(isWanted), 'Target') ?? '').slice(1)
  const part = (type: string) => target((relation) => attribute(relation, 'Type')?.endsWith(`/${type}`))
  const styles = part('styles')
  const own = (await all(styles, 'numFmts')).flatMap(({content}) => xmlElementsIn(content, 'numFmt'))
  const codes = new Map(own.map((format) => [attribute(format, 'numFmtId'), attribute(format, 'formatCode')]))
  const workbook: Workbook = {
    texts: (await all(part('sharedStrings'), 'si')).map(({content}) => runsText(content)),
    formats: (await all(styles, 'cellXfs'))
      .flatMap(({content}) => xmlElementsIn(content, 'xf'))
      .map((style) => codes.get(attribute(style, 'numFmtId')) ?? builtInFormat(Number(attribute(style, 'numFmtId')))),
    beginsIn1904: /^(?:1|true)$/.test(attribute((await all('xl/workbook.xml', 'workbookPr'))[0], 'date1904') ?? ''),
  }

  const sheets = []
  for (const element of await all('xl/workbook.xml', 'sheet')) {
    const entry = entries.get(target((relation) => attribute(relation, 'Id') === attribute(element, 'id')))
    const head: Row[] = []
    for await (const rows of sheetRows(entry, workbook)) {
      if (head.push(...rows.slice(0, sampledRows - head.length)) === sampledRows) break
    }
    const isHidden = /hidden/i.test(attribute(element, 'state') ?? '')
    if (head.length > 0) sheets.push({name: attribute(element, 'name'), isHidden, entry, head})
  }
  const [sheet, other] = sheets.filter(({name, isHidden}) => (wanted === undefined ? !isHidden : name === wanted))
  if (sheets.length === 0) throw misuse(sentence`${path} has no rows`)
  if (sheet === undefined || other !== undefined) {
    throw misuse(
      sentence`${path} has rows in the sheets ${sheets.map(({name}) => name).join(', ')}`,
      sentence`choose one with --sheet NAME`,
    )
  }

  const width = Math.max(...sheet.head.map(({cells}) => cells.length))
  const texts = sheet.head.map(({cells}) => Array.from({length: width}, (_, at) => String(cells[at] ?? '')))
  const {rowsAbove, hasTitle, columns} = tableHeader(texts, width, {path, names})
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
  return {columns, hasTitle, pieces: withoutTotal(pieces(), width)}
}

/** The rows that are not empty. */
async function* sheetRows(
  entry: ZipEntry | undefined,
  workbook: Workbook,
  onRead?: (share: number) => void,
): AsyncGenerator<Row[]> {
  let place = 0
  const rowOf = (row: WorkbookElement): Row => {
    place = Number(attribute(row, 'r') ?? place + 1)
    const cells: unknown[] = []
    let [column, lacksResult] = [0, false]
    for (const cell of xmlElementsIn(row.content, 'c')) {
      const letters = /^[A-Z]+/.exec(attribute(cell, 'r') ?? '')?.[0]
      column =
        letters === undefined ? column + 1 : [...letters].reduce((sum, each) => sum * 26 + each.charCodeAt(0) - 64, 0)
      const value = cellValue(cell, workbook)
      if (value !== undefined && value !== '') cells[Math.min(column, columnsMax) - 1] = value
      else lacksResult ||= attribute(cell, 't') !== 'str' && xmlElementsIn(cell.content, 'f').length > 0
    }
    const fault = sentence`it has a formula without a result; open the workbook in a spreadsheet and save it`
    return {place, cells: Array.from(cells), ...(lacksResult ? {fault} : {})}
  }
  for await (const rows of xmlElementsOf(entry, 'row', onRead)) {
    yield rows
      .map(rowOf)
      .filter(({cells, fault}) => fault !== undefined || cells.some((cell) => String(cell ?? '').trim()))
  }
}

function cellValue(cell: WorkbookElement, {texts, formats, beginsIn1904}: Workbook): unknown {
  const type = attribute(cell, 't') ?? 'n'
  if (type === 'inlineStr') return runsText(cell.content)
  const stored = xmlElementsIn(cell.content, 'v')[0]?.content ?? ''
  if (stored === '') return undefined
  if (type === 's') return texts[Number(stored)]
  if (type === 'b') return stored === '1' || stored === 'true'
  if (type !== 'n') return xmlText(stored)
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
