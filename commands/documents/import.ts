import {resolve} from 'node:path'
import {setFlagsFromString} from 'node:v8'
import {counted} from '../../src/admin/messages/message.js'
import {proposal} from '../../src/admin/session/changes/proposal.js'
import type {MasterCalls} from '../../src/admin/session/master-calls.js'
import {deleteByIds} from '../../src/admin/topics/documents/change-documents.js'
import {idColumn, withPaths} from '../../src/admin/topics/documents/column-match.js'
import {creationFor} from '../../src/admin/topics/documents/create-for-file.js'
import {builderFor} from '../../src/admin/topics/documents/document-builder.js'
import {
  type DocumentField,
  type DocumentSchema,
  documentSchema,
} from '../../src/admin/topics/documents/document-schema.js'
import {type ImportWatcher, importFile, previewFile, statePathOf} from '../../src/admin/topics/documents/import-file.js'
import type {ImportOptions} from '../../src/admin/topics/documents/import-options.js'
import {type ImportedFile, importTotals} from '../../src/admin/topics/documents/import-totals.js'
import {type OpenedFile, openFile} from '../../src/admin/topics/documents/opened-file.js'
import {routerCalls, routerUrls} from '../../src/admin/topics/documents/router-calls.js'
import {proposalLines} from '../../src/admin/topics/documents/space-proposal.js'
import {
  DocumentEmbedding,
  embeddedFields,
  missingVectorField,
} from '../../src/admin/topics/documents/text/document-embedding.js'
import {
  chunkChanges,
  chunkTable,
  holdsChunks,
  isTextPath,
  readTextFiles,
  type TextFiles,
} from '../../src/admin/topics/documents/text/text-files.js'
import {offerWidening} from '../../src/admin/topics/documents/widening.js'
import {type MasterRequest, requestPlan, sendRequests} from '../../src/admin/topics/entities/master-request.js'
import {addField} from '../../src/admin/topics/entities/schema-requests.js'
import {type SpaceName, spaceNamed} from '../../src/admin/topics/entities/space-row.js'
import {DocumentsCommand, refuseFlags} from '../../src/cli/command/documents-command.js'
import {list} from '../../src/cli/flags/global-flags.js'
import {DocumentsProgress, refusedText} from '../../src/cli/output/documents-progress.js'
import {notify} from '../../src/cli/output/output.js'
import {type Result, shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean, string as text} from '../../src/cli/parameters/flags.js'
import {documentView, importView, textImportView} from '../../src/cli/views/documents-view.js'
import {joined, sentence, type Text} from '../../src/entity/sentence.js'
import {shellWord} from '../../src/entity/shell-word.js'
import {CodedError, misuse} from '../../src/errors/coded-error.js'
import {fileFormats} from '../../src/formats/row-source.js'

const textFormats = ['markdown', 'text']
const tableFlags = [
  'map',
  'skip',
  'vectors',
  'row-ids',
  'resume',
  'limit',
  'delimiter',
  'names',
  'sheet',
  'decimal',
  'dates',
]

interface Job {
  readonly into: SpaceName
  /** Null if the space does not exist yet. */
  readonly schema: DocumentSchema | null
  readonly options: ImportOptions
  readonly watcher: DocumentsProgress
  readonly routers: readonly string[]
  readonly calls: MasterCalls
}

interface Target {
  readonly schema: DocumentSchema
  readonly embedding: DocumentEmbedding | null
}

