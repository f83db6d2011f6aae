import {setFlagsFromString} from 'node:v8'
import type {MasterCalls} from '../../src/admin/session/master-calls.js'
import {creationFor} from '../../src/admin/topics/documents/create-for-file.js'
import {type DocumentSchema, documentSchema} from '../../src/admin/topics/documents/document-schema.js'
import {importFile, previewFile} from '../../src/admin/topics/documents/import-file.js'
import type {ImportOptions} from '../../src/admin/topics/documents/import-options.js'
import {type ImportedFile, importTotals} from '../../src/admin/topics/documents/import-totals.js'
import {type OpenedFile, openFile} from '../../src/admin/topics/documents/opened-file.js'
import {routerCalls, routerUrls} from '../../src/admin/topics/documents/router-calls.js'
import {requestPlan, sendRequests} from '../../src/admin/topics/entities/master-request.js'
import {type SpaceName, spaceNamed} from '../../src/admin/topics/entities/space-row.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {refuseFlags} from '../../src/cli/command/documents-command.js'
import {list} from '../../src/cli/flags/global-flags.js'
import {DocumentsProgress, refusedText} from '../../src/cli/output/documents-progress.js'
import {notify} from '../../src/cli/output/output.js'
import type {PresentOptions} from '../../src/cli/output/present.js'
import {type Result, shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean, string as text} from '../../src/cli/parameters/flags.js'
import {documentView, importView} from '../../src/cli/views/documents-view.js'
import {sentence} from '../../src/entity/sentence.js'
import {shellWord} from '../../src/entity/shell-word.js'
import {CodedError} from '../../src/errors/coded-error.js'
import {type FileFormat, fileFormats} from '../../src/formats/row-source.js'

export default class DocumentsImport extends BaseCommand<typeof DocumentsImport> {
  static override strict = false
  static override summary = 'Write the rows of files as documents into a space.'
  static override description =
    `Reads CSV, TSV, JSON, JSON Lines, Parquet, .npy, .fvecs and .ivecs, also gzipped; - is the standard input. Columns go to the fields of the same name, and a column id or _id to the id of the document. --create proposes a space for the file, and creates it after a confirmation.

--limit 100 imports the first 100 rows, to try it.

Of rows with the same id the last one wins, and the earlier ones count as REPLACED.

A row that cannot be written does not stop the others: it is reported, and kept in FILE.rejected.jsonl. Exit code 8 if there are such rows. An import that was interrupted goes on with --resume.`
  static override examples = [
    '<%= config.bin %> documents import products.csv --into shop/products --create',
    '<%= config.bin %> documents import products.csv --into shop/products --map id=sku,vector=embedding --skip notes',
    '<%= config.bin %> documents import products.csv --into shop/products --vectors embeddings.npy',
    'zcat products.jsonl.gz | <%= config.bin %> documents import - --into shop/products',
  ]
  static override args = {file: string({description: 'files to import, or - for the standard input', required: true})}
  static override flags = {
    into: text({description: 'space that gets the documents', helpValue: 'DB/SPACE'}),
    create: boolean({description: 'create the space, with fields for the columns of the first file'}),
    map: list({description: 'columns that have another name than their field', helpValue: 'FIELD=COLUMN,…'}),
    skip: list({description: "columns to leave out; '*' for all that are no fields", helpValue: 'COLUMN,…'}),
    vectors: text({description: 'file with one vector for each row', helpValue: '[FIELD=]FILE'}),
    'row-ids': boolean({description: 'use the number of each row, from 0, as the id of its document'}),
    resume: boolean({description: 'continue an import that was interrupted'}),
    format: text({
      options: [...fileFormats],
      description: 'format, if the name of the file does not tell',
      helpValue: 'FORMAT',
    }),
    encoding: text({description: 'encoding, if it is neither UTF-8 nor UTF-16: gbk, windows-1252', helpValue: 'NAME'}),
    delimiter: text({description: 'sign between the columns of a CSV file', helpValue: 'SIGN'}),
    names: list({description: 'names of the columns, for a CSV file without a header', helpValue: 'A,B,…'}),
    decimal: text({options: ['.', ','], description: 'decimal sign of numbers such as 1,234', helpValue: '.|,'}),
    dates: text({
      options: ['dmy', 'mdy'],
      description: 'order of day and month in dates such as 01/02/2024',
      helpValue: 'dmy|mdy',
    }),
  }

  /** `--limit` is the number of rows to import. */
  protected override get presentation(): PresentOptions {
    return {...super.presentation, limit: null}
  }

  async run(): Promise<Result<unknown>> {
    refuseFlags(this.typedFlags, ['filter'])
    const files = this.argvWords
    const into = this.#into(files)
    if (files.includes('-')) this.#checkInput()
    // Rows are garbage as soon as they are sent. By default, the heap grows to several times their size before it is cleared.
    setFlagsFromString('--heap-growing-percent=30')
    const progress = new DocumentsProgress(this.env.clock, this.words.translate)
    try {
      return await this.#importAll(files, into, progress)
    } finally {
      progress.end()
    }
  }

