/**
 * Writes and reads the sorted words of a text index with their postings: the sections `words` and `groups` of
 * `text-format.ts`. Only the first word of each group is in memory, so that finding a word costs one read at most.
 */

import {firstReached} from '../../entity/first-at-least.js'
import type {BlockFile} from '../files/block-file.js'
import type {BlockFileWriter} from '../files/block-file-writer.js'
import type {PostingList} from './posting-list.js'
import {recentPostings} from './recent-postings.js'
import {type EncodedPostings, type PostingsPlace, readPostings} from './stored-postings.js'
import {TextCodeReader, TextCodeWriter} from './text-codes.js'
import {blockPostings, groupWords, textSections, wordsPageBytes} from './text-format.js'
import {WordPages} from './word-pages.js'

export interface WordPostings {
  readonly word: string
  readonly postings: PostingList
}

export class WordDictionaryWriter {
  readonly #groups = new TextCodeWriter()
  readonly #head = new TextCodeWriter()
  readonly #entries = new TextCodeWriter()
  #words = 0
  #word = ''
  #position = 0
  #groupPosition = 0

  constructor(private readonly writer: BlockFileWriter) {
    writer.begin(textSections.words, wordsPageBytes)
  }

  /** Words must come in ascending order. The caller drains the writer. */
  add(word: string, {count, skips, blocks}: EncodedPostings): void {
    if (this.#words === 0) this.#groups.word(word, '')
    this.#entries.word(word, this.#words === 0 ? word : this.#word)
    this.#entries.number(count)
    this.#entries.number(skips.length)
    this.#entries.number(blocks.length)
    this.#append(skips)
    this.#append(blocks)
    this.#word = word
    if (++this.#words === groupWords) this.#endGroup()
  }

  async finish(): Promise<void> {
    if (this.#words > 0) this.#endGroup()
    await this.writer.section(textSections.groups, this.#groups.take())
  }

  #endGroup(): void {
    this.#head.number(this.#position - this.#groupPosition)
    this.#groups.number(this.#position)
    this.#groups.number(this.#head.length + this.#entries.length)
    this.#append(this.#head.take())
    this.#append(this.#entries.take())
    this.#groupPosition = this.#position
    this.#words = 0
  }

  #append(bytes: Uint8Array): void {
    this.writer.append(bytes)
    this.#position += bytes.length
  }
}

/** The places of so many words with more than one block are kept, because most queries have some of them. */
const frequentWordsMax = 1_024

interface Group {
  readonly firstWord: string
  /** Of its dictionary. */
  readonly position: number
  readonly bytes: number
}

interface Entry extends PostingsPlace {
  readonly word: string
}

/** Every function throws DATA_CORRUPT for a file that makes no sense. */
export class WordDictionary {
  readonly #frequent = new Map<string, PostingsPlace>()

  private constructor(
    private readonly groups: readonly Group[],
    readonly pages: WordPages,
    private readonly lengths: Uint32Array,
  ) {}

  /** `lengths` has the length of the text of each row. */
  static async open(file: BlockFile, lengths: Uint32Array): Promise<WordDictionary> {
    const reader = new TextCodeReader(file.path, Buffer.from(await file.load(textSections.groups)))
    const groups: Group[] = []
    while (!reader.isDone) groups.push({firstWord: reader.word(''), position: reader.number(), bytes: reader.number()})
    return new WordDictionary(groups, new WordPages(file.disk, file.section(textSections.words)), lengths)
  }

  /** Returns null if no text has the word. */
  find(word: string): PostingsPlace | null {
    const known = this.#frequent.get(word)
    if (known !== undefined) return known
    const next = firstReached(this.groups.length, (at) => (this.groups[at]?.firstWord ?? '') > word)
    const group = next === 0 ? undefined : this.groups[next - 1]
    if (group === undefined) return null
    for (const entry of this.#entries(group, this.pages)) {
      if (entry.word < word) continue
      if (entry.word > word) break
      if (this.#frequent.size === frequentWordsMax) this.#frequent.clear()
      if (entry.count > blockPostings) this.#frequent.set(entry.word, entry)
      return entry
    }
    return null
  }

  postings(place: PostingsPlace): PostingList {
    return recentPostings(this.pages, place, this.lengths)
  }

  /** In ascending order. */
  *all(): Generator<WordPostings, undefined> {
    const dictionaries = this.pages.fork()
    for (const group of this.groups) {
      for (const entry of this.#entries(group, dictionaries))
        yield {word: entry.word, postings: readPostings(this.pages, entry, this.lengths)}
    }
  }

  *#entries(group: Group, pages: WordPages): Generator<Entry> {
    const reader = pages.read(group.position, group.bytes)
    let position = group.position - reader.number()
    let word = group.firstWord
    while (!reader.isDone) {
      word = reader.word(word)
      const entry = {word, position, count: reader.number(), skipsBytes: reader.number(), blocksBytes: reader.number()}
      if (entry.count > this.lengths.length) throw reader.damaged('a word is in more texts than there are')
      yield entry
      position += entry.skipsBytes + entry.blocksBytes
    }
  }
}
