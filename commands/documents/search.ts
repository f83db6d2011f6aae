import {once} from 'node:events'
import type {MasterCalls} from '../../src/admin/session/master-calls.js'
import type {DocumentField, DocumentSchema} from '../../src/admin/topics/documents/document-schema.js'
import {getDocuments, searchDocuments} from '../../src/admin/topics/documents/read-documents.js'
import {
  checkedVector,
  embeddersOf,
  searchedField,
  searchedTexts,
  vectorIn,
  wordsQuery,
} from '../../src/admin/topics/documents/search-query.js'
import {firstVectors} from '../../src/admin/topics/documents/vector-feed.js'
import {DocumentsCommand, fieldFlags, filterFlag, spaceArg} from '../../src/cli/command/documents-command.js'
import {list} from '../../src/cli/flags/global-flags.js'
import {hasColors, notify, terminalWidth, write} from '../../src/cli/output/output.js'
import type {Result} from '../../src/cli/output/view.js'
import {string as arg} from '../../src/cli/parameters/args.js'
import {boolean, integer, string} from '../../src/cli/parameters/flags.js'
import {explainedSearchView} from '../../src/cli/views/documents-view.js'
import {sentence} from '../../src/entity/sentence.js'
import {shellWord} from '../../src/entity/shell-word.js'
import {CodedError, misuse, notFound} from '../../src/errors/coded-error.js'

const limitDefault = 10
const vectorFlags = ['vector', 'like', 'vector-file'] as const
const pageFlags = ['page', 'embed-url']

export default class DocumentsSearch extends DocumentsCommand<typeof DocumentsSearch> {
  static override strict = false
  static override summary = 'Find documents by similar vectors, by words, or by both.'
  static override description =
    `Words are searched in all fields with a full-text index. If the space records a model (documents import --embed), their meaning is searched too, and both are ranked together. Words after the space show their hits as text to read, and --text as a table.

_SCORE is the squared distance for the metric L2 and the number of differing bits for BINARYIVF, where less is nearer, and the dot product for InnerProduct, where more is nearer. With words, more is better.

--explain shows how each partition searched instead of what was found: the server that answered, whether it used the index or compared every document, among how many candidates the hits were chosen, and the time in the engine and in all, in milliseconds.`
  static override examples = [
    `<%= config.bin %> documents search notes/docs 'how to restore a backup'`,
    '<%= config.bin %> documents search notes/docs --page',
    '<%= config.bin %> documents search shop/products --like P17',
    `<%= config.bin %> documents search shop/products --vector '[0.1, 0.2, 0.3]' --filter 'price < 50'`,
    '<%= config.bin %> documents search shop/products --vector-file query.npy --fields title,price --limit 5',
    '<%= config.bin %> documents search shop/products --like P17 --text lamp --explain',
  ]
  static override args = {space: spaceArg, words: arg({description: 'words to look for'})}
  static override flags = {
    vector: string({description: 'vector to look for', helpValue: 'NUMBERS'}),
    like: string({description: 'look for documents like this one', helpValue: 'ID'}),
    'vector-file': string({
      description: 'file whose first vector is looked for: .npy, .fvecs or .json',
      helpValue: 'FILE',
    }),
    field: string({description: 'vector field to search, if the space has several', helpValue: 'NAME'}),
    text: string({description: 'words to look for, alone or beside a vector', helpValue: 'WORDS'}),
    'text-fields': list({description: 'fields whose text is searched; by default all with an index FTS'}),
    by: string({
      options: ['words', 'meaning'],
      description: 'search for only one of the two',
      helpValue: 'words|meaning',
    }),
    'embed-url': string({description: 'endpoint that runs the model, instead of the recorded one', helpValue: 'URL'}),
    page: boolean({description: 'serve the web page on this machine, with search by meaning, until Ctrl-C'}),
    filter: filterFlag,
    ...fieldFlags,
    limit: integer({min: 1, default: limitDefault, helpValue: 'N', description: 'maximum number of documents'}),
    exact: boolean({description: 'compare every vector instead of using the index'}),
    explain: boolean({description: 'show how each partition searched, instead of the documents'}),
  }

