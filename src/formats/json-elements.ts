/**
 * Cuts JSON into the objects that stand one after the other, in a list, in lines or simply in a row, so that a file of any size can
 * be read. Inside an element, only brackets and strings are looked at; `JSON.parse` reads each one.
 *
 * Whatever else stands between the elements ends the reading: where a bracket is missing, nobody can tell which of the
 * following objects are rows, and which are parts of one.
 */
import {sentence, type Text} from '../entity/sentence.js'
import {type CodedError, misuse} from '../errors/coded-error.js'

/** What decides where an object ends. */
const landmark = /["{}[\]]/g
const nextElement = /[^\s,]/g
const endOfWord = /[\s,\]]/g
const scalar = /^(?:"|(?:null|true|false|-?\d[\d.eE+-]*)$)/

export interface Element {
  readonly text: string
  readonly line: number
}

export class JsonCutter {
  /** Begins with the element whose end is still to come. */
  #pending = ''
  /** The line where `#pending` begins. */
  #line = 1
  /** How far that element was looked at, and at which depth. */
  #scanned = 0
  #depth = 0
  #place: 'start' | 'in a list' | 'behind the list' | 'in a row' = 'start'

  constructor(private readonly path: string) {}

  /** The longest text that has no end yet. */
  get pendingCharacters(): number {
    return this.#pending.length
  }

  get hasList(): boolean {
    return this.#place === 'in a list' || this.#place === 'behind the list'
  }

  get line(): number {
    return this.#line
  }

  /** Errors: USAGE. */
  push(more: string): Element[] {
    this.#pending += more
    const found: Element[] = []
    for (;;) {
      this.#take(indexOf(nextElement, this.#pending, 0) ?? this.#pending.length)
      if (this.#pending === '') return found
      if (this.#place === 'behind the list') throw this.#damaged(sentence`there is text behind the end of the list`)
      if (this.#place === 'start') {
        if (!this.#begin()) return found
      } else if (this.#place === 'in a list' && this.#pending[0] === ']') {
        this.#place = 'behind the list'
        this.#take(1)
      } else {
        const end = /^[{[]/.test(this.#pending) ? this.#endOfBrackets() : this.#endOfScalar()
        if (end === null) return found
        found.push({line: this.#line, text: this.#take(end)})
      }
    }
  }

  /** Errors: USAGE unless the file may end here. */
  end(): void {
    if (this.#pending !== '') throw this.#damaged(sentence`the file is cut off, or what begins here is not closed`)
    if (this.#place === 'in a list') throw this.#damaged(sentence`the file ends before the end of its list`)
  }

  /** Returns false if the text does not tell yet. A list of numbers is one element, a vector. */
  #begin(): boolean {
    if (/^\[\s*$/.test(this.#pending)) return false
    this.#place = /^\[\s*[^\s\d-]/.test(this.#pending) ? 'in a list' : 'in a row'
    if (this.#place === 'in a list') this.#take(1)
    return true
  }

  #endOfBrackets(): number | null {
    const text = this.#pending
    for (let at = indexOf(landmark, text, this.#scanned); at !== null; at = indexOf(landmark, text, this.#scanned)) {
      const sign = text[at]
      const end = sign === '"' ? endOfString(text, at + 1) : at + 1
      if (end < 0) return null
      this.#scanned = end
      if (sign === '{' || sign === '[') this.#depth++
      else if (sign !== '"' && --this.#depth === 0) {
        this.#scanned = 0
        return end
      }
    }
    this.#scanned = text.length
    return null
  }

  /** A list may have other values than objects, each of which is a row to refuse. */
  #endOfScalar(): number | null {
    const text = this.#pending
    const end = text[0] === '"' ? endOfString(text, 1) : (indexOf(endOfWord, text, 0) ?? -1)
    const next = end < 0 ? null : indexOf(/\S/g, text, end)
    if (next === null && this.#place === 'in a list') return null
    const isElement =
      this.#place === 'in a list' && scalar.test(text.slice(0, end)) && /[,\]]/.test(text[next ?? 0] ?? '')
    if (isElement) return end
    throw this.#damaged(sentence`${text.slice(0, 30).split(/[\r\n]/)[0] ?? ''} stands outside an object`)
  }

  #take(length: number): string {
    const taken = this.#pending.slice(0, length)
    this.#pending = this.#pending.slice(length)
    for (let at = taken.indexOf('\n'); at >= 0; at = taken.indexOf('\n', at + 1)) this.#line++
    return taken
  }

  #damaged(fault: Text): CodedError {
    return misuse(
      sentence`${this.path} is not JSON: line ${this.#line}: ${fault}`,
      sentence`look there for a missing bracket or quote; if each line is one object, add --format jsonl`,
    )
  }
}

/** The members of an object in valid JSON, as they are written: each name with its quotes, and the position behind its colon. */
export function membersOf(object: string): {readonly name: string; readonly valueAt: number}[] {
  const members = []
  let depth = 0
  for (let at = indexOf(landmark, object, 0); at !== null;) {
    const sign = object[at]
    const end = sign === '"' ? endOfString(object, at + 1) : at + 1
    if (sign !== '"') depth += sign === '{' || sign === '[' ? 1 : -1
    else if (depth === 1) {
      let next = end
      while (object.charCodeAt(next) <= 0x20) next++
      if (object[next] === ':') members.push({name: object.slice(at, end), valueAt: next + 1})
    }
    at = indexOf(landmark, object, end)
  }
  return members
}

/** `sign` matches one character. */
function indexOf(sign: RegExp, text: string, from: number): number | null {
  sign.lastIndex = from
  return sign.test(text) ? sign.lastIndex - 1 : null
}

/** Returns the position after the closing quote, or -1. */
function endOfString(text: string, from: number): number {
  for (let end = text.indexOf('"', from); end >= 0; end = text.indexOf('"', end + 1)) {
    let backslashes = 0
    while (text[end - 1 - backslashes] === '\\') backslashes++
    if (backslashes % 2 === 0) return end + 1
  }
  return -1
}