  async #importAll(files: readonly string[], into: SpaceName, watcher: DocumentsProgress): Promise<Result<unknown>> {
    const given = this.#options()
    const routers = await routerUrls(this.session)
    const calls = await routerCalls(this.session, routers)
    const imported: ImportedFile[] = []
    for (const [index, path] of files.entries()) {
      const {limit} = this.globals
      const rowsMax = limit === undefined ? null : limit - imported.reduce((sum, {rows}) => sum + rows, 0)
      if (rowsMax === 0 && index > 0) break
      const options = {...given, rowsMax}
      const file = await openFile(this.env, path, options.reading, process.stdin)
      try {
        if (index === 0 && (await this.#isToCreate(calls, into))) {
          const {space, requests} = await creationFor(this.session, calls, {file, into, options})
          for (const {name, type, dimension, nullable, index: own} of space.fields) {
            const metric = own?.params?.metric_type ?? ''
            notify(
              `  ${[name, type, dimension, nullable && 'nullable', own === undefined ? '' : `index ${own.type}`, metric].filter((part) => part !== undefined && part !== '').join('  ')}`,
            )
          }
          const created = await this.carryOut(requestPlan(requests), async (writer) =>
            shown(await sendRequests(this.session, writer, requests), importView as never),
          )
          if (this.globals['dry-run']) return created
        }
        const schema = await documentSchema(calls, into)
        // refuses a read-only context, and is null on a dry run
        if ((await this.session.writer()) === null) return await this.#preview(file, schema, options)
        const work = () => importFile(this.session, {file, schema, options, watcher, routers, isFirst: index === 0})
        imported.push(await this.#withoutDefaultTimeout(work))
      } finally {
        await file.close()
      }
    }
    const totals = await this.#withoutDefaultTimeout(() => importTotals(this.env.disk, imported))
    const replaced = totals.rows.reduce((sum, row) => sum + row.replaced, 0)
    if (replaced === 0) return shown(totals, importView)
    const footnote = sentence`rows replaced by a later one with the same id: ${replaced}; if each row is a document of its own, name another column with --map id=COLUMN`
    return {...shown(totals, importView), footnote}
  }

  /** Work that grows with the file has a time limit only if one was typed. */
  #withoutDefaultTimeout<T>(work: () => Promise<T>): Promise<T> {
    return this.typedFlags.has('timeout') ? work() : this.session.onItsOwnTime(work)
  }

  /** An import that was interrupted may have created the space already. */
  async #isToCreate(calls: MasterCalls, into: SpaceName): Promise<boolean> {
    const {create, resume} = this.flags
    if (!create || !resume) return create
    return (await documentSchema(calls, into).catch(() => null)) === null
  }

  /** The first rows as documents. */
  async #preview(file: OpenedFile, schema: DocumentSchema, options: ImportOptions): Promise<Result<unknown>> {
    const {documents, faults} = await previewFile(this.session, {file, schema, options})
    const warnings = faults.map((fault) => refusedText(fault, file.path, file.source.hasLines))
    notify(this.words.planned)
    return shown({rows: documents, source: null, warnings}, documentView(documents, this.presentation.format))
  }

  #into(files: readonly string[]): SpaceName {
    if (this.flags.into !== undefined) return spaceNamed(this.flags.into)
    throw new CodedError('USAGE', sentence`--into is missing: the space that gets the documents`, {
      hint: sentence`example: vearchctl documents import ${files.map(shellWord).join(' ')} --into shop/products --create`,
    })
  }

  #checkInput(): void {
    if (process.stdin.isTTY !== true) return
    throw new CodedError('USAGE', sentence`nothing is piped into the command`, {
      hint: sentence`example: zcat FILE.gz | vearchctl documents import - --into DB/SPACE`,
    })
  }

  #options(): Omit<ImportOptions, 'rowsMax'> {
    const {map = [], skip = [], vectors, decimal, dates, resume, format, encoding, delimiter, names} = this.flags
    const [, field, path = ''] = /^(?:([^=/]+)=)?(.*)$/s.exec(vectors ?? '') ?? []
    return {
      reading: {
        format: (format as FileFormat | undefined) ?? null,
        encoding: encoding ?? null,
        delimiter: delimiter === undefined ? null : delimiter.replace(/^(?:\\t|tab)$/, '\t'),
        names: names ?? null,
        hasFormulaGuard: !this.globals['no-formula-guard'],
      },
      map: new Map(map.map(fieldAndColumn)),
      skip,
      vectors: vectors === undefined ? null : {path, field: field ?? null},
      decimal: decimal === undefined ? null : decimal === ',' ? ',' : '.',
      dates: dates === undefined ? null : dates === 'dmy' ? 'dmy' : 'mdy',
      usesRowNumbers: this.flags['row-ids'],
      resume,
      startsAgain: (this.globals.force ?? []).includes('unfinished'),
    }
  }
}

function fieldAndColumn(pair: string): readonly [string, string] {
  const [, field, column] = /^([^=]+)=(.+)$/s.exec(pair) ?? []
  if (field !== undefined && column !== undefined) return [field, column]
  throw new CodedError('USAGE', sentence`--map ${pair} has no column`, {hint: sentence`write --map FIELD=COLUMN`})
}
