import {createDb} from '../../src/admin/topics/entities/requests.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {string} from '../../src/cli/parameters/args.js'

export default class DbCreate extends RequestCommand<typeof DbCreate> {
  static override summary = 'Create a db.'
  static override examples = ['<%= config.bin %> db create web']
  static override args = {name: string({description: 'name of the new db', required: true})}

  async run() {
    return this.ask(createDb(this.args.name))
  }
}
