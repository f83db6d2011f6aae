import {listUsers} from '../../src/admin/topics/entities/account-row.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {userView} from '../../src/cli/views/entity-view.js'

export default class UserShow extends BaseCommand<typeof UserShow> {
  static override summary = 'Show one user. Passwords are never shown.'
  static override examples = ['<%= config.bin %> user show ann']
  static override args = {name: string({description: 'name of the user', required: true})}

  async run() {
    return shown(await listUsers(await this.session.reading(), this.args.name), userView)
  }
}
