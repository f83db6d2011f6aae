import {sampleDocuments} from '../../src/admin/topics/documents/document-pages.js'
import {DocumentsCommand, fieldFlags, filterFlag, spaceArg} from '../../src/cli/command/documents-command.js'
import {integer} from '../../src/cli/parameters/flags.js'

const limitDefault = 5

export default class DocumentsSample extends DocumentsCommand<typeof DocumentsSample> {
  protected override readonly timeoutMs = 600_000
  static override summary = 'Show some documents, chosen at random.'
  static override examples = [
    '<%= config.bin %> documents sample shop/products',
    `<%= config.bin %> documents sample shop/products --filter 'price < 50' --limit 20`,
  ]
  static override args = {space: spaceArg}
  static override flags = {
    filter: filterFlag,
    ...fieldFlags,
    limit: integer({min: 1, default: limitDefault, helpValue: 'N', description: 'maximum number of documents'}),
  }

  async run() {
    const {calls, schema} = await this.open(this.args.space)
    const {limit: count = limitDefault} = this.flags
    const selection = await this.selection(schema, this.flags)
    return this.documents(await sampleDocuments(calls, schema, {...selection, count, random: this.env.random}))
  }
}
