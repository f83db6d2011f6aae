import {exportFile} from '../../src/admin/topics/documents/export-file.js'
import {DocumentsCommand, filterFlag, spaceArg} from '../../src/cli/command/documents-command.js'
import {list} from '../../src/cli/flags/global-flags.js'
import {TransferLine} from '../../src/cli/output/transfer-line.js'
import {shownRows} from '../../src/cli/output/view.js'
import {boolean, string} from '../../src/cli/parameters/flags.js'
import {exportView} from '../../src/cli/views/documents-view.js'
import {sentence} from '../../src/entity/sentence.js'
import {shellWord} from '../../src/entity/shell-word.js'
import {misuse} from '../../src/errors/coded-error.js'
import {type FileFormat, fileFormats} from '../../src/formats/row-source.js'

export default class DocumentsExport extends DocumentsCommand<typeof DocumentsExport> {
  static override summary = 'Write all documents of a space, or those that match a filter, to a file.'
  static override description =
    'The name of the file tells its format: .csv, .tsv, .json, .jsonl or .parquet, also with .gz or .zst. Importing it gives the same documents. An export that was interrupted goes on with --resume.'
  static override examples = [
    '<%= config.bin %> documents export shop/products --to products.parquet',
    `<%= config.bin %> documents export shop/products --to cheap.csv.gz --filter 'price < 50'`,
    '<%= config.bin %> documents export shop/products --to products.csv --vectors products.npy',
  ]
  static override args = {space: spaceArg}
  static override flags = {
    to: string({description: 'file to write', helpValue: 'FILE'}),
    filter: filterFlag,
    fields: list({description: 'fields to export; all by default'}),
    vectors: string({description: 'write the vectors to this file: .npy, .fvecs or .ivecs', helpValue: 'FILE'}),
    format: string({
      options: fileFormats.filter((format) => format !== 'xlsx' && format !== 'npz'),
      description: 'format, if the name of the file does not tell',
      helpValue: 'FORMAT',
    }),
    resume: boolean({description: 'continue an export that was interrupted'}),
  }

  async run() {
    const {space} = this.args
    const {to: path, format = null, vectors: vectorsPath = null, fields = null, resume} = this.flags
    if (path === undefined) {
      throw misuse(
        sentence`--to is missing: the file to write`,
        sentence`example: vearchctl documents export ${shellWord(space)} --to ${space.replace(/^.*\//, '')}.jsonl`,
      )
    }
    const opened = await this.open(space)
    const {schema} = opened
    const {filters} = await this.selection(schema, {filter: this.flags.filter})
    const line = new TransferLine(this.env.clock)
    const {limit} = this.globals
    const total = filters === null ? (limit ?? schema.documents) : null
    const options = {
      ...{path, vectorsPath, filters, fields, resume, format: format as FileFormat | null, limit},
      guardsFormulas: !this.globals['no-formula-guard'],
      startsAgain: (this.globals.force ?? []).includes('unfinished'),
      onProgress: (documents: number) =>
        line.show({
          name: path,
          done: documents,
          unit: 'documents',
          share: total === null ? null : Math.min(1, documents / Math.max(1, total)),
        }),
    }
    try {
      const row = await this.session.withoutDefaultTimeout(() => exportFile(this.session, opened, options))
      return shownRows([row], exportView)
    } finally {
      line.end()
    }
  }
}