export default class DocumentsImport extends DocumentsCommand<typeof DocumentsImport> {
  static override strict = false
  static override summary = 'Write the rows of files as documents into a space.'
  static override description =
    `Reads CSV, TSV, JSON, JSON Lines, Parquet, .xlsx, .npy, .npz, .fvecs and .ivecs, also compressed with gzip or zstd; - is the standard input. Columns go to the fields of the same name, and a column id or _id to the id of the document. --create proposes a space for the file, and creates it after a confirmation. If a number does not fit a field of integers, the import offers to widen the field.

A folder, and files of Markdown or plain text, are cut into chunks with the fields source, heading, line and text. Importing them again removes the chunks that are gone.

--embed adds a vector for the text of each document, from a local model or from an endpoint of OpenAI's embeddings API. The space records the model, and later imports embed only the texts that changed.

--limit 100 imports the first 100 rows, to try it.

Of rows with the same id the last one wins, and the earlier ones count as REPLACED.

A row that cannot be written does not stop the others: it is reported, and kept in FILE.rejected.jsonl. Exit code 8 if there are such rows. An import that was interrupted goes on with --resume.`
  static override examples = [
    '<%= config.bin %> documents import products.csv --into shop/products --create',
    '<%= config.bin %> documents import products.csv --into shop/products --map id=sku,vector=embedding --skip notes',
    '<%= config.bin %> documents import products.csv --into shop/products --vectors embeddings.npy',
    '<%= config.bin %> documents import docs --into notes/docs --create --embed text',
    'zcat products.jsonl.gz | <%= config.bin %> documents import - --into shop/products',
  ]
  static override args = {
    file: string({description: 'files or folders to import, or - for the standard input', required: true}),
  }
  static override flags = {
    into: text({description: 'space that gets the documents', helpValue: 'DB/SPACE'}),
    create: boolean({description: 'create the space, with fields for the columns of the first file'}),
    map: list({
      description: 'columns that have another name than their field, or paths such as meta.page',
      helpValue: 'FIELD=COLUMN,…',
    }),
    skip: list({description: "columns to leave out; '*' for all that are no fields", helpValue: 'COLUMN,…'}),
    vectors: text({description: 'file with one vector for each row', helpValue: '[FIELD=]FILE'}),
    embed: list({description: 'text fields to make a vector of', helpValue: 'FIELD,…'}),
    model: text({description: 'model for --embed; by default the local Xenova/all-MiniLM-L6-v2', helpValue: 'NAME'}),
    'embed-url': text({
      description: 'endpoint that runs the model, such as https://api.openai.com/v1',
      helpValue: 'URL',
    }),
    'row-ids': boolean({description: 'use the number of each row, from 0 through all files, as its id'}),
    resume: boolean({description: 'continue an import that was interrupted'}),
    format: text({
      options: [...fileFormats, ...textFormats],
      description: 'format, if the name of the file does not tell',
      helpValue: 'FORMAT',
    }),
    encoding: text({description: 'encoding, if it is neither UTF-8 nor UTF-16: gbk, windows-1252', helpValue: 'NAME'}),
    delimiter: text({description: 'sign between the columns of a CSV file', helpValue: 'SIGN'}),
    sheet: text({description: 'sheet of a workbook, or array of an .npz file', helpValue: 'NAME'}),
    names: list({description: 'names of the columns, for a table without a header', helpValue: 'A,B,…'}),
    decimal: text({options: ['.', ','], description: 'decimal sign of numbers such as 1,234', helpValue: '.|,'}),
    dates: text({
      options: ['dmy', 'mdy'],
      description: 'order of day and month in dates such as 01/02/2024',
      helpValue: 'dmy|mdy',
    }),
  }

