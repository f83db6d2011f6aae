/** How the hits in one field were found. */
export type SearchedBy = 'index' | 'scan' | 'index and scan'

/** An engine notes here how it searches a field. */
export class SearchNotes {
  #isByIndex = false
  #isScan = false
  /** The most candidates among which the index chose the hits; null if the engine does not say. */
  candidates: number | null = null

  indexed(candidates: number | null): void {
    this.#isByIndex = true
    if (candidates !== null) this.candidates = Math.max(this.candidates ?? 0, candidates)
  }

  /** All documents that pass the filter were compared. */
  scanned(): void {
    this.#isScan = true
  }

  get by(): SearchedBy {
    return this.#isByIndex ? (this.#isScan ? 'index and scan' : 'index') : 'scan'
  }
}
