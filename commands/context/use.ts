import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {contextView} from '../../src/cli/views/context-view.js'

export default class ContextUse extends BaseCommand<typeof ContextUse> {
  static override summary = 'Set the current context, used when no flag or variable names a cluster. - switches back.'
  static override examples = ['<%= config.bin %> context use prod', '<%= config.bin %> context use -']
  static override args = {name: string({description: 'name of the context, or - for the previous one', required: true})}

  async run() {
    const name = await this.contexts.use(this.args.name)
    this.announceDryRun()
    const {rows, ...rest} = await this.contexts.list()
    return shown({...rest, rows: rows.filter((row) => row.name === name)}, contextView)
  }
}
