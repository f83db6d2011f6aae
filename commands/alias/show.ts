import {listAliases} from '../../src/admin/topics/entities/account-row.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {aliasView} from '../../src/cli/views/entity-view.js'

export default class AliasShow extends BaseCommand<typeof AliasShow> {
  static override summary = 'Show the space that an alias points to.'
  static override description = 'Reads only the metadata, so it also works with --snapshot and --at.'
  static override examples = ['<%= config.bin %> alias show pics']
  static override args = {name: string({description: 'alias', required: true})}

  async run() {
    return shown(await listAliases(await this.session.reading(), this.args.name), aliasView)
  }
}
