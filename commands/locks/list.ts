import {listLocks} from '../../src/admin/topics/meta/lock-list.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {lockView} from '../../src/cli/views/meta-view.js'

export default class LocksList extends BaseCommand<typeof LocksList> {
  static override summary = 'List the locks in the metadata and whether they are held.'
  static override description =
    'STATE abandoned: the lock has no lease, or its lease has expired. It stays until you run vearchctl locks release.'
  static override examples = [
    '<%= config.bin %> locks list',
    '<%= config.bin %> locks list --filter \'state != "held"\' -q',
  ]

  async run() {
    const meta = await this.session.reading()
    const store = this.session.isLive ? await this.session.observed() : null
    return shown(await listLocks(meta, store), lockView)
  }
}
