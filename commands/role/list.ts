import {listRoles} from '../../src/admin/topics/entities/account-row.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {roleView} from '../../src/cli/views/entity-view.js'

export default class RoleList extends BaseCommand<typeof RoleList> {
  static override summary = 'List built-in and custom roles and their users.'
  static override examples = ['<%= config.bin %> role list']

  async run() {
    // the built-in roles are not in the metadata
    return shown(await listRoles(await this.session.existing()), roleView)
  }
}
