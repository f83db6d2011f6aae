import type {Cause} from '../../src/admin/diagnosis/finding.js'
import {explainPlacement} from '../../src/admin/diagnosis/why/placement.js'
import {whyPartition} from '../../src/admin/diagnosis/why/why-partition.js'
import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import type {QuarantineLine} from '../../src/admin/snapshot/quarantined-copies.js'
import {lacksDocuments} from '../../src/admin/snapshot/replica-facts.js'
import {listQuarantine} from '../../src/admin/topics/partitions/quarantine.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {integer} from '../../src/cli/parameters/args.js'
import {boolean} from '../../src/cli/parameters/flags.js'
import {causeResult} from '../../src/cli/views/cause-view.js'
import {type PartitionId, partitionId} from '../../src/entity/ids.js'

export default class WhyPartition extends BaseCommand<typeof WhyPartition> {
  static override hiddenAliases = ['partitions:explain']
  static override summary = 'Explain the state of a partition, cause by cause.'
  static override examples = ['<%= config.bin %> why partition 3', '<%= config.bin %> why partition 3 --placement']
  static override args = {id: integer({description: 'partition id', required: true, min: 1})}
  static override flags = {
    placement: boolean({description: 'explain why the replicas are on these servers'}),
  }

  async run() {
    const snapshot = await collectSnapshot(this.session, {canUseRemembered: true, isPatient: true})
    const id = partitionId(this.args.id)
    const shown = (found: Cause) => causeResult(found, this.words.catalogue, snapshot.metadata.place)
    if (this.flags.placement || this.id === 'partitions:explain') return shown(explainPlacement(snapshot, id))
    const observed = snapshot.partitions.get(id)
    const copies = observed === undefined || !lacksDocuments(observed) ? null : await this.#copiesOf(id)
    return shown(whyPartition(snapshot, id, copies))
  }

  /** Null if they are unknown, because etcd does not respond. */
  async #copiesOf(partition: PartitionId): Promise<readonly QuarantineLine[] | null> {
    const listing = await listQuarantine(this.session, {node: null, partition}).catch(() => null)
    return listing === null ? null : listing.rows
  }
}
