import type {RowSet} from '../bitmap.js'
import type {FileSection} from '../files/block-file.js'
import type {Region} from '../runtime/runtime.js'
import type {PostingList} from './posting-list.js'
import type {PostingsPlace} from './stored-postings.js'

/** Limit on the different words of a query. */
export const wordsMax = 256
/** A stretch is the unit in which a search skips rows: so many, from a multiple of this number on. A window is one or more of them. */
export const stretchRows = 1024

/** The rows of a segment or a tail at the instant of a search. */
export interface TextRowsAtInstant {
  readonly rows: number
  /** Null if no row is deleted. */
  readonly live: RowSet | null
  id(row: number): string
}

/** What the live rows of a part add to the statistics. */
export interface TextCounts {
  readonly totalLength: number
  /** For each word of the query. */
  readonly containing: readonly number[]
}

/** What it takes to rank the rows of a segment or a tail for one query. Lists and lengths include deleted rows. */
export interface RankedTexts {
  /** What an error calls it. */
  readonly path: string
  /** The length of the text of each row. */
  readonly lengths: Uint32Array
  /** Whether kernels can read `lengths` where it is. */
  readonly isInArena: boolean
  /** Returns the list of a word of the query, by its place there; null if no text has it. */
  postings(word: number): PostingList | null
  hasLowerId(row: number, other: number): boolean
  /** Whether some row of the stretch that begins at `from` may have a lower id than `row`. */
  mayHaveLowerId(from: number, row: number): boolean
}

/** The `RankedTexts` of a segment, as plain data that any thread can search. */
export interface StoredTexts {
  readonly words: FileSection
  readonly rows: number
  /** u32: the length of each row, the rank of each row's id, and the lowest such rank in each stretch. */
  readonly resident: Region
  /** For each word of the query. */
  readonly places: readonly (PostingsPlace | null)[]
}

/** What one search sees of a segment or a tail. */
export interface SearchedTexts extends Pick<RankedTexts, 'postings'> {
  /** Those of a segment are stored. */
  readonly texts: RankedTexts | StoredTexts
  counts(): Promise<TextCounts>
}
