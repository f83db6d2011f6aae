/** How the hits in one field were found. */
export type SearchedBy = 'index' | 'scan' | 'index and scan'

/** An engine notes here how it searches a field. */
export class SearchNotes {
  #isScan = false
  /** The most candidates among which the index chose the hits; null if no index was used. */
  candidates: number | null = null

  indexed(candidates: number): void {
    this.candidates = Math.max(this.candidates ?? 0, candidates)
  }

  /** All documents that pass the filter were compared. */
  scanned(): void {
    this.#isScan = true
  }

  get by(): SearchedBy {
    return this.candidates === null ? 'scan' : this.#isScan ? 'index and scan' : 'index'
  }
}
