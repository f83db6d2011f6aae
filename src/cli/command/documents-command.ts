import type {DocumentSchema} from '../../admin/topics/documents/document-schema.js'
import type {OpenSpace} from '../../admin/topics/documents/open-space.js'
import type {DocumentRecord, Selection} from '../../admin/topics/documents/read-documents.js'
import type {ModelOptions} from '../../admin/topics/documents/text/model.js'
import {spaceNamed} from '../../admin/topics/entities/space-row.js'
import {sentence, type Text} from '../../entity/sentence.js'
import {misuse} from '../../errors/coded-error.js'
import {list} from '../flags/global-flags.js'
import {notify} from '../output/output.js'
import type {PresentOptions} from '../output/present.js'
import type {Result} from '../output/view.js'
import {string as arg} from '../parameters/args.js'
import {boolean, string} from '../parameters/flags.js'
import type {Parameters} from '../parameters/usual-line.js'
import {documentView} from '../views/documents-view.js'
import {BaseCommand} from './base-command.js'

export const spaceArg = arg({description: 'DB/SPACE', required: true})
export const filterFlag = string({
  helpValue: 'EXPR',
  description: 'only documents that match, for example: price < 50 && tag in ["a", "b"]',
})
export const fieldFlags = {
  fields: list({description: 'fields to show; all but vectors by default'}),
  vectors: boolean({description: 'show vectors, too'}),
}

type SelectionFlags = {filter?: string | undefined; fields?: readonly string[] | undefined; vectors?: boolean}

/** Refuses global output flags where they look as if they chose the documents to change. Errors: USAGE. */
export function refuseFlags(typed: ReadonlySet<string>, names: readonly ('filter' | 'limit')[]): void {
  const name = names.find((one) => typed.has(one))
  if (name !== undefined) throw misuse(sentence`--${name} does not choose what this command changes`)
}

/** A command that works on the documents of one space. The cluster applies its `--filter` and `--limit`, not the output. */
export abstract class DocumentsCommand<C extends Parameters> extends BaseCommand<C> {
  protected readonly selectsInCluster: boolean = true

  protected override get presentation(): PresentOptions {
    return this.selectsInCluster ? {...super.presentation, filter: null, limit: null} : super.presentation
  }

  protected async open(space: string): Promise<OpenSpace> {
    const {openSpace} = await import('../../admin/topics/documents/open-space.js')
    return openSpace(this.session, spaceNamed(space))
  }

  protected async selection(schema: DocumentSchema, flags: SelectionFlags): Promise<Selection> {
    const {filter, fields, vectors = false} = flags
    const filters =
      filter === undefined ? null : (await import('../flags/documents-filter.js')).documentFilter(filter, schema)
    return {filters, fields: fields ?? null, hasVectors: vectors}
  }

  protected get modelOptions(): ModelOptions {
    const {env, environment, session, words} = this
    return {env, environment, signal: session.signal, isPatient: false, onNote: (note) => notify(words.translate(note))}
  }

  protected documents(rows: readonly DocumentRecord[], warnings: readonly Text[] = []): Result<unknown> {
    return {rows, source: null, warnings, view: documentView(rows, this.presentation.format)}
  }
}
