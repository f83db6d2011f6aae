import {collectSnapshot} from '../../../src/admin/snapshot/collect-snapshot.js'
import {processLines} from '../../../src/admin/topics/nodes/process-line.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {shownRows} from '../../../src/cli/output/view.js'
import {processView} from '../../../src/cli/views/process-view.js'

export default class MasterMembers extends BaseCommand<typeof MasterMembers> {
  static override summary = 'List the masters and whether they respond.'
  static override description =
    'Includes the masters in the metadata and those you named. STATE announced: the master is registered but was not asked. To change the members of the etcd that the masters run, see vearchctl master members add and remove.'
  static override aliases = ['master:members:list', 'master:list']
  static override examples = ['<%= config.bin %> master members']

  async run() {
    const snapshot = await collectSnapshot(this.session)
    const rows = processLines(snapshot).filter(({role}) => role === 'master')
    return shownRows(rows, processView, snapshot.metadata.place)
  }
}