  async run() {
    refuseFlags(this.typedFlags, ['filter'])
    // A file has one state to resume from, however often it is named.
    const files = [...new Map(this.argvWords.map((path) => [path === '-' ? path : resolve(path), path])).values()]
    const into = this.#into(files)
    if (files.includes('-')) this.#checkInput()
    if (files.length > 1 && this.flags.vectors !== undefined)
      throw misuse(sentence`--vectors is for one file; import each file with its own vectors`)
    // Rows are garbage as soon as they are sent. By default, the heap grows to several times their size before it is cleared.
    setFlagsFromString('--heap-growing-percent=30')
    const watcher = new DocumentsProgress(this.env.clock, this.words)
    try {
      const options = {...this.#options(), rowsMax: null}
      const routers = await routerUrls(this.session)
      const calls = await routerCalls(this.session, routers)
      const schema = await documentSchema(calls, into).catch((thrown: unknown) => {
        if (this.flags.create && thrown instanceof CodedError && thrown.errorName === 'NOT_FOUND') return null
        throw thrown
      })
      const job = {into, options, watcher, routers, calls, schema}
      return await ((await this.#areTexts(files, job)) ? this.#importTexts(files, job) : this.#importTables(files, job))
    } finally {
      watcher.end()
    }
  }

  async #importTables(files: readonly string[], job: Job): Promise<Result<unknown>> {
    const imported: ImportedFile[] = []
    let target: Target | undefined
    for (const [index, path] of files.entries()) {
      const {limit} = this.globals
      const rowsBefore = imported.reduce((sum, {rows}) => sum + rows, 0)
      const rowsMax = limit === undefined ? null : limit - rowsBefore
      if (rowsMax === 0 && index > 0) break
      const options = {...job.options, rowsMax, firstRowId: this.flags['row-ids'] ? rowsBefore : null}
      const file = await openFile(this.env, path, options.reading, process.stdin)
      try {
        if (file.source.hasTitle) this.#note(job, sentence`left out of ${file.path}: the title above the header`)
        for (const [name, type] of file.source.lostTypes ?? [])
          this.#note(
            job,
            sentence`column ${name} of ${file.path} is a ${type} of pandas, and is read as an integer in that unit`,
          )
        for (const name of withPaths(file.source, options.map).missingIn(file.head))
          this.#note(job, sentence`--map: none of the first ${file.head.length} rows of ${path} has a value at ${name}`)
        const prepared = target ?? (await this.#prepare(file, job, false))
        if ('rows' in prepared) return prepared
        target = prepared
        if (options.firstRowId !== null && hasIdColumn(file, target.schema, options))
          this.#note(job, sentence`--row-ids: the ids in ${path} are used, unless --skip names their column`)
        // refuses a read-only context, and is null on a dry run
        if ((await this.session.writer()) === null) return await this.#preview(file, target.schema, options)
        const onNote = (note: Text) => this.#note(job, note)
        if (await offerWidening({...job, file, schema: target.schema, options, onNote}, (all) => this.#send(all))) {
          target = {...target, schema: await documentSchema(job.calls, job.into)}
        }
        const fileImport = {...job, ...target, file, options, isFirst: index === 0}
        const work = () => importFile(this.session, fileImport)
        imported.push(await this.session.withoutDefaultTimeout(work))
      } finally {
        await file.close()
      }
    }
    const totals = await this.session.withoutDefaultTimeout(() => importTotals(this.env.disk, imported))
    const {embedding = null} = target ?? {}
    if (embedding !== null) this.#note(job, sentence`texts embedded: ${embedding.counts.embedded}`, ...embedding.notes)
    const replaced = totals.rows.reduce((sum, row) => sum + row.replaced, 0)
    if (replaced === 0) return shown(totals, importView)
    const footnote = sentence`rows replaced by a later one with the same id: ${replaced}; if each row is a document of its own, name another column with --map id=COLUMN`
    return {...shown(totals, importView), footnote}
  }

  /** Writes the chunks before it removes those that they replace, so that a search never misses a file. */
  async #importTexts(paths: readonly string[], job: Job): Promise<Result<unknown>> {
    const {calls, options, into} = job
    const space = `${into.db}/${into.space}`
    const wrong = tableFlags.find((name) => this.typedFlags.has(name))
    if (wrong !== undefined) throw misuse(sentence`--${wrong} is for tables, not for Markdown or plain text`)
    if (job.schema !== null && !holdsChunks(job.schema)) {
      throw misuse(
        sentence`${space} lacks the fields of chunks: source, heading, line and text`,
        sentence`import into a new space, with --create`,
      )
    }
    const reading = {encoding: options.reading.encoding, format: this.flags.format ?? null}
    const files = await this.session.withoutDefaultTimeout(() => readTextFiles(this.env.disk, paths, reading))
    const [other] = files.others
    if (other !== undefined)
      this.#note(job, sentence`left out, as neither Markdown nor plain text: ${files.others.length}, such as ${other}`)
    const [unicode] = files.inUnicode
    if (unicode !== undefined)
      this.#note(job, sentence`read as Unicode despite --encoding: ${files.inUnicode.length}, such as ${unicode}`)
    const file = chunkTable(files)
    const target = await this.#prepare(file, job, true)
    if ('rows' in target) return target
    const {schema, embedding} = target
    const {added, stale, gone} = await this.session.withoutDefaultTimeout(() =>
      chunkChanges(this.env.disk, calls, schema, files),
    )
    const steps = [
      {
        step: `write ${counted(files.chunks.length, 'chunk')} (${added} new) and remove ${stale.length}`,
        subject: space,
      },
      ...gone.map((source) => ({step: `remove the chunks of ${source}, which is gone`, subject: space})),
    ]
    // Another folder of the same name would look like one whose files are all gone.
    const plan = proposal('documents import', steps, {needsApproval: gone.length > 0, isDestructive: gone.length > 0})
    return this.carryOut(plan, () =>
      this.session.withoutDefaultTimeout(async () => {
        const watcher = namingSources(job.watcher, files)
        const imported = await importFile(this.session, {...job, ...target, watcher, file, isFirst: true})
        const {warnings} = await importTotals(this.env.disk, [imported])
        const {rows: chunks, refused, seconds} = imported
        const removed = refused === 0 ? await deleteByIds(calls, into, stale) : 0
        const kept =
          refused === 0 || stale.length === 0
            ? []
            : [sentence`old chunks stay until no new one is refused: ${stale.length}`]
        this.#note(job, ...(embedding?.notes ?? []))
        const embedded = embedding?.counts.embedded ?? 0
        const row = {space, files: files.sources.size, chunks, new: added, removed, embedded, refused, seconds}
        return shown({rows: [row], source: null, warnings: [...warnings, ...kept]}, textImportView)
      }),
    )
  }

  /** Errors: USAGE if only some of the files are. */
  async #areTexts(files: readonly string[], {schema}: Job): Promise<boolean> {
    const {format} = this.flags
    if (format !== undefined) return textFormats.includes(format)
    const isTable = tableFlags.some((name) => this.typedFlags.has(name)) || (schema && !holdsChunks(schema))
    const texts: string[] = []
    for (const path of files) if (await isTextPath(this.env.disk, path, isTable)) texts.push(path)
    const [[text], table] = [texts, files.find((path) => !texts.includes(path))]
    if (text === undefined || table === undefined) return text !== undefined
    throw misuse(
      sentence`${text} is read as text, and ${table} as a table`,
      sentence`import them one after the other, or read all as text with --format text`,
    )
  }

  /** Creates the space, or adds the field that `--embed` needs. A dry run returns that plan instead. */
  async #prepare(file: OpenedFile, job: Job, isChunks: boolean): Promise<Target | Result<unknown>> {
    const {into, calls, options, schema: existing} = job
    const {create, resume, embed, model, 'embed-url': url} = this.flags
    const how = {...this.modelOptions, isPatient: true, onNote: (note: Text) => this.#note(job, note)}
    const wish = {fields: isChunks && String(embed) === 'text' ? ['heading', 'text'] : embed, model, url}
    const embedded = (known: readonly DocumentField[]) =>
      this.session.withoutDefaultTimeout(() => missingVectorField(known, wish, how))
    // With --create, an existing space is refused if the rows could end up in someone else's space, or be written twice.
    const isRepeated = resume || isChunks || (embed !== undefined && hasIds(file, options)) || existing?.documents === 0
    if (existing !== null && create && !isRepeated) await this.#requireInterrupted(file, {...job, schema: existing})
    let requests: readonly MasterRequest[]
    if (existing === null) {
      const creation = await creationFor(this.session, calls, {
        file,
        into,
        options,
        isChunks,
        embedded,
        searched: embed ?? [],
        onNote: how.onNote,
      })
      for (const line of proposalLines(creation.space)) notify(line)
      requests = creation.requests
    } else {
      const field = await embedded(existing.fields)
      requests = field === null ? [] : [addField({db: into.db, name: into.space}, field)]
    }
    if (requests.length > 0) {
      const changed = await this.#send(requests)
      if (this.globals['dry-run']) return changed
    }
    const schema = await documentSchema(calls, into)
    return {
      schema,
      embedding: embeddedFields(schema).length === 0 ? null : new DocumentEmbedding(calls, schema, url, how),
    }
  }

  /** Passes if an import of this file was interrupted; `importFile` then says how to continue. Errors: SPACE_EXIST. */
  async #requireInterrupted(file: OpenedFile, job: Job & {readonly schema: DocumentSchema}): Promise<void> {
    if (file.isFile && (await this.env.disk.exists(await statePathOf(this.session, {...job, file})))) return
    throw new CodedError('SPACE_EXIST', sentence`space ${`${job.into.db}/${job.into.space}`} already exists`, {
      hint: sentence`to add the rows to it, leave out --create; or name another space with --into`,
    })
  }

