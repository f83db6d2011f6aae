import {listDbs} from '../../src/admin/topics/entities/db-row.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {dbView} from '../../src/cli/views/entity-view.js'

export default class DbList extends BaseCommand<typeof DbList> {
  static override summary = 'List the dbs and their spaces.'
  static override description = 'Reads only the metadata, so it also works with --snapshot and --at.'
  static override examples = ['<%= config.bin %> db list', '<%= config.bin %> db list --snapshot etcd.db --json']

  async run() {
    return shown(await listDbs(await this.session.reading()), dbView)
  }
}
