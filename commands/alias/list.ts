import {listAliases} from '../../src/admin/topics/entities/account-row.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {aliasView} from '../../src/cli/views/entity-view.js'

export default class AliasList extends BaseCommand<typeof AliasList> {
  static override summary = 'List the aliases of spaces.'
  static override description = 'Reads only the metadata, so it also works with --snapshot and --at.'
  static override examples = ['<%= config.bin %> alias list']

  async run() {
    return shown(await listAliases(await this.session.reading()), aliasView)
  }
}
