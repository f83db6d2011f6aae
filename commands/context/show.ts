import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {settingView} from '../../src/cli/views/entity-view.js'

export default class ContextShow extends BaseCommand<typeof ContextShow> {
  static override summary = 'Show the settings of a context, by default the current one.'
  static override examples = ['<%= config.bin %> context show', '<%= config.bin %> context show prod -o yaml']
  static override args = {name: string({description: 'name of the context'})}

  async run() {
    return shown(await this.contexts.show(this.args.name ?? null), settingView)
  }
}
