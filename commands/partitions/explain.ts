import type {Cause} from '../../src/admin/diagnosis/why/cause.js'
import {explainPlacement} from '../../src/admin/diagnosis/why/placement.js'
import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import type {Result} from '../../src/cli/output/view.js'
import {integer} from '../../src/cli/parameters/args.js'
import {causeResult} from '../../src/cli/views/cause-view.js'
import {partitionId} from '../../src/entity/ids.js'

export default class PartitionsExplain extends BaseCommand<typeof PartitionsExplain> {
  static override summary = 'Explain why the replicas of a partition are on their servers.'
  static override description = 'Same as vearchctl why partition ID --placement.'
  static override examples = ['<%= config.bin %> partitions explain 3']
  static override args = {id: integer({description: 'partition id', required: true, min: 1})}

  async run(): Promise<Result<Cause>> {
    const snapshot = await collectSnapshot(this.session, {isPatient: true})
    const found = explainPlacement(snapshot, partitionId(this.args.id))
    return causeResult(found, await this.catalogue(), snapshot.metadata.place)
  }
}
