import {cordon} from '../../src/admin/topics/nodes/cordon.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {integer} from '../../src/cli/parameters/args.js'
import {string} from '../../src/cli/parameters/flags.js'
import {cordonView} from '../../src/cli/views/node-card-view.js'
import {nodeId} from '../../src/entity/ids.js'
import {sentence} from '../../src/entity/sentence.js'

export default class NodeCordon extends BaseCommand<typeof NodeCordon> {
  static override summary = 'Stop placing new replicas on a server. Existing replicas stay.'
  static override description =
    'New spaces, recovery, rebalancing and moves skip the server until you run vearchctl node uncordon. Requires vearchctl masters; original Vearch masters do not support it.'
  static override examples = ['<%= config.bin %> node cordon 4 --reason "disk is being replaced"']
  static override args = {id: integer({description: 'node id of the server', required: true, min: 1})}
  static override flags = {reason: string({description: 'reason, shown to other operators', default: ''})}

  async run() {
    const nowMs = this.env.clock.wallMs()
    const change = await cordon(await this.session.reading(), nodeId(this.args.id), this.flags.reason, nowMs)
    if ((await this.session.product())?.name === 'Vearch')
      this.session.warn(sentence`the masters of Vearch ignore a cordon: they go on placing new replicas on this server`)
    return this.change(change, cordonView)
  }
}
