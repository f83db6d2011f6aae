/**
 * Reads JSON Lines, JSON with a list of objects, and the tables of `json-tables.ts`. The names in the objects are the columns; a list of
 * numbers is a vector.
 */

import {isObject, parseJson, stringifyJson} from '../entity/json.js'
import {sentence} from '../entity/sentence.js'
import {type CodedError, misuse} from '../errors/coded-error.js'
import {Decimal} from './decimal.js'
import {type Element, JsonCutter, membersOf} from './json-elements.js'
import {embeddingRows, isFailedRequest, tableRows} from './json-tables.js'
import {matrixColumn} from './matrix-rows.js'
import type {Row, RowSource} from './row-source.js'

/** No document is larger, so a bracket or a quote is missing. */
const objectCharactersMax = 64 * 1024 * 1024
/** A table that is one object is read as a whole. */
const tableCharactersMax = 256 * 1024 * 1024

type Names = readonly string[] | null

/** `hasLines` is known once there are rows. */
export type JsonRows = Pick<RowSource, 'hasLines' | 'columns' | 'pieces'>

export function jsonRows(text: AsyncIterable<string>, form: 'lines' | 'list', path: string, names: Names): JsonRows {
  const reader = new ObjectReader(names)
  const pieces = form === 'lines' ? linePieces(text, reader, path) : listPieces(text, reader, path)
  return Object.assign(reader, {pieces})
}

async function* linePieces(
  text: AsyncIterable<string>,
  reader: ObjectReader,
  path: string,
): AsyncGenerator<readonly Row[]> {
  let [pending, line] = ['', 1]
  const rowsOf = (lines: readonly string[]) => {
    const elements = lines.map((each): Element => ({text: each, line: line++}))
    return elements.filter((each) => each.text.trim() !== '').flatMap((each) => reader.rows(each))
  }
  for await (const more of text) {
    const lines = more.split('\n')
    lines[0] = pending + lines[0]
    pending = lines.pop() ?? ''
    yield rowsOf(lines)
    if (pending.length > objectCharactersMax) throw endless(path, line)
  }
  yield rowsOf([pending])
}

async function* listPieces(
  text: AsyncIterable<string>,
  reader: ObjectReader,
  path: string,
): AsyncGenerator<readonly Row[]> {
  const cutter = new JsonCutter(path)
  /** The first object outside a list waits until it is known to be the only one or not. */
  let [held, count, waiting]: [Element[], number, string] = [[], 0, '']
  const rowsOfWaiting = () => {
    const found = cutter.push(waiting)
    waiting = ''
    count += found.length
    held = [...held, ...found]
    return count === 1 && !cutter.hasList ? [] : held.splice(0).flatMap((element) => reader.rows(element))
  }
  for await (const more of text) {
    waiting += more
    // Each push copies what is pending.
    if (waiting.length * 4 < cutter.pendingCharacters) continue
    yield rowsOfWaiting()
    const isTable = count === 0 && !cutter.hasList
    if (!isTable && cutter.pendingCharacters > objectCharactersMax) throw endless(path, cutter.line)
    if (cutter.pendingCharacters > tableCharactersMax) {
      const detail = sentence`${path} is one object of more than 256 MiB, which has to be read as a whole`
      const hint = sentence`write a line for each row, for example in pandas: to_json(…, orient='records', lines=True)`
      throw misuse(detail, hint)
    }
  }
  yield rowsOfWaiting()
  cutter.end()
  for (const element of held) yield reader.rows(element, path)
}

function endless(path: string, line: number): CodedError {
  return misuse(sentence`${path}: the object that begins in line ${line} has no end`)
}

function numberAt(text: string, position: number): Decimal {
  return new Decimal(/[^\s,}]+/.exec(text.slice(position))?.[0] ?? '')
}

/** Python writes `NaN` for a missing number, and `Infinity`, which stays a word. People leave a comma behind the last member. */
function strictJson(text: string): string {
  return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|NaN|-?Infinity|,(?=\s*(?:[\]}]|$))/g, (found) =>
    found[0] === '"' ? found : found === 'NaN' ? 'null' : found === ',' ? ' ' : `"${found}"`,
  )
}

class ObjectReader {
  readonly columns: string[] = []
  hasLines = true
  readonly #positions = new Map<string, number>()

  constructor(private readonly names: Names) {}

  /** `path` is given if the element is all that its file has. Errors: USAGE. */
  rows(element: Element, path: string | null = null): Row[] {
    const {line} = element
    let {text} = element
    let value: unknown
    try {
      try {
        value = parseJson(text)
      } catch {
        text = strictJson(text)
        value = parseJson(text)
      }
    } catch (thrown) {
      const fault = sentence`it is not JSON: ${(thrown as Error).message.slice(0, 200)}`
      return [{place: line, cells: [element.text], fault}]
    }
    const rows = isObject(value) ? (embeddingRows(value) ?? (path === null ? null : tableRows(value, path))) : null
    if (isFailedRequest(value))
      return [{place: line, cells: [text], fault: sentence`it is a request of a batch that failed`}]
    if (rows === null) return [this.#row(value, line, text)]
    this.hasLines = path === null
    return rows.map((row, at) => this.#row(row, path === null ? line : at + 1, null))
  }

  /** `text` is how the value was written, if it was written by itself. */
  #row(given: unknown, line: number, text: string | null): Row {
    const value = Array.isArray(given) ? this.#named(given) : given
    if (!isObject(value)) {
      const fault = Array.isArray(value)
        ? sentence`it is a list of ${value.length} values; name them with --names`
        : sentence`it is not an object`
      return {place: line, cells: [text ?? stringifyJson(value)], fault}
    }
    const names = Object.keys(value)
    const members = text === null || value !== given ? [] : membersOf(text)
    // Of two objects that have lost the braces between them, the parser would keep the second.
    if (members.length > names.length) {
      const seen = new Set<string>()
      const twice = members.find(({name}) => seen.size === seen.add(JSON.parse(name) as string).size)
      return {place: line, cells: [text], fault: sentence`it has the name ${twice?.name ?? ''} twice`}
    }
    const cells: unknown[] = new Array(this.columns.length).fill(undefined)
    for (const name of names) {
      const cell = value[name]
      const isRounded = typeof cell === 'number' && Math.abs(cell) > Number.MAX_SAFE_INTEGER
      const member = isRounded ? members.find((each) => JSON.parse(each.name) === name) : undefined
      const at = this.#positions.getOrInsertComputed(name, () => this.columns.push(name) - 1)
      cells[at] = member === undefined ? cell : numberAt(text ?? '', member.valueAt)
    }
    return {place: line, cells}
  }

  #named(list: readonly unknown[]): unknown {
    if (this.names?.length === list.length) return Object.fromEntries(this.names.map((name, at) => [name, list[at]]))
    return typeof list[0] === 'number' && !list.some((item) => typeof item === 'string' || Array.isArray(item))
      ? {[matrixColumn]: list}
      : list
  }
}
