import {getDocuments} from '../../src/admin/topics/documents/read-documents.js'
import {DocumentsCommand, fieldFlags, spaceArg} from '../../src/cli/command/documents-command.js'
import {string} from '../../src/cli/parameters/args.js'
import {sentence} from '../../src/entity/sentence.js'
import {shellWord} from '../../src/entity/shell-word.js'
import {notFound} from '../../src/errors/coded-error.js'

export default class DocumentsGet extends DocumentsCommand<typeof DocumentsGet> {
  static override strict = false
  static override summary = 'Show documents by their ids.'
  static override description = 'Exit code 3 if none of them exists, and 8 if some do not.'
  static override examples = [
    '<%= config.bin %> documents get shop/products P17 P18',
    '<%= config.bin %> documents get shop/products P17 --vectors -o json',
  ]
  static override args = {space: spaceArg, document: string({description: 'ids of documents', required: true})}
  static override flags = fieldFlags

  /** The ids choose the documents, so `--filter` and `--limit` apply to the output. */
  protected override readonly selectsInCluster = false

  async run() {
    const {calls, schema, gaps} = await this.open(this.args.space)
    const ids = this.argvWords.slice(1)
    const selection = await this.selection(schema, {...this.flags, filter: undefined})
    const found = await getDocuments(calls, schema, ids, selection)
    const missing = ids.filter((id) => !found.some((document) => document._id === id))
    if (missing.length > 0 && gaps.length > 0)
      return this.documents(found, [...missing.map((id) => sentence`document ${id} was not found`), ...gaps])
    if (found.length > 0)
      return this.documents(
        found,
        missing.map((id) => sentence`document ${id} does not exist`),
      )
    throw notFound(
      sentence`document ${missing.join(', ')} does not exist in ${this.args.space}`,
      sentence`to see some: vearchctl documents sample ${shellWord(this.args.space)}`,
    )
  }
}
