/** The parts that hold an engine's documents at present. Every change here is synchronous, so a read sees all of it or nothing. */
import type {StoredDocument} from '../../entity/document.js'
import {nextRow} from '../bitmap.js'
import type {Rewritten} from './make-segment.js'
import type {Part, PartView, PlacedRow} from './part.js'
import type {EngineSchema} from './schema.js'
import {OpenSegment} from './segment.js'
import {Tail} from './tail.js'

export class PartList {
  #schema: EngineSchema
  /** The one part that takes new rows. */
  #tail: Tail
  /** Newest first, where a lookup by id most often ends. The list has one reference to each part. */
  #parts: readonly (Tail | OpenSegment)[]

  constructor(schema: EngineSchema, segments: readonly OpenSegment[]) {
    this.#schema = schema
    this.#tail = new Tail(schema)
    this.#parts = [this.#tail, ...segments]
  }

  get schema(): EngineSchema {
    return this.#schema
  }

  get isTailFull(): boolean {
    return this.#tail.isFull
  }

  /** The parts that have rows. */
  get all(): readonly Part[] {
    return this.#tail.count === 0 ? this.#parts.slice(1) : this.#parts
  }

  get segments(): readonly OpenSegment[] {
    return this.#parts.filter((part) => part instanceof OpenSegment)
  }

  noteSearch(): void {
    this.#tail.isSearched = true
  }

  useSchema(schema: EngineSchema): void {
    this.#schema = schema
    for (const part of this.#parts) part.useSchema(schema)
  }

  /** Returns the live row of a document. */
  find(id: string): PlacedRow | null {
    for (const part of this.#parts) {
      const row = part.rowOf(id)
      if (row >= 0 && !part.deletes.has(row)) return {part, row}
    }
    return null
  }

  /** Returns whether the document existed. */
  delete(id: string): boolean {
    const found = this.find(id)
    found?.part.deletes.add(found.row)
    return found !== null
  }

  upsert(document: StoredDocument): void {
    this.delete(document.id)
    this.#tail.append(document)
  }

  /** Begins a new tail and returns the former one, or null if that is empty. */
  seal(): Tail | null {
    const sealed = this.#tail
    if (sealed.count === 0) return null
    this.#tail = new Tail(this.#schema)
    this.#parts = [this.#tail, ...this.#parts]
    return sealed
  }

  /** Returns the parts with live rows as they are now. The caller releases each of them. */
  retainViews(): PartView[] {
    const views: PartView[] = []
    for (const part of this.#parts) if (part.liveCount > 0) views.push(part.retain().view())
    return views
  }

  /**
   * Puts segments in the place of the parts that they were written from, or only removes those. Rows that have died since
   * they were read die in the segments too.
   */
  replace(sources: readonly Part[], rewritten: readonly Rewritten[]): void {
    for (const {segment, newRows} of rewritten) {
      for (const [at, rows] of newRows.entries()) {
        const dead = sources[at]?.deletes.bitmap ?? new Uint32Array()
        for (let row = nextRow(dead, 0); row >= 0; row = nextRow(dead, row + 1)) {
          const newRow = rows[row] ?? -1
          if (newRow >= 0) segment.deletes.add(newRow)
        }
      }
      segment.useSchema(this.#schema)
    }
    const last = this.#parts.findLast((part) => sources.includes(part))
    this.#parts = this.#parts.flatMap((part) => {
      if (part === last) return rewritten.map(({segment}) => segment)
      return sources.includes(part) ? [] : [part]
    })
    for (const source of sources) source.release()
  }

  release(): void {
    for (const part of this.#parts) part.release()
  }
}
