/**
 * Writes rows with the same id in the order of the file, while other batches are in flight at the same time.
 *
 * A batch waits for the earlier ones that have one of its ids. No request has an id twice, because a router gives all documents
 * with one id the result of the last.
 */
import type {BuiltDocument} from './document-builder.js'
import type {RefusedDocument, UpsertCalls} from './upsert-calls.js'

export class OrderedUpserts {
  /** The last batch in flight that has an id. */
  readonly #lastById = new Map<string, Promise<unknown>>()

  constructor(private readonly calls: Pick<UpsertCalls, 'upsert'>) {}

  /** To be called in the order of the file. Errors: those of `UpsertCalls`, also from a batch that this one waits for. */
  async upsert(documents: readonly BuiltDocument[]): Promise<RefusedDocument[]> {
    const earlier = new Set(documents.map(({id}) => this.#lastById.get(id)))
    const work = Promise.all(earlier).then(() => this.#inRounds(documents))
    for (const {id} of documents) this.#lastById.set(id, work)
    const refused = await work
    for (const {id} of documents) if (this.#lastById.get(id) === work) this.#lastById.delete(id)
    return refused
  }

  async #inRounds(documents: readonly BuiltDocument[]): Promise<RefusedDocument[]> {
    const waiting = Map.groupBy(documents, ({id}) => id)
    const refused: RefusedDocument[] = []
    while (waiting.size > 0) {
      const round = [...waiting.values()].flatMap((rows) => rows[lastAlike(rows)] ?? [])
      const answered = await this.calls.upsert(round)
      refused.push(...answered)
      const refusedIds = new Set(answered.map(({document}) => document.id))
      for (const [id, rows] of waiting) {
        const sent = lastAlike(rows)
        if (refusedIds.has(id)) rows.splice(sent, 1)
        else rows.splice(0, sent + 1)
        if (rows.length === 0) waiting.delete(id)
      }
    }
    return refused
  }
}

/** Of the first rows that set the same fields of the same document, the last leaves nothing of the others: only it is sent. */
function lastAlike(rows: readonly BuiltDocument[]): number {
  const other = rows.findIndex(({key, fields}) => key !== rows[0]?.key || fields !== rows[0]?.fields)
  return (other < 0 ? rows.length : other) - 1
}
