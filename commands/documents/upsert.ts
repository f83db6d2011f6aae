import {counted} from '../../src/admin/messages/message.js'
import {proposal} from '../../src/admin/session/changes/proposal.js'
import {upsertDocuments} from '../../src/admin/topics/documents/change-documents.js'
import {DocumentsCommand, refuseFlags, spaceArg} from '../../src/cli/command/documents-command.js'
import {textOf} from '../../src/cli/input/content.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {writtenView} from '../../src/cli/views/documents-view.js'
import {isObject, parseJson} from '../../src/entity/json.js'
import {jsonFault} from '../../src/entity/json-fault.js'
import {sentence} from '../../src/entity/sentence.js'
import {misuse} from '../../src/errors/coded-error.js'

export default class DocumentsUpsert extends DocumentsCommand<typeof DocumentsUpsert> {
  static override summary = 'Write documents that are given as JSON.'
  static override description =
    'Of a document that exists, only the given fields change. For files with many documents, use vearchctl documents import.'
  static override examples = [
    `<%= config.bin %> documents upsert shop/products '{"_id": "P17", "price": 20}'`,
    '<%= config.bin %> documents upsert shop/products @lamps.json',
  ]
  static override args = {
    space: spaceArg,
    json: string({description: 'a document or a list of documents as JSON, @FILE, or - for stdin', default: '-'}),
  }

  async run() {
    refuseFlags(this.typedFlags, ['filter', 'limit'])
    const text = await this.session.onItsOwnTime(() => textOf(this.args.json ?? '-', this.env.disk))
    const documents = documentsIn(text)
    const {calls, schema} = await this.open(this.args.space)
    const step = `write ${counted(documents.length, 'document')} to ${this.args.space}`
    const plan = proposal('documents upsert', [{step, subject: 'POST /document/upsert'}], {
      needsApproval: false,
    })
    return this.carryOut(plan, async () => shown(await upsertDocuments(calls, schema, documents), writtenView))
  }
}

/** Errors: USAGE. */
function documentsIn(text: string): readonly unknown[] {
  const example = sentence`example: ${'{"_id": "lamp", "price": 30}'}`
  let value: unknown
  try {
    value = parseJson(text)
  } catch (cause) {
    const fault = jsonFault(text)
    throw misuse(
      sentence`the documents are not JSON: line ${fault?.line ?? 1}: ${fault?.text ?? ''}`,
      fault?.hint ?? example,
      cause,
    )
  }
  const documents: readonly unknown[] = Array.isArray(value) ? value : [value]
  if (documents.length > 0 && documents.every(isObject)) return documents
  throw misuse(sentence`a document is an object in JSON`, example)
}
