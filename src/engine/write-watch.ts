/**
 * Corrects reads for documents that are written while the read runs.
 *
 * zvec replaces a document by adding a new row and then marking the old one as deleted. A read on another thread may
 * choose its rows before the first step and check the marks after the second. It then finds neither row, and an
 * existing document is missing. Each read is therefore watched, and its result for a document that was written
 * meanwhile is replaced by the document as written.
 */
import type {StoredDocument} from '../entity/document.js'

/** After this many reads that writes left incomplete, the result of the last one is returned. */
const readsMax = 4

/** A read of the first items of an ordered list. */
export interface OrderedRead<Item> {
  /** Returns fewer than `count` items only if there are no more. */
  read(count: number): Promise<readonly Item[]>
  /** Returns the document's item, or null if the document does not belong to the list. Those after `last` are not needed. */
  itemOf(document: StoredDocument, last: Item | undefined): Item | null
  isOf(item: Item, written: Written): boolean
  compare(a: Item, b: Item): number
}

export class WriteWatch {
  readonly #running = new Set<Written>()

  upserted(documents: readonly StoredDocument[]): void {
    for (const written of this.#running) for (const document of documents) written.upserted(document)
  }

  deleted(ids: readonly string[]): void {
    for (const written of this.#running) for (const id of ids) written.deleted(id)
  }

  /** Returns the first `count` items of the list; each shows its document as it was at some time during the read. */
  async first<Item>(count: number, listing: OrderedRead<Item>): Promise<readonly Item[]> {
    for (let requested = count, reads = 1; ; reads++) {
      const {found, written} = await this.during(() => listing.read(requested))
      if (written.isEmpty) return found
      const isAll = found.length < requested || reads === readsMax
      const items = withWritten(found, written, isAll, listing).slice(0, count)
      if (items.length === count || isAll) return items
      requested += written.size
    }
  }

  /** Returns the result of a read, and the documents that were written meanwhile. */
  async during<T>(read: () => Promise<T>): Promise<{readonly found: T; readonly written: Written}> {
    const written = new Written()
    this.#running.add(written)
    try {
      return {found: await read(), written}
    } finally {
      this.#running.delete(written)
    }
  }
}

/** The documents that were written during a read, in their latest version. */
export class Written {
  readonly #documents = new Map<string, StoredDocument | null>()
  readonly #docids = new Set<number>()

  upserted(document: StoredDocument): void {
    this.#documents.set(document.id, document)
    this.#docids.add(document.docid)
  }

  deleted(id: string): void {
    this.#documents.set(id, null)
  }

  get isEmpty(): boolean {
    return this.#documents.size === 0
  }

  get size(): number {
    return this.#documents.size
  }

  has(id: string): boolean {
    return this.#documents.has(id)
  }

  hasDocid(docid: number): boolean {
    return this.#docids.has(docid)
  }

  /** Documents that still exist. */
  get documents(): StoredDocument[] {
    return [...this.#documents.values()].filter((document) => document !== null)
  }
}

/**
 * Replaces the items of written documents. If the read did not reach the end of the list, a written document that sorts
 * after its last item is left out, because items between the two may be missing.
 */
function withWritten<Item>(
  found: readonly Item[],
  written: Written,
  isAll: boolean,
  listing: OrderedRead<Item>,
): Item[] {
  const last = isAll ? undefined : found.at(-1)
  const current = written.documents.flatMap((document) => {
    const item = listing.itemOf(document, last)
    const isKnown = item !== null && (last === undefined || listing.compare(item, last) <= 0)
    return isKnown ? [item] : []
  })
  return [...found.filter((item) => !listing.isOf(item, written)), ...current].sort(listing.compare)
}
