/**
 * Measures documents as an answer has them, so that partition servers and routers agree on when one is too large. The
 * measure is close to the bytes of the JSON, and needs no JSON: numbers count as a fixed size.
 */
import {Buffer} from 'node:buffer'
import type {Document, FieldValue} from '../entity/document.js'
import {limits} from '../entity/limits.js'
import {type CodedError, isError, paramError} from '../errors/coded-error.js'

/** `-0.012345678` with its comma. */
export const vectorNumberBytes = 13
/** A date in quotes, which is longer than any number. */
const scalarBytes = 32
/** Anything that is more than one byte in JSON. */
const notPlain = /[^ !#-[\]-~]/
const tooLarge = 'the answer has more than'

export function documentBytes({id, fields, vectors}: Document): number {
  let bytes = '{"_id":},'.length + textBytes(id)
  for (const name in fields) bytes += name.length + 4 + valueBytes(fields[name] ?? null)
  for (const name in vectors) bytes += name.length + 6 + (vectors[name]?.length ?? 0) * vectorNumberBytes
  return bytes
}

function valueBytes(value: FieldValue): number {
  if (typeof value === 'string') return textBytes(value)
  if (typeof value === 'number') return Number.isSafeInteger(value) ? String(value).length : 24
  if (typeof value === 'bigint') return scalarBytes
  return value === null ? 'null'.length : value.reduce((sum, element) => sum + textBytes(element) + 1, 2)
}

function textBytes(text: string): number {
  return notPlain.test(text) ? Buffer.byteLength(JSON.stringify(text)) : text.length + 2
}

/** Counts the documents of one answer. A single document always fits, so that whatever is stored can be read. */
export class AnswerSize {
  #bytes = 0
  #documents = 0

  constructor(readonly bytesMax: number = limits.result.max) {}

  get bytesLeft(): number {
    return this.bytesMax - this.#bytes
  }

  /** Counts a document of this size if it fits. */
  admit(bytes: number): boolean {
    if (bytes > this.bytesLeft && this.#documents > 0) return false
    this.#bytes += bytes
    this.#documents++
    return true
  }

  /** Throws `answerTooLarge`. */
  add(documents: readonly Document[]): void {
    for (const document of documents) if (!this.admit(documentBytes(document))) throw answerTooLarge(this.bytesMax)
  }
}

export function answerTooLarge(bytesMax: number): CodedError {
  return paramError(
    `${tooLarge} ${bytesMax} bytes; ask for fewer documents or fields at once, or read them in pages with /document/scroll`,
  )
}

export function isAnswerTooLarge(thrown: unknown): boolean {
  return isError(thrown, 'PARAM_ERROR') && thrown.detail.startsWith(tooLarge)
}
