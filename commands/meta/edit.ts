import type {EditableRecord} from '../../src/admin/topics/meta/record-edit.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {editText} from '../../src/cli/input/editor.js'
import {notify} from '../../src/cli/output/output.js'
import {type Result, shownRows} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {changedView} from '../../src/cli/views/audit-view.js'
import {CodedError} from '../../src/errors/coded-error.js'

/** An operator whose edits conflict this often is competing with a program. */
const editsMax = 3

export default class MetaEdit extends BaseCommand<typeof MetaEdit> {
  static override summary = 'Edit a metadata record in $VISUAL or $EDITOR.'
  static override description =
    'The record is written only if nobody else has changed it in the meantime. Otherwise the editor opens again with both changes; if both changed the same field, it shows both values. Text that could not be written is saved in a file that the error message names. The editor shows the record unmasked, including passwords.'
  static override examples = [
    '<%= config.bin %> meta edit partition/7',
    'EDITOR="sed -i s/old/new/" <%= config.bin %> meta edit alias/pics --yes',
  ]
  static override args = {
    key: string({description: 'key; without a leading / it is relative to the cluster', required: true}),
  }

  async run() {
    const {draftPath, editable, keepingText} = await import('../../src/admin/topics/meta/record-edit.js')
    const record = await editable(await this.session.reading(), this.args.key)
    const path = draftPath(this.session, record)
    const text = await this.#edited(record.text, path)
    return keepingText({disk: this.env.disk, path}, () => this.#write(record, text, path))
  }

  async #write(record: EditableRecord, text: string, path: string, edits = 1): Promise<Result<unknown>> {
    const {editable, prepareEdit} = await import('../../src/admin/topics/meta/record-edit.js')
    const prepared = prepareEdit(record, text)
    if (prepared === null) return shownRows([], changedView, record.source)
    try {
      return await this.change(prepared, changedView)
    } catch (thrown) {
      if (!isChangedMeanwhile(thrown) || edits === editsMax) throw thrown
      const now = await editable(await this.session.readAnew(), this.args.key)
      notify(this.words.editAgain)
      const {mergedText} = await import('../../src/admin/topics/meta/three-way.js')
      const again = await this.#edited(mergedText({base: record.text, mine: text, theirs: now.text}), path)
      return this.#write(now, again, path, edits + 1)
    }
  }

  #edited(text: string, path: string): Promise<string> {
    return this.session.onItsOwnTime(() => editText(text, path, this.environment))
  }
}

function isChangedMeanwhile(thrown: unknown): boolean {
  return thrown instanceof CodedError && thrown.errorName === 'GUARD_FAILED' && thrown.retryable
}
