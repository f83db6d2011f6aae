import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {contextView} from '../../src/cli/views/context-view.js'

export default class ContextDelete extends BaseCommand<typeof ContextDelete> {
  static override summary = 'Delete a context. The cluster is not changed.'
  static override examples = ['<%= config.bin %> context delete dev']
  static override args = {name: string({description: 'name of the context', required: true})}

  async run() {
    await this.contexts.delete(this.args.name)
    this.announceDryRun()
    return shown(await this.contexts.list(), contextView)
  }
}
