import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {partitionCard} from '../../src/admin/topics/partitions/partition-card.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {integer} from '../../src/cli/parameters/args.js'
import {replicaView} from '../../src/cli/views/replica-view.js'
import {partitionId} from '../../src/entity/ids.js'

export default class PartitionsShow extends BaseCommand<typeof PartitionsShow> {
  static override summary = 'Show every replica of a partition, its raft role and its lag.'
  static override description =
    'ROLE comes from raft; MATCH and LAG are what the leader knows about each replica. VERDICT compares metadata, raft and server.'
  static override examples = ['<%= config.bin %> partitions show 3', '<%= config.bin %> partitions show 3 -o wide']
  static override args = {id: integer({description: 'partition id', required: true, min: 1})}

  async run() {
    const snapshot = await collectSnapshot(this.session, {canUseRemembered: true})
    return shown(partitionCard(snapshot, partitionId(this.args.id), this.words.catalogue), replicaView)
  }
}
