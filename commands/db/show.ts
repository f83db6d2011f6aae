import {showDb} from '../../src/admin/topics/entities/db-row.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {dbView} from '../../src/cli/views/entity-view.js'

export default class DbShow extends BaseCommand<typeof DbShow> {
  static override summary = 'Show one db.'
  static override description = 'Reads only the metadata, so it also works with --snapshot and --at.'
  static override examples = ['<%= config.bin %> db show web -o yaml']
  static override args = {name: string({description: 'name or id of the db', required: true})}

  async run() {
    return shown(await showDb(await this.session.reading(), this.args.name), dbView)
  }
}
