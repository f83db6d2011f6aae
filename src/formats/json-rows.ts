/** Reads JSON Lines, and JSON with a list of objects. The names in the objects are the columns; a list of numbers is a vector. */

import {isObject, parseJson} from '../entity/json.js'
import {sentence} from '../entity/sentence.js'
import {CodedError} from '../errors/coded-error.js'
import {type Element, JsonCutter} from './json-elements.js'
import {matrixColumn} from './matrix-rows.js'
import type {Row} from './row-source.js'

/** No document is larger, so a bracket or a quote is missing. */
const objectCharactersMax = 64 * 1024 * 1024

export interface JsonRows {
  readonly columns: readonly string[]
  readonly pieces: AsyncIterable<readonly Row[]>
}

export function jsonLineRows(text: AsyncIterable<string>): JsonRows {
  const reader = new ObjectReader()
  return {columns: reader.columns, pieces: linePieces(text, reader)}
}

export function jsonListRows(text: AsyncIterable<string>, path: string): JsonRows {
  const reader = new ObjectReader()
  return {columns: reader.columns, pieces: listPieces(text, reader, path)}
}

async function* linePieces(text: AsyncIterable<string>, reader: ObjectReader): AsyncGenerator<readonly Row[]> {
  let [pending, line] = ['', 1]
  const rowsOf = (lines: readonly string[]) => {
    const elements = lines.map((each): Element => ({text: each, line: line++}))
    return elements.filter((each) => each.text.trim() !== '').map((each) => reader.row(each))
  }
  for await (const more of text) {
    const lines = (pending + more).split('\n')
    pending = lines.pop() ?? ''
    yield rowsOf(lines)
  }
  yield rowsOf([pending])
}

async function* listPieces(
  text: AsyncIterable<string>,
  reader: ObjectReader,
  path: string,
): AsyncGenerator<readonly Row[]> {
  const cutter = new JsonCutter()
  for await (const more of text) {
    yield cutter.push(more).map((element) => reader.row(element))
    if (cutter.pendingCharacters > objectCharactersMax) {
      throw new CodedError('USAGE', sentence`${path}: the object that begins in line ${cutter.line} has no end`)
    }
  }
  const rest = cutter.rest()
  if (rest !== null) yield [reader.row(rest)]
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
    const cells: unknown[] = new Array(this.columns.length).fill(undefined)
    for (const name of Object.keys(value)) cells[this.#position(name)] = value[name]
    return {place: line, cells}
  }

  #position(name: string): number {
    const known = this.#positions.get(name)
    if (known !== undefined) return known
    this.#positions.set(name, this.columns.length)
    return this.columns.push(name) - 1
  }
}
