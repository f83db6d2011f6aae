import {nodeNamed} from '../../src/admin/topics/nodes/registered.js'
import {preparePartitionRestore, restoreMs} from '../../src/admin/topics/partitions/restore-partition.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {nodeFlag} from '../../src/cli/flags/value-flags.js'
import {integer} from '../../src/cli/parameters/args.js'
import {boolean} from '../../src/cli/parameters/flags.js'
import {restoredView} from '../../src/cli/views/quarantine-view.js'
import {partitionId} from '../../src/entity/ids.js'

export default class PartitionsRestore extends BaseCommand<typeof PartitionsRestore> {
  static override summary = 'Bring back a partition that has lost the majority of its replicas for good.'
  static override description =
    'Lets the replica that is furthest ahead lead alone. If none is left, the partition begins anew with the newest copy that a server has in quarantine; later writes are not in it. With --empty it begins without documents, so that its space can be written again. The partition then has one replica: add more with vearchctl repair VC103. Requires vearchctl servers; original Vearch servers do not support it.'
  static override examples = [
    '<%= config.bin %> partitions restore 3 --dry-run',
    '<%= config.bin %> partitions restore 3 --force=down',
    '<%= config.bin %> partitions restore 3 --empty',
  ]
  static override args = {id: integer({description: 'partition id', required: true, min: 1})}
  static override flags = {
    node: nodeFlag({description: 'use the replica or the copy on this server, or begin there'}),
    empty: boolean({description: 'accept the loss, and begin without documents'}),
  }
  protected override readonly timeoutMs = 2 * restoreMs

  async run() {
    const {node, empty} = this.flags
    const choice = {
      partition: partitionId(this.args.id),
      node: await nodeNamed(this.session, node),
      isEmpty: empty === true,
    }
    return this.change(await preparePartitionRestore(this.session, choice), restoredView)
  }
}
