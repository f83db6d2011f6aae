/** Reads JSON Lines, and JSON with a list of objects. The names in the objects are the columns; a list of numbers is a vector. */

import {isObject, parseJson} from '../entity/json.js'
import {sentence} from '../entity/sentence.js'
import {CodedError} from '../errors/coded-error.js'
import {Decimal} from './decimal.js'
import {type Element, JsonCutter, membersOf} from './json-elements.js'
import {matrixColumn} from './matrix-rows.js'
import type {Row} from './row-source.js'

/** No document is larger, so a bracket or a quote is missing. */
const objectCharactersMax = 64 * 1024 * 1024

export interface JsonRows {
  readonly columns: readonly string[]
  readonly pieces: AsyncIterable<readonly Row[]>
}

export function jsonLineRows(text: AsyncIterable<string>, path: string): JsonRows {
  const reader = new ObjectReader()
  return {columns: reader.columns, pieces: linePieces(text, reader, path)}
}

export function jsonListRows(text: AsyncIterable<string>, path: string): JsonRows {
  const reader = new ObjectReader()
  return {columns: reader.columns, pieces: listPieces(text, reader, path)}
}

async function* linePieces(
  text: AsyncIterable<string>,
  reader: ObjectReader,
  path: string,
): AsyncGenerator<readonly Row[]> {
  let [pending, line] = ['', 1]
  const rowsOf = (lines: readonly string[]) => {
    const elements = lines.map((each): Element => ({text: each, line: line++}))
    return elements.filter((each) => each.text.trim() !== '').map((each) => reader.row(each))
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
  for await (const more of text) {
    yield cutter.push(more).map((element) => reader.row(element))
    if (cutter.pendingCharacters > objectCharactersMax) throw endless(path, cutter.line)
  }
  cutter.end()
}

function endless(path: string, line: number): CodedError {
  return new CodedError('USAGE', sentence`${path}: the object that begins in line ${line} has no end`)
}

function numberAt(text: string, position: number): Decimal {
  return new Decimal(/[^\s,}]+/.exec(text.slice(position))?.[0] ?? '')
}

class ObjectReader {
  readonly columns: string[] = []
  readonly #positions = new Map<string, number>()

  row({text, line}: Element): Row {
    let value: unknown
    try {
      value = parseJson(text)
    } catch (thrown) {
      return {place: line, cells: [text], fault: sentence`it is not JSON: ${(thrown as Error).message.slice(0, 200)}`}
    }
    if (Array.isArray(value) && typeof value[0] === 'number') value = {[matrixColumn]: value}
    if (!isObject(value)) return {place: line, cells: [text], fault: sentence`it is not an object`}
    const names = Object.keys(value)
    const members = membersOf(text)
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
      cells[this.#position(name)] = member === undefined ? cell : numberAt(text, member.valueAt)
    }
    return {place: line, cells}
  }

  #position(name: string): number {
    const known = this.#positions.get(name)
    if (known !== undefined) return known
    this.#positions.set(name, this.columns.length)
    return this.columns.push(name) - 1
  }
}
