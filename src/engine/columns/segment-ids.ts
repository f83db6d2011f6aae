/** The ids and docids of a segment. They are in memory, in the arrays that the file has, so opening only reads them. */

import {firstAtLeast} from '../../entity/first-at-least.js'
import {assert} from '../../errors/assert.js'
import type {BlockFile} from '../files/block-file.js'
import type {BlockFileWriter} from '../files/block-file-writer.js'
import {damagedFile} from '../files/block-format.js'
import type {TaskPause} from '../runtime/runtime.js'
import {narrowestArray, sectionOfItems} from './column-format.js'
import type {DocumentRows} from './column-spec.js'
import {Dictionary, DictionaryBuilder, isAbridged} from './dictionary.js'
import {TextValues, writeTextValues} from './text-values.js'

const stepRows = 2048

export async function writeIds(writer: BlockFileWriter, rows: DocumentRows, pause: TaskPause): Promise<void> {
  const {count} = rows
  const docids = new Float64Array(count)
  const ids = new DictionaryBuilder(count)
  let hasAbridged = false
  for (let row = 0; row < count; row++) {
    const id = rows.id(row)
    assert(ids.add(id) === row, 'an id occurs once in a segment')
    hasAbridged ||= isAbridged(id)
    docids[row] = rows.docid(row)
    if (row % stepRows === stepRows - 1) await pause()
  }
  assert(areDocids(docids), 'the rows of a segment are in the order of their docids')
  await writer.section('docid', narrowestArray(docids))
  await ids.finish().write(writer, 'id')
  if (!hasAbridged) return
  const abridgedAt = (row: number) => {
    const id = rows.id(row)
    return isAbridged(id) ? id : null
  }
  await writeTextValues(writer, {prefix: 'id', encoding: 'text', count}, abridgedAt, pause)
}

export class SegmentIds {
  #abridged: TextValues | null = null

  private constructor(
    private readonly file: BlockFile,
    private readonly ids: Dictionary,
    private readonly docids: Uint32Array | Float64Array,
  ) {}

  /** Errors: DATA_CORRUPT. */
  static async open(file: BlockFile): Promise<SegmentIds> {
    const contents: ArrayBuffer[] = []
    for (const section of Dictionary.sections('id')) contents.push(await file.load(section))
    const ids = Dictionary.from(file, contents)
    const {bytes} = sectionOfItems(file, 'docid', ids.count, 4, 8)
    const docids = bytes === 4 * ids.count ? new Uint32Array(ids.count) : new Float64Array(ids.count)
    await file.loadInto('docid', docids)
    if (!areDocids(docids)) throw damagedFile(file.path, 'its docids do not ascend')
    return new SegmentIds(file, ids, docids)
  }

  get count(): number {
    return this.docids.length
  }

  docid(row: number): number {
    const docid = this.docids[row]
    assert(docid !== undefined, 'the segment has the row')
    return docid
  }

  id(row: number): string {
    assert(row >= 0 && row < this.count, 'the segment has the row')
    const key = this.ids.key(row)
    if (!isAbridged(key)) return key
    this.#abridged ??= new TextValues(this.file, 'id', this.count)
    return this.#abridged.text(row)
  }

  /** Returns -1 if the segment does not have the id. It does not touch the disk. */
  rowOf(id: string): number {
    return this.ids.find(id)
  }

  /** Returns the first row with this docid or a higher one; `count` if there is none. */
  firstRowFrom(docid: number): number {
    return firstAtLeast(this.docids, docid)
  }
}

function areDocids(docids: Uint32Array | Float64Array): boolean {
  let former = -1
  for (let row = 0; row < docids.length; row++) {
    const docid = docids[row] ?? -1
    if (!Number.isSafeInteger(docid) || docid <= former) return false
    former = docid
  }
  return true
}
