import {uncordon} from '../../src/admin/topics/nodes/cordon.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {integer} from '../../src/cli/parameters/args.js'
import {cordonView} from '../../src/cli/views/node-card-view.js'
import {nodeId} from '../../src/entity/ids.js'

export default class NodeUncordon extends BaseCommand<typeof NodeUncordon> {
  static override summary = 'Allow new replicas on a cordoned server again.'
  static override examples = ['<%= config.bin %> node uncordon 4']
  static override args = {id: integer({description: 'node id of the server', required: true, min: 1})}

  async run() {
    return this.change(await uncordon(await this.session.reading(), nodeId(this.args.id)), cordonView)
  }
}
