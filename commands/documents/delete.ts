import {counted} from '../../src/admin/messages/message.js'
import {changedMeanwhile, proposal} from '../../src/admin/session/changes/proposal.js'
import {deleteByFilter, deleteByIds} from '../../src/admin/topics/documents/change-documents.js'
import {countDocuments} from '../../src/admin/topics/documents/document-pages.js'
import {getDocuments} from '../../src/admin/topics/documents/read-documents.js'
import {cachePath} from '../../src/admin/topics/entities/master-request.js'
import {DocumentsCommand, filterFlag, refuseFlags, spaceArg} from '../../src/cli/command/documents-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {deletedView} from '../../src/cli/views/documents-view.js'
import {isObject} from '../../src/entity/json.js'
import {sentence} from '../../src/entity/sentence.js'
import {shellWord} from '../../src/entity/shell-word.js'
import {misuse} from '../../src/errors/coded-error.js'

export default class DocumentsDelete extends DocumentsCommand<typeof DocumentsDelete> {
  protected override readonly timeoutMs = 600_000
  static override strict = false
  static override summary = 'Delete documents by their ids, or all that match a filter.'
  static override description =
    'Shows how many documents match, and asks before it deletes them. They cannot be recovered.'
  static override examples = [
    '<%= config.bin %> documents delete shop/products P17 P18',
    `<%= config.bin %> documents delete shop/products --filter 'price > 1000' --dry-run`,
  ]
  static override args = {space: spaceArg, document: string({description: 'ids of documents'})}
  static override flags = {filter: filterFlag}

  async run() {
    refuseFlags(this.typedFlags, ['limit'])
    const {space} = this.args
    const ids = [...new Set(this.argvWords.slice(1))]
    if ((ids.length === 0) === (this.flags.filter === undefined)) {
      throw misuse(
        sentence`give either ids or --filter`,
        sentence`to delete the space with all documents: vearchctl space delete ${shellWord(space)}`,
      )
    }
    const {calls, schema, gaps} = await this.open(space)
    const spaceId = async () => {
      const {data} = await calls.get(cachePath(schema.db, schema.space))
      return isObject(data) ? data.id : undefined
    }
    const shownId = await spaceId().catch(() => undefined)
    const {filters} = await this.selection(schema, this.flags)
    const onlyIds = {filters: null, fields: ['_id'], hasVectors: false, isCurrent: true}
    const matches =
      filters === null
        ? (await getDocuments(calls, schema, ids, onlyIds)).length
        : await countDocuments(calls, schema, filters)
    if (matches === 0) return shown({rows: [{space, deleted: 0}], source: null, warnings: gaps}, deletedView)
    const step = `delete ${counted(matches, 'document')} of ${space}`
    const plan = proposal('documents delete', [{step, subject: 'POST /document/delete'}], {
      isDestructive: true,
    })
    return this.carryOut(plan, async () => {
      // The name may stand for another space by now. This is not checked if the router does not tell the id.
      if (shownId !== undefined && (await spaceId()) !== shownId) throw changedMeanwhile()
      const deleted = await (filters === null
        ? deleteByIds(calls, schema, ids)
        : deleteByFilter(calls, schema, filters))
      return shown({rows: [{space, deleted}], source: null, warnings: gaps}, deletedView)
    })
  }
}
