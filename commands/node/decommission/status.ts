import {decommissionStatus} from '../../../src/admin/topics/nodes/decommission-status.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {shownRows} from '../../../src/cli/output/view.js'
import {integer} from '../../../src/cli/parameters/args.js'
import {leavingView} from '../../../src/cli/views/leaving-view.js'
import {nodeId} from '../../../src/entity/ids.js'

export default class NodeDecommissionStatus extends BaseCommand<typeof NodeDecommissionStatus> {
  static override summary = 'Show the replicas left on a server and the progress of each move.'
  static override description =
    'An empty list means that the server is empty. STATE stays: this replica is not being moved.'
  static override examples = ['<%= config.bin %> node decommission status 4 --watch']
  static override args = {id: integer({description: 'node id of the server', required: true, min: 1})}

  async run() {
    const rows = await decommissionStatus(this.session, nodeId(this.args.id))
    return shownRows(rows, leavingView)
  }
}
