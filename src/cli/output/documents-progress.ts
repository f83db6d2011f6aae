/** Tells on stderr how far an import is, and which rows were refused. */

import type {RowFault} from '../../admin/topics/documents/document-builder.js'
import type {ImportProgress, ImportWatcher} from '../../admin/topics/documents/import-file.js'
import type {RefusedRow} from '../../admin/topics/documents/import-ledger.js'
import {joined, sentence, shortened, type Text} from '../../entity/sentence.js'
import type {Clock} from '../../env/clock.js'
import type {Words} from '../words.js'
import {notify, notifyWarning} from './output.js'
import {cellText} from './render.js'
import {TransferLine} from './transfer-line.js'

/** The others are in the file of refused rows. */
const refusedShownMax = 10
const valueCharactersMax = 60

export class DocumentsProgress implements ImportWatcher {
  readonly #line: TransferLine
  #refused = 0
  #waits = ''

  constructor(
    clock: Clock,
    private readonly words: Words,
  ) {
    this.#line = new TransferLine(clock)
  }

  onProgress({file, rows, share}: ImportProgress): void {
    this.#waits = ''
    this.#line.show({name: file, done: rows, unit: 'rows', share})
  }

  onRefused(row: RefusedRow, file: string, hasLines: boolean): void {
    if (++this.#refused > refusedShownMax) return
    this.end()
    notify(this.words.translate(refusedText(row, file, hasLines)))
    if (this.#refused < refusedShownMax) return
    notify(
      this.words.translate(sentence`further refused rows are only counted; all are in ${`${file}.rejected.jsonl`}`),
    )
  }

  onDoubt(cell: RowFault, file: string, hasLines: boolean): void {
    this.end()
    notifyWarning(this.words, sentence`${refusedText(cell, file, hasLines)}; later rows may have more of these`)
  }

  onWait(reason: string): void {
    if (this.#waits === reason) return
    this.#waits = reason
    this.end()
    notify(this.words.translate(sentence`waiting for the cluster: ${reason}`))
  }

  end(): void {
    this.#line.end()
  }
}

/** `products.csv, line 7: price 12 Euro: it is not a number`. */
export function refusedText({place, field, value, reason}: RowFault, file: string, hasLines: boolean): Text {
  const shown = shortened(cellText(value, ''), valueCharactersMax)
  const where = hasLines ? sentence`${file}, line ${place}` : sentence`${file}, row ${place}`
  return field === null ? joined([where, reason], ': ') : joined([where, `${field} ${shown}`.trimEnd(), reason], ': ')
}
