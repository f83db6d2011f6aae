import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {type NodeCard, nodeCard} from '../../src/admin/topics/nodes/node-card.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import type {Result} from '../../src/cli/output/view.js'
import {integer} from '../../src/cli/parameters/args.js'
import {nodeCardText, nodeCardView} from '../../src/cli/views/node-card-view.js'
import {nodeId} from '../../src/entity/ids.js'

export default class NodeShow extends BaseCommand<typeof NodeShow> {
  static override summary = 'Show the status, replicas and doctor findings of a partition server.'
  static override examples = ['<%= config.bin %> node show 3']
  static override args = {id: integer({description: 'node id of the server', required: true, min: 1})}

  async run(): Promise<Result<NodeCard>> {
    const snapshot = await collectSnapshot(this.session, {canUseRemembered: true})
    const card = nodeCard(snapshot, nodeId(this.args.id))
    const text = nodeCardText(card, this.words.catalogue)
    return {rows: [card], source: snapshot.metadata.place, warnings: [], view: nodeCardView, text}
  }
}
