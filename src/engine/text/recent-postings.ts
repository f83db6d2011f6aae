/**
 * The lists of frequent words that this thread has read. Most queries have some of them, and reading one and its skips takes
 * longer than searching it. A file never changes, so no entry becomes wrong.
 */
import {windowBytesMax} from '../columns/section-reader.js'
import type {FileSection} from '../files/block-file.js'
import type {PostingList} from './posting-list.js'
import {type PostingsPlace, readPostings} from './stored-postings.js'
import {blockPostings, wordsPageBytes} from './text-format.js'
import type {WordPages} from './word-pages.js'

/** All are forgotten when they have more. */
const bytesMax = 4 * 1024 * 1024
/** The memory that a byte of skips takes when it is decoded. */
const bytesOfSkipByte = 8

/** By their position in the section. */
let lists = new WeakMap<FileSection, Map<number, PostingList>>()
let bytes = 0

/** As `readPostings`. */
export function recentPostings(pages: WordPages, place: PostingsPlace, lengths: Uint32Array): PostingList {
  if (place.count <= blockPostings) return readPostings(pages, place, lengths)
  const known = lists.get(pages.section)?.get(place.position)
  if (known !== undefined) return known
  const list = readPostings(pages, place, lengths)
  const {skipsBytes, blocksBytes} = place
  const size = bytesOfSkipByte * skipsBytes + Math.min(skipsBytes + blocksBytes, windowBytesMax) + 2 * wordsPageBytes
  if (bytes + size > bytesMax) [lists, bytes] = [new WeakMap(), 0]
  bytes += size
  lists.set(pages.section, (lists.get(pages.section) ?? new Map()).set(place.position, list))
  return list
}
