import {countDocuments} from '../../src/admin/topics/documents/document-pages.js'
import {DocumentsCommand, filterFlag, spaceArg} from '../../src/cli/command/documents-command.js'
import {documentCountView} from '../../src/cli/views/documents-view.js'

export default class DocumentsCount extends DocumentsCommand<typeof DocumentsCount> {
  protected override readonly timeoutMs = 600_000
  static override summary = 'Count the documents of a space, or those that match a filter.'
  static override examples = [
    '<%= config.bin %> documents count shop/products',
    `<%= config.bin %> documents count shop/products --filter 'price < 50'`,
  ]
  static override args = {space: spaceArg}
  static override flags = {filter: filterFlag}

  async run() {
    const {calls, schema, gaps} = await this.open(this.args.space)
    const {filters} = await this.selection(schema, this.flags)
    const reported = gaps.length > 0 ? schema.reported?.documents : schema.documents
    const documents = (filters === null ? reported : null) ?? (await countDocuments(calls, schema, filters))
    const rows = [{space: this.args.space, documents}]
    return {rows, source: null, warnings: gaps, view: documentCountView}
  }
}
