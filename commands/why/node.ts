import {whyNode} from '../../src/admin/diagnosis/why/why-node.js'
import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {whyProcess} from '../../src/admin/topics/nodes/process-card.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {idOrName} from '../../src/cli/flags/value-flags.js'
import {string} from '../../src/cli/parameters/args.js'
import {causeResult} from '../../src/cli/views/cause-view.js'
import {nodeId} from '../../src/entity/ids.js'

export default class WhyNode extends BaseCommand<typeof WhyNode> {
  static override summary = 'Explain why a partition server, master or router is up or down, and what depends on it.'
  static override examples = ['<%= config.bin %> why node 4', '<%= config.bin %> why node m1']
  static override args = {
    id: string({
      description: 'node id of a partition server, name of a master, or address of a router',
      required: true,
    }),
  }

  async run() {
    const id = idOrName(this.args.id, 'ID')
    const snapshot = await collectSnapshot(this.session, {canUseRemembered: true, isPatient: true})
    const found = typeof id === 'string' ? whyProcess(snapshot, id) : whyNode(snapshot, nodeId(id))
    return causeResult(found, this.words.catalogue, snapshot.metadata.place)
  }
}
