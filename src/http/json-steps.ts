/**
 * Parses a large body in steps, between which others are answered. It only finds the commas at which a long list or object
 * can be cut; the pieces are parsed, and so checked, as small bodies are.
 */
import {Buffer} from 'node:buffer'
import {limits} from '../entity/limits.js'
import {parseJsonBody} from './json-body.js'
import {comma, endOfString, listBegin, listEnd, objectBegin, objectEnd, quote, tooDeep} from './json-depth.js'

/** A body or a piece of this size is parsed in about a millisecond. */
export const stepBytes = 64 * 1024
const space = 0x20

/** A list or an object whose end has not been reached. */
interface Open {
  readonly begin: number
  /** Where the members begin that are not parsed yet, and where the last of them begins. */
  from: number
  memberFrom: number
  commas: number
  /** The members so far; null until it is cut. */
  value: object | null
  /** The value of the last member, if that was cut itself. */
  inner: Inner | null
}

interface Inner {
  readonly begin: number
  readonly end: number
  readonly value: object
}

/** Waits for `turn` before each step. Throws SyntaxError. */
export async function parseInSteps(bytes: Buffer, turn: () => Promise<void>, pieceBytes = stepBytes): Promise<unknown> {
  const parser = new PieceParser(bytes, pieceBytes)
  do await turn()
  while (parser.goOn())
  return parser.value()
}

class PieceParser {
  readonly #open: Open[] = []
  #outermost: Inner | null = null
  #at = 0
  #containers = 0

  constructor(
    private readonly bytes: Buffer,
    private readonly pieceBytes: number,
  ) {}

  /** Reads about one piece. Returns whether there are more. */
  goOn(): boolean {
    const {bytes} = this
    const end = Math.min(bytes.length, this.#at + this.pieceBytes)
    let at = this.#at
    for (; at < end; at++) {
      const byte = bytes[at]
      if (byte === space) continue
      if (byte === quote) at = endOfString(bytes, at)
      else if (byte === comma) this.#comma(at)
      else if (byte === listBegin || byte === objectBegin) this.#begin(at)
      else if (byte === listEnd || byte === objectEnd) this.#end(at)
    }
    this.#at = at
    return at < bytes.length
  }

  value(): unknown {
    if (this.#open.length > 0) throw new SyntaxError('Unexpected end of JSON input')
    const whole = parseJsonBody(this.#without(this.#outermost, 0, this.bytes.length))
    return this.#outermost?.value ?? whole
  }

  #begin(at: number): void {
    if (this.#open.length === limits.depth.max) throw tooDeep()
    if (++this.#containers > limits.containers.max)
      throw new SyntaxError(`there are more than ${limits.containers.max} lists and objects`)
    this.#open.push({begin: at, from: at + 1, memberFrom: at + 1, commas: 0, value: null, inner: null})
  }

  #comma(at: number): void {
    const open = this.#open.at(-1)
    if (open === undefined) return
    // Listing the keys of a larger object would block the thread, and that cannot be done in steps.
    if (++open.commas === limits.keys.max && this.bytes[open.begin] === objectBegin)
      throw new SyntaxError(`an object has more than ${limits.keys.max} keys`)
    if (open.inner !== null || at - open.from >= this.pieceBytes) this.#cut(open, at)
    open.memberFrom = at + 1
  }

  #end(at: number): void {
    const open = this.#open.pop()
    if (open === undefined || this.bytes[at] !== this.#endOf(open)) throw this.#unexpected(at)
    if (open.value === null && open.inner === null) return
    const inner = {begin: open.begin, end: at + 1, value: this.#cut(open, at)}
    const outer = this.#open.at(-1)
    if ((outer === undefined ? this.#outermost : outer.inner) !== null) throw this.#unexpected(open.begin)
    if (outer === undefined) this.#outermost = inner
    else {
      if (outer.from < outer.memberFrom) this.#cut(outer, outer.memberFrom - 1)
      outer.inner = inner
    }
  }

  /** Parses the members before `to`, and returns all so far. With `inner` there is one of them. */
  #cut(open: Open, to: number): object {
    const {inner} = open
    const piece = this.#parsed(open, to)
    const members: readonly unknown[] = Array.isArray(piece) ? piece : Object.keys(piece)
    if (members.length === 0) throw this.#unexpected(to)
    const value = open.value ?? (Array.isArray(piece) ? [] : {})
    if (Array.isArray(value)) for (const element of members) value.push(inner?.value ?? element)
    else for (const [key, member] of Object.entries(piece)) setOwn(value, key, inner?.value ?? member)
    Object.assign(open, {value, from: to + 1, inner: null})
    return value
  }

  #parsed(open: Open, to: number): object {
    const {begin, from, inner} = open
    const members = this.#without(inner, from, to)
    try {
      return parseJsonBody(
        Buffer.concat([this.bytes.subarray(begin, begin + 1), members, Buffer.of(this.#endOf(open))]),
      ) as object
    } catch (thrown) {
      throw new SyntaxError(`${(thrown as Error).message}, counted from byte ${from - 1} of the body`)
    }
  }

  /** These bytes, with an empty list in the place of a value that is parsed already. */
  #without(inner: Inner | null, from: number, to: number): Buffer {
    const {bytes} = this
    if (inner === null) return bytes.subarray(from, to)
    return Buffer.concat([bytes.subarray(from, inner.begin), Buffer.from('[]'), bytes.subarray(inner.end, to)])
  }

  #endOf({begin}: Open): number {
    return this.bytes[begin] === listBegin ? listEnd : objectEnd
  }

  #unexpected(at: number): SyntaxError {
    return new SyntaxError(`Unexpected '${this.bytes.toString('latin1', at, at + 1)}' at byte ${at} of the body`)
  }
}

/** An assignment would take the key `__proto__` for the prototype. */
function setOwn(object: object, key: string, value: unknown): void {
  Object.defineProperty(object, key, {value, enumerable: true, writable: true, configurable: true})
}
