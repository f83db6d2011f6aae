/**
 * Cuts a large body into pieces that are parsed one by one: the elements of one of its lists, and the rest of the body
 * without them. Between two pieces others are answered, and only one piece is in the JavaScript heap at a time.
 */

import {Buffer} from 'node:buffer'
import {limits} from '../entity/limits.js'
import {bindFault} from './envelope.js'
import {parseJsonBody} from './json-body.js'
import {
  comma,
  endOfString,
  listBegin,
  listEnd,
  NumberRuns,
  objectBegin,
  objectEnd,
  quote,
  tooDeep,
} from './json-depth.js'
import {parseInSteps} from './json-steps.js'
import {parseWithVectors} from './json-vectors.js'

/** Bodies up to this size are parsed at once, in about 20 ms. */
export const wholeBytesMax = 512 * 1024
/** By default, a piece ends with the element that reaches this size. */
const pieceBytesUsual = 256 * 1024
/** Small documents cost more for their number than for their bytes. */
const pieceElementsMax = 500
/** Others get a turn after this many bytes were looked at. */
const scanBytes = 256 * 1024

/** The depths inside the body's object, and inside the list. */
const [inBody, inList] = [1, 2]

interface Range {
  readonly from: number
  readonly to: number
}

export class BodyPieces {
  private constructor(
    private readonly bytes: Buffer,
    private readonly lists: readonly CutList[],
    private readonly turn: () => Promise<void>,
    /** The parsed body, in which the list is empty. */
    readonly rest: unknown,
    private readonly pieceBytes: number,
  ) {}

  /**
   * `key` names the list, whose letter case does not matter. `turn` is awaited before each step. Throws the fault of a body
   * that the route does not take.
   */
  static async of(
    bytes: Buffer,
    key: string,
    turn: () => Promise<void>,
    pieceBytes = pieceBytesUsual,
  ): Promise<BodyPieces> {
    const cutter = new ListCutter(bytes, key, pieceBytes)
    while (cutter.goOn(scanBytes)) await turn()
    const {lists} = cutter
    const kept: Buffer[] = []
    let from = 0
    for (const list of lists) {
      kept.push(bytes.subarray(from, list.from))
      from = list.to
    }
    const rest = Buffer.concat([...kept, bytes.subarray(from)])
    if (rest.length > wholeBytesMax)
      throw bindFault(`the body has ${rest.length} bytes beside its ${key}, but at most ${wholeBytesMax} are read`)
    return new BodyPieces(bytes, lists, turn, parsed(rest, ''), pieceBytes)
  }

  /**
   * The elements of the list, in order, a piece at a time; each of their vectors may be a `FloatList`. If the body has
   * several lists of this name, the last one counts; the others only have to be valid. Throws the fault of a body that
   * the route does not take.
   */
  async *[Symbol.asyncIterator](): AsyncGenerator<readonly unknown[]> {
    for (const list of this.lists) {
      for (const range of list.pieces) {
        const elements = await this.#elementsIn(range)
        // A comma at the end of the list would be the end of a piece.
        if (elements.length === 0 && list.pieces.length > 1) throw bindFault('the list ends with a comma')
        if (list === this.lists.at(-1)) yield elements
      }
    }
  }

  async #elementsIn({from, to}: Range): Promise<readonly unknown[]> {
    if (to - from > limits.document.max + this.pieceBytes)
      throw bindFault(`an element of the list has ${to - from} bytes, but at most ${limits.document.max} are allowed`)
    await this.turn()
    const list = Buffer.concat([Buffer.of(listBegin), this.bytes.subarray(from, to), Buffer.of(listEnd)])
    const parseDocuments = (bytes: Buffer) => parseWithVectors(bytes, {})
    if (list.length <= wholeBytesMax)
      return parsed(list, `, counted from byte ${from} of the body`, parseDocuments) as readonly unknown[]
    // One element is very large.
    return (await parseInSteps(list, this.turn).catch((thrown: unknown) => {
      throw thrown instanceof SyntaxError
        ? bindFault(`${thrown.message}, in the elements from byte ${from} on`)
        : thrown
    })) as readonly unknown[]
  }
}

function parsed(bytes: Buffer, place: string, parse: (bytes: Buffer) => unknown = parseJsonBody): unknown {
  try {
    return parse(bytes)
  } catch (thrown) {
    throw bindFault(`${(thrown as Error).message}${place}`)
  }
}

/** A list with the places between its brackets. */
interface CutList extends Range {
  readonly pieces: readonly Range[]
}

class ListCutter {
  readonly lists: CutList[] = []
  readonly #numbers: NumberRuns
  #at = 0
  #depth = 0
  /** Of the current piece. */
  #elements = 0
  /** Whether the next string in the body's object is a key, and the last one that was. */
  #isKeyNext = false
  #key = ''
  /** The places where the current list and its current piece begin; null outside of it. */
  #list: {readonly from: number; pieceFrom: number; readonly pieces: Range[]} | null = null

  constructor(
    private readonly bytes: Buffer,
    private readonly wanted: string,
    private readonly pieceBytes: number,
  ) {
    this.#numbers = new NumberRuns(bytes)
  }

  /** Looks at about `count` more bytes. Returns whether there are others. */
  goOn(count: number): boolean {
    const {bytes} = this
    const end = Math.min(bytes.length, this.#at + count)
    let at = this.#at
    while (at < end) {
      // The commas between the elements of the list count.
      if (this.#depth > inList) at = this.#numbers.skip(at, end)
      const byte = bytes[at]
      if (byte === quote) at = this.#string(at)
      else if (byte === listBegin || byte === objectBegin) this.#begin(at, byte)
      else if (byte === listEnd || byte === objectEnd) this.#end(at)
      else if (byte === comma) this.#comma(at)
      at++
    }
    this.#at = at
    return at < bytes.length
  }

  #string(from: number): number {
    const to = endOfString(this.bytes, from)
    if (this.#depth === inBody && this.#isKeyNext) {
      this.#isKeyNext = false
      this.#key = String(parsed(this.bytes.subarray(from, to + 1), '')).toLowerCase()
    }
    return to
  }

  #begin(at: number, byte: number): void {
    if (++this.#depth > limits.depth.max) throw bindFault(tooDeep().message)
    this.#isKeyNext = this.#depth === inBody && byte === objectBegin
    const isWanted = this.#depth === inList && byte === listBegin && this.#key === this.wanted
    if (isWanted) this.#list = {from: at + 1, pieceFrom: at + 1, pieces: []}
  }

  #comma(at: number): void {
    if (this.#depth === inBody) this.#isKeyNext = true
    const list = this.#list
    if (this.#depth !== inList || list === null) return
    if (++this.#elements < pieceElementsMax && at - list.pieceFrom < this.pieceBytes) return
    this.#elements = 0
    list.pieces.push({from: list.pieceFrom, to: at})
    list.pieceFrom = at + 1
  }

  #end(at: number): void {
    const list = this.#list
    if (this.#depth-- !== inList || list === null) return
    const last = {from: list.pieceFrom, to: at}
    this.lists.push({from: list.from, to: at, pieces: [...list.pieces, last]})
    this.#list = null
    this.#key = ''
  }
}
