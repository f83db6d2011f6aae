import {keysOf} from '../../src/admin/topics/entities/master-request.js'
import {deleteNamed} from '../../src/admin/topics/entities/requests.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {string} from '../../src/cli/parameters/args.js'

export default class AliasDelete extends RequestCommand<typeof AliasDelete> {
  static override summary = 'Delete an alias. The space is not changed.'
  static override examples = ['<%= config.bin %> alias delete NAME']
  static override args = {name: string({description: 'alias', required: true})}

  async run() {
    return this.ask(deleteNamed('alias', this.args.name, await keysOf(this.session)))
  }
}
