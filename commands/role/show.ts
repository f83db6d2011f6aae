import {listRoles} from '../../src/admin/topics/entities/account-row.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {roleView} from '../../src/cli/views/entity-view.js'

export default class RoleShow extends BaseCommand<typeof RoleShow> {
  static override summary = 'Show one role and its users.'
  static override examples = ['<%= config.bin %> role show defaultSpaceAdmin']
  static override args = {name: string({description: 'name of the role', required: true})}

  async run() {
    return shown(await listRoles(await this.session.reading(), this.args.name), roleView)
  }
}
