import type {Cause} from '../../src/admin/diagnosis/why/cause.js'
import {whyNode} from '../../src/admin/diagnosis/why/why-node.js'
import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import type {Result} from '../../src/cli/output/view.js'
import {integer} from '../../src/cli/parameters/args.js'
import {causeResult} from '../../src/cli/views/cause-view.js'
import {nodeId} from '../../src/entity/ids.js'

export default class WhyNode extends BaseCommand<typeof WhyNode> {
  static override summary = 'Explain why a partition server is up or down, and what depends on it.'
  static override examples = ['<%= config.bin %> why node 4']
  static override args = {id: integer({description: 'node id of the server', required: true, min: 1})}

  async run(): Promise<Result<Cause>> {
    const snapshot = await collectSnapshot(this.session, {canUseRemembered: true, isPatient: true})
    return causeResult(whyNode(snapshot, nodeId(this.args.id)), this.words.catalogue, snapshot.metadata.place)
  }
}
