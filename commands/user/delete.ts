import {keysOf} from '../../src/admin/topics/entities/master-request.js'
import {deleteNamed} from '../../src/admin/topics/entities/requests.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {string} from '../../src/cli/parameters/args.js'

export default class UserDelete extends RequestCommand<typeof UserDelete> {
  static override summary = 'Delete a user.'
  static override examples = ['<%= config.bin %> user delete NAME']
  static override args = {name: string({description: 'name of the user', required: true})}

  async run() {
    return this.ask(deleteNamed('user', this.args.name, await keysOf(this.session)))
  }
}
