import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {contextView} from '../../src/cli/views/context-view.js'

export default class ContextList extends BaseCommand<typeof ContextList> {
  static override summary = 'List the contexts. * marks the current one.'
  static override examples = ['<%= config.bin %> context list']

  async run() {
    return shown(await this.contexts.list(), contextView)
  }
}
