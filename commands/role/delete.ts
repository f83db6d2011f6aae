import {keysOf} from '../../src/admin/topics/entities/master-request.js'
import {deleteNamed} from '../../src/admin/topics/entities/requests.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {string} from '../../src/cli/parameters/args.js'

export default class RoleDelete extends RequestCommand<typeof RoleDelete> {
  static override summary = 'Delete a custom role.'
  static override examples = ['<%= config.bin %> role delete NAME']
  static override args = {name: string({description: 'name of the role', required: true})}

  async run() {
    return this.ask(deleteNamed('role', this.args.name, await keysOf(this.session)))
  }
}
