import {prepareSalvage, salvageMs} from '../../src/admin/topics/partitions/salvage.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {integer} from '../../src/cli/parameters/args.js'
import {salvageView} from '../../src/cli/views/quarantine-view.js'
import {partitionId} from '../../src/entity/ids.js'

export default class PartitionsSalvage extends BaseCommand<typeof PartitionsSalvage> {
  static override summary = 'Open a partition without the writes that a damaged log has lost.'
  static override description =
    'For a partition whose only server has lost a part of its log, because the disk is damaged. Shows which log entries are lost, and asks. All other writes are kept. Of two replicas, the damaged one may return like this as well: the other one has everything. With three or more it is refused, because the server restores its replica from the leader. Requires vearchctl servers; original Vearch servers do not support it.'
  static override examples = [
    '<%= config.bin %> partitions salvage 3 --dry-run',
    '<%= config.bin %> partitions salvage 3',
  ]
  static override args = {id: integer({description: 'partition id', required: true, min: 1})}
  protected override readonly timeoutMs = 2 * salvageMs

  async run() {
    const id = partitionId(this.args.id)
    await this.session.reading()
    await this.session.require('restorePartition')
    return this.change(await prepareSalvage(this.session, id), salvageView)
  }
}
