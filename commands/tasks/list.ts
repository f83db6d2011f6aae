import {originOf, unreachableWarnings} from '../../src/admin/snapshot/cluster-snapshot.js'
import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {listTasks} from '../../src/admin/topics/tasks/list-tasks.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {clusterTaskView} from '../../src/cli/views/routine-view.js'

export default class TasksList extends BaseCommand<typeof TasksList> {
  static override summary = 'List everything that runs in the cluster, with its progress.'
  static override description =
    'Moves of replicas, splits, backups, restores, index builds, plans and a rolling restart, whichever machine started them.'
  static override examples = ['<%= config.bin %> tasks list', '<%= config.bin %> tasks list --watch 2s']

  async run() {
    const snapshot = await collectSnapshot(this.session)
    await this.session.require('listTasks')
    const listing = {rows: listTasks(snapshot), source: originOf(snapshot), warnings: unreachableWarnings(snapshot)}
    return shown(listing, clusterTaskView)
  }
}
