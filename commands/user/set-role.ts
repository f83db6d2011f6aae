import {changeRole} from '../../src/admin/topics/entities/requests.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {string} from '../../src/cli/parameters/args.js'

export default class UserSetRole extends RequestCommand<typeof UserSetRole> {
  static override summary = 'Give a user another role.'
  static override description = 'A user has one role. Only a user with the role root can give that role to others.'
  static override examples = ['<%= config.bin %> user set-role ann defaultClusterAdmin']
  static override args = {
    name: string({description: 'name of the user', required: true}),
    role: string({description: 'new role; see vearchctl role list', required: true}),
  }

  async run() {
    return this.ask(changeRole(this.args.name, this.args.role))
  }
}
