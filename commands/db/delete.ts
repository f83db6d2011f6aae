import {deleteDb} from '../../src/admin/topics/entities/requests.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {string} from '../../src/cli/parameters/args.js'

export default class DbDelete extends RequestCommand<typeof DbDelete> {
  static override summary = 'Delete a db that has no spaces.'
  static override examples = ['<%= config.bin %> db delete web --dry-run']
  static override args = {name: string({description: 'name of the db', required: true})}

  async run() {
    return this.ask(deleteDb(this.args.name))
  }
}
