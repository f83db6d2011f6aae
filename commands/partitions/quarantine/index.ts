import {nodeNamed} from '../../../src/admin/topics/nodes/registered.js'
import {listQuarantine} from '../../../src/admin/topics/partitions/quarantine.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {nodeFlag} from '../../../src/cli/flags/value-flags.js'
import {shown} from '../../../src/cli/output/view.js'
import {integer} from '../../../src/cli/parameters/flags.js'
import {quarantineView} from '../../../src/cli/views/quarantine-view.js'
import {partitionId} from '../../../src/entity/ids.js'

export default class PartitionsQuarantine extends BaseCommand<typeof PartitionsQuarantine> {
  static override summary = 'List the data that servers keep in quarantine, with its size and the reason.'
  static override description =
    'Replicas that left their group, and the segments of damaged logs, go into quarantine instead of being deleted. After ps.quarantine_days they are deleted, except the newest copy of each partition. Requires vearchctl servers; original Vearch servers do not support it.'
  static override aliases = ['partitions:quarantine:list']
  static override examples = ['<%= config.bin %> partitions quarantine --node 3']
  static override flags = {
    node: nodeFlag({description: 'only this server'}),
    partition: integer({description: 'only this partition', min: 1, helpValue: 'ID'}),
  }

  async run() {
    const {node, partition} = this.flags
    const choice = {
      node: await nodeNamed(this.session, node),
      partition: partition === undefined ? null : partitionId(partition),
    }
    return shown(await listQuarantine(this.session, choice), quarantineView)
  }
}
