import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {runningView} from '../../src/cli/views/request-view.js'

export default class RequestsList extends BaseCommand<typeof RequestsList> {
  static override summary = 'List the requests for documents and indexes that run now.'
  static override description =
    'The longest come first. A search or a write appears once at the router that received it, and once for each partition that works on it; PART-OF (with -o wide) has the id at the router.'
  static override examples = [
    '<%= config.bin %> requests list',
    '<%= config.bin %> requests list --filter \'ms > 1000 && role == "router"\'',
  ]

  async run() {
    const {listRunning} = await import('../../src/admin/topics/requests/list-requests.js')
    return shown(await listRunning(this.session), runningView)
  }
}
