import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {nodeCard} from '../../src/admin/topics/nodes/node-card.js'
import {processCard} from '../../src/admin/topics/nodes/process-card.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {idOrName} from '../../src/cli/flags/value-flags.js'
import {shownRows} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {nodeCardText, nodeCardView, processCardText, processCardView} from '../../src/cli/views/node-card-view.js'
import {nodeId} from '../../src/entity/ids.js'

export default class NodeShow extends BaseCommand<typeof NodeShow> {
  static override summary = 'Show the status, replicas and doctor findings of a partition server, master or router.'
  static override examples = ['<%= config.bin %> node show 3', '<%= config.bin %> node show m1']
  static override args = {
    id: string({
      description: 'node id of a partition server, name of a master, or address of a router',
      required: true,
    }),
  }

  async run() {
    const id = idOrName(this.args.id, 'ID')
    const snapshot = await collectSnapshot(this.session, {canUseRemembered: true})
    if (typeof id === 'string') {
      const card = processCard(snapshot, id)
      const text = processCardText(card, this.words.catalogue)
      return {...shownRows([card], processCardView, snapshot.metadata.place), text}
    }
    const card = nodeCard(snapshot, nodeId(id))
    const text = nodeCardText(card, this.words.catalogue)
    return {...shownRows([card], nodeCardView, snapshot.metadata.place), text}
  }
}