  #send(requests: readonly MasterRequest[]): Promise<Result<unknown>> {
    return this.carryOut(requestPlan(requests), async (writer) =>
      shown(await sendRequests(this.session, writer, requests), importView as never),
    )
  }

  #note({watcher}: Job, ...notes: Text[]): void {
    watcher.end()
    for (const note of notes) notify(this.words.translate(note))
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
    throw misuse(
      sentence`--into is missing: the space that gets the documents`,
      sentence`example: vearchctl documents import ${files.map(shellWord).join(' ')} --into shop/products --create`,
    )
  }

  #checkInput(): void {
    if (process.stdin.isTTY !== true) return
    throw misuse(
      sentence`nothing is piped into the command`,
      sentence`example: zcat FILE.gz | vearchctl documents import - --into DB/SPACE`,
    )
  }

  #options(): Omit<ImportOptions, 'rowsMax'> {
    const {map = [], skip = [], vectors, decimal, dates, resume, format, encoding, delimiter, names} = this.flags
    const [, field, path = ''] = /^(?:([^=/]+)=)?(.*)$/s.exec(vectors ?? '') ?? []
    return {
      reading: {
        format: fileFormats.find((known) => known === format) ?? null,
        encoding: encoding ?? null,
        delimiter: delimiter === undefined ? null : delimiter.replace(/^(?:\\t|tab)$/, '\t'),
        names: names ?? null,
        sheet: this.flags.sheet,
        hasFormulaGuard: !this.globals['no-formula-guard'],
      },
      map: columnsByField(map),
      skip,
      vectors: vectors === undefined ? null : {path, field: field ?? null},
      decimal: decimal === undefined ? null : decimal === ',' ? ',' : '.',
      dates: dates === undefined ? null : dates === 'dmy' ? 'dmy' : 'mdy',
      firstRowId: this.flags['row-ids'] ? 0 : null,
      resume,
      startsAgain: (this.globals.force ?? []).includes('unfinished'),
    }
  }
}

