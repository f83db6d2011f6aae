import {prepareCancel} from '../../src/admin/topics/tasks/cancel-task.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {string} from '../../src/cli/parameters/args.js'
import {clusterTaskView} from '../../src/cli/views/routine-view.js'

export default class TasksCancel extends BaseCommand<typeof TasksCancel> {
  static override summary = 'Cancel a task that runs in the cluster.'
  static override description =
    'The command does not wait: the task is listed until it has ended. One that is nearly complete may still complete.'
  static override examples = [
    '<%= config.bin %> tasks cancel move:3',
    '<%= config.bin %> tasks cancel backup:shop/items --yes',
  ]
  static override args = {task: string({description: 'task id, from vearchctl tasks list', required: true})}

  async run() {
    return this.change(await prepareCancel(this.session, this.args.task), clusterTaskView)
  }
}
