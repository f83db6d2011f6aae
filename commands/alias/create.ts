import {createAlias} from '../../src/admin/topics/entities/requests.js'
import {spaceNamed} from '../../src/admin/topics/entities/space-row.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {string} from '../../src/cli/parameters/args.js'

export default class AliasCreate extends RequestCommand<typeof AliasCreate> {
  static override summary = 'Create an alias for a space.'
  static override examples = ['<%= config.bin %> alias create pics web/images']
  static override args = {
    name: string({description: 'new alias', required: true}),
    space: string({description: 'DB/SPACE', required: true}),
  }

  async run() {
    return this.ask(createAlias(this.args.name, spaceNamed(this.args.space)))
  }
}