function hasIds({source}: OpenedFile, {firstRowId, map, skip}: ImportOptions): boolean {
  const taken = [...skip, ...map.values()]
  const names = [...map.keys(), ...source.columns.filter((column) => !taken.includes(column))]
  return firstRowId !== null || idColumn(names) !== undefined
}

function hasIdColumn(file: OpenedFile, schema: DocumentSchema, options: ImportOptions): boolean {
  const build = builderFor(file, schema, options)
  return file.head.map((row) => build(row, '', null)).some((built) => 'id' in built && built.id !== '')
}

/** The number of a refused chunk would not tell where it is. */
function namingSources(watcher: ImportWatcher, {chunks}: TextFiles): ImportWatcher {
  return {
    onProgress: (progress) => watcher.onProgress(progress),
    onWait: (reason) => watcher.onWait(reason),
    onDoubt: (cell, file, hasLines) => watcher.onDoubt(cell, file, hasLines),
    onRefused(row, file, hasLines) {
      const chunk = chunks[row.place - 1]
      watcher.onRefused({...row, reason: joined([`${chunk?.source}:${chunk?.line}`, row.reason], ': ')}, file, hasLines)
    },
  }
}

function columnsByField(pairs: readonly string[]): ReadonlyMap<string, string> {
  const map = new Map<string, string>()
  for (const pair of new Set(pairs)) {
    const [, field, column] = /^([^=]+)=(.+)$/s.exec(pair) ?? []
    if (field === undefined || column === undefined)
      throw misuse(sentence`--map ${pair} has no column`, sentence`write --map FIELD=COLUMN`)
    const earlier = [...map].find(([name, source]) => name === field || source === column)?.join('=')
    if (earlier !== undefined)
      throw misuse(sentence`--map has both ${earlier} and ${pair}, but a field has one column and a column one field`)
    map.set(field, column)
  }
  return map
}
