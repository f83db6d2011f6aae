import {BaseCommand} from '../../src/cli/command/base-command.js'
import {string} from '../../src/cli/parameters/args.js'
import {runningView} from '../../src/cli/views/request-view.js'

export default class RequestsKill extends BaseCommand<typeof RequestsKill> {
  static override summary = 'Cancel a request.'
  static override description =
    'Its client gets an error at once. A write may still take effect, and the error says so. What a server has already begun to search is finished, and the result dropped.'
  static override examples = ['<%= config.bin %> requests kill 5f0c3a-1k']
  static override args = {id: string({description: 'id from vearchctl requests list', required: true})}

  async run() {
    const {prepareKill} = await import('../../src/admin/topics/requests/kill-request.js')
    return this.change(await prepareKill(this.session, this.args.id), runningView)
  }
}
