import {listUsers} from '../../src/admin/topics/entities/account-row.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {userView} from '../../src/cli/views/entity-view.js'

export default class UserList extends BaseCommand<typeof UserList> {
  static override summary = 'List the users and their roles.'
  static override description =
    'PASSWORD plain: original Vearch stores the password unencrypted; vearchctl masters store a hash.'
  static override examples = ['<%= config.bin %> user list']

  async run() {
    return shown(await listUsers(await this.session.reading()), userView)
  }
}
