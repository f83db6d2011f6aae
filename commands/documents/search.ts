import type {MasterCalls} from '../../src/admin/session/master-calls.js'
import type {DocumentField, DocumentSchema} from '../../src/admin/topics/documents/document-schema.js'
import {getDocuments, searchDocuments} from '../../src/admin/topics/documents/read-documents.js'
import {firstVectors} from '../../src/admin/topics/documents/vector-feed.js'
import {DocumentsCommand, fieldFlags, filterFlag, spaceArg} from '../../src/cli/command/documents-command.js'
import {list} from '../../src/cli/flags/global-flags.js'
import {checkedVector, searchedField, searchedTexts, vectorIn} from '../../src/cli/flags/search-query.js'
import type {Result} from '../../src/cli/output/view.js'
import {boolean, integer, string} from '../../src/cli/parameters/flags.js'
import {explainedSearchView} from '../../src/cli/views/documents-view.js'
import {sentence} from '../../src/entity/sentence.js'
import {shellWord} from '../../src/entity/shell-word.js'
import {CodedError} from '../../src/errors/coded-error.js'

const limitDefault = 10

export default class DocumentsSearch extends DocumentsCommand<typeof DocumentsSearch> {
  static override summary = 'Find documents by similar vectors, by words, or by both.'
  static override description =
    `_SCORE is the squared distance for the metric L2 and the number of differing bits for BINARYIVF, where less is nearer, and the dot product for InnerProduct, where more is nearer. With --text, more is better.

--explain shows how each partition searched instead of what was found: the server that answered, whether it used the index or compared every document, among how many candidates the hits were chosen, and the time in the engine and in all, in milliseconds.`
  static override examples = [
    '<%= config.bin %> documents search shop/products --like P17',
    `<%= config.bin %> documents search shop/products --vector '[0.1, 0.2, 0.3]' --filter 'price < 50'`,
    '<%= config.bin %> documents search shop/products --vector-file query.npy --fields title,price --limit 5',
    `<%= config.bin %> documents search shop/products --text 'steel lamp'`,
    '<%= config.bin %> documents search shop/products --like P17 --text lamp --explain',
  ]
  static override args = {space: spaceArg}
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
    filter: filterFlag,
    ...fieldFlags,
    limit: integer({min: 1, default: limitDefault, helpValue: 'N', description: 'maximum number of documents'}),
    exact: boolean({description: 'compare every vector instead of using the index'}),
    explain: boolean({description: 'show how each partition searched, instead of the documents'}),
  }

  async run(): Promise<Result<unknown>> {
    const {like, limit = limitDefault, exact: isExact, explain: isExplained, text} = this.flags
    const {calls, schema, gaps} = await this.open(this.args.space)
    const selection = await this.selection(schema, this.flags)
    const {documents, failed, explained} = await searchDocuments(calls, schema, {
      ...selection,
      vectors: await this.#vectors(calls, schema),
      texts: text === undefined ? [] : searchedTexts(schema, text, this.flags['text-fields']),
      // the document itself is the nearest one
      limit: like === undefined ? limit : limit + 1,
      isExact,
      isExplained,
    })
    const warnings = failed.map(({partition, reason}) => sentence`partition ${partition} did not answer: ${reason}`)
    if (isExplained) {
      if (explained !== null) return {rows: explained, source: null, warnings, view: explainedSearchView}
      throw new CodedError('METHOD_NOT_IMPLEMENT', sentence`the routers cannot explain a search`, {
        hint: sentence`they run an older version or original Vearch: vearchctl context test`,
      })
    }
    return this.documents(documents.filter(({_id: id}) => id !== like).slice(0, limit), [...warnings, ...gaps])
  }

  async #vectors(calls: MasterCalls, schema: DocumentSchema) {
    const {vector, like, 'vector-file': file, text, 'text-fields': textFields} = this.flags
    const given = [vector, like, file].filter((each) => each !== undefined)
    const isTextMissing = text === undefined && (given.length === 0 || textFields !== undefined)
    if (given.length > 1 || isTextMissing) {
      const what = sentence`say what to look for, by --text, by one of --like, --vector and --vector-file, or by both`
      throw new CodedError('USAGE', what, {
        hint: sentence`example: vearchctl documents search ${shellWord(this.args.space)} --like ID`,
      })
    }
    if (given.length === 0) return []
    const field = searchedField(schema, this.flags.field)
    return [{field: field.name, feature: await this.#vector(calls, schema, field)}]
  }

  async #vector(calls: MasterCalls, schema: DocumentSchema, field: DocumentField): Promise<readonly number[]> {
    const {vector, like = '', 'vector-file': file} = this.flags
    if (vector !== undefined) return vectorIn(vector, field)
    if (file !== undefined) {
      const [first = []] = await firstVectors(this.env, file, 1)
      return checkedVector(Array.from(first, Number), field)
    }
    const [document] = await getDocuments(calls, schema, [like], {
      filters: null,
      fields: [field.name],
      hasVectors: true,
    })
    if (document === undefined) {
      throw new CodedError('NOT_FOUND', sentence`document ${like} does not exist in ${this.args.space}`, {
        hint: sentence`to see some: vearchctl documents sample ${shellWord(this.args.space)}`,
      })
    }
    return checkedVector(((document[field.name] ?? []) as readonly unknown[]).map(Number), field)
  }
}
