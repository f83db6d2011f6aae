import {BaseCommand} from '../../src/cli/command/base-command.js'
import {editFile} from '../../src/cli/input/editor.js'
import {shown} from '../../src/cli/output/view.js'
import {contextView} from '../../src/cli/views/context-view.js'

export default class ContextEdit extends BaseCommand<typeof ContextEdit> {
  static override summary = 'Edit contexts.toml in $VISUAL or $EDITOR, and check the result.'
  static override examples = ['<%= config.bin %> context edit']

  async run() {
    this.refuseDryRun()
    await editFile(this.contexts.path, this.environment)
    return shown(await this.contexts.list(), contextView)
  }
}