  async run() {
    const {like, limit = limitDefault, exact: isExact, explain: isExplained, page} = this.flags
    const {calls, schema, gaps} = await this.open(this.args.space)
    if (page) return this.#servePage(schema)
    const selection = await this.selection(schema, this.flags)
    const {vectors, texts} = await this.#query(calls, schema)
    const {format, columns, color, truncate} = this.presentation
    const isRead = this.argvWords.length > 1 && format === 'table' && columns === null
    const {documents, failed, explained} = await searchDocuments(calls, schema, {
      ...selection,
      vectors,
      texts,
      // the document itself is the nearest one
      limit: like === undefined ? limit : limit + 1,
      isExact,
      isExplained,
      isHighlighted: isRead && texts.length > 0,
    })
    const warnings = failed.map(({partition, reason}) => sentence`partition ${partition} did not answer: ${reason}`)
    if (isExplained) {
      if (explained !== null)
        return {rows: explained, source: null, warnings: [...warnings, ...gaps], view: explainedSearchView}
      throw new CodedError('METHOD_NOT_IMPLEMENT', sentence`the routers cannot explain a search`, {
        hint: sentence`they run an older version or original Vearch: vearchctl context test`,
      })
    }
    const hits = documents.filter(({_id: id}) => id !== like).slice(0, limit)
    const result = this.documents(hits, [...warnings, ...gaps])
    if (!isRead) return result
    const {hitsText} = await import('../../src/cli/views/hits-text.js')
    return {
      ...result,
      text: await hitsText(hits, schema, {colors: hasColors(process.stdout, color), truncate, width: terminalWidth()}),
    }
  }

  /** Errors: USAGE unless the command says what to look for, and only once. */
  #words(): string | undefined {
    const {text, by, 'text-fields': textFields} = this.flags
    const typed = this.argvWords.slice(1)
    const words = typed.length === 0 ? text : typed.join(' ')
    const vectors = vectorFlags.filter((name) => this.flags[name] !== undefined).length
    const isMissing = (words ?? '').trim() === '' && (vectors === 0 || textFields !== undefined)
    const isTwice = vectors + (by === undefined ? 0 : 1) > 1 || (typed.length > 0 && text !== undefined)
    if (!isMissing && !isTwice) return words
    const what = sentence`say what to look for: words, one of --like, --vector and --vector-file, or both; --by is for words alone`
    throw misuse(what, sentence`example: vearchctl documents search ${shellWord(this.args.space)} 'some words'`)
  }

  async #query(calls: MasterCalls, schema: DocumentSchema) {
    const {by, field: name, 'text-fields': textFields, 'embed-url': url} = this.flags
    const words = this.#words()
    if (vectorFlags.every((flag) => this.flags[flag] === undefined)) {
      const wish = {words: words ?? '', by, field: name, textFields}
      return this.session.withoutDefaultTimeout(() =>
        wordsQuery(schema, wish, () => embeddersOf(schema, url, this.modelOptions)),
      )
    }
    const field = searchedField(schema, name)
    const vectors = [{field: field.name, feature: await this.#vector(calls, schema, field)}]
    return {vectors, texts: words === undefined ? [] : searchedTexts(schema, words, textFields)}
  }

  #servePage(schema: DocumentSchema): Promise<Result<unknown>> {
    const wrong = [...this.typedFlags].find((name) => name in DocumentsSearch.flags && !pageFlags.includes(name))
    if (wrong !== undefined || this.argvWords.length > 1) {
      throw misuse(sentence`with --page, the search is typed on the page`)
    }
    const {session, interrupt} = this
    return session.onItsOwnTime(async () => {
      const {serveSearchPage} = await import('../../src/admin/topics/documents/text/search-page.js')
      const embedders = await embeddersOf(schema, this.flags['embed-url'], this.modelOptions)
      const {url, stop} = await serveSearchPage(session, schema, embedders)
      await write(`${url}\n`)
      notify(this.words.translate(sentence`open this address in a browser; Ctrl-C ends it`))
      if (!interrupt.aborted) await once(interrupt, 'abort')
      await stop()
      return {...this.documents([]), isShown: true}
    })
  }

  async #vector(calls: MasterCalls, schema: DocumentSchema, field: DocumentField): Promise<readonly number[]> {
    const {vector, like = '', 'vector-file': file} = this.flags
    if (vector !== undefined) return vectorIn(vector, field)
    if (file !== undefined) {
      const [first = []] = await firstVectors(this.env, {path: file, field: field.name}, 1)
      return checkedVector(Array.from(first, Number), field)
    }
    const [document] = await getDocuments(calls, schema, [like], {
      filters: null,
      fields: [field.name],
      hasVectors: true,
    })
    if (document === undefined) {
      throw notFound(
        sentence`document ${like} does not exist in ${this.args.space}`,
        sentence`to see some: vearchctl documents sample ${shellWord(this.args.space)}`,
      )
    }
    return checkedVector(((document[field.name] ?? []) as readonly unknown[]).map(Number), field)
  }
}
