import type {ClusterSnapshot} from '../../src/admin/snapshot/cluster-snapshot.js'
import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import type {ObservedPartition} from '../../src/admin/snapshot/observed-partition.js'
import {observedPartition} from '../../src/admin/snapshot/replica-facts.js'
import {
  deepVerificationOf,
  type Verification,
  verificationListing,
  verificationOf,
} from '../../src/admin/topics/partitions/verification.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {wordIds} from '../../src/cli/flags/value-flags.js'
import {shown} from '../../src/cli/output/view.js'
import {integer} from '../../src/cli/parameters/args.js'
import {boolean} from '../../src/cli/parameters/flags.js'
import {verificationView} from '../../src/cli/views/replica-view.js'
import {partitionId} from '../../src/entity/ids.js'

export default class PartitionsVerify extends BaseCommand<typeof PartitionsVerify> {
  static override strict = false
  static override summary = 'Check that the replicas of partitions have the same content.'
  static override description =
    `Compares the number of documents and the last document id of replicas that have applied the same log entry. VERDICT partly: some replicas could not be compared. Exit code 11 if replicas differ, and 8 if some or all could not be compared.

--deep compares the documents themselves by checksums. Writes may continue; ranges that change are compared again. This reads every document of every replica, so set a long --timeout. Requires vearchctl servers; original Vearch servers do not support it.`
  static override examples = [
    '<%= config.bin %> partitions verify',
    '<%= config.bin %> partitions verify 3 4',
    '<%= config.bin %> partitions verify 3 --deep --timeout 1h',
  ]
  static override args = {id: integer({description: 'partition ids; default: all', min: 1})}

  static override flags = {deep: boolean({description: 'compare the documents themselves, not only their number'})}

  async run() {
    const snapshot = await collectSnapshot(this.session)
    const ids = wordIds(this.argvWords)
    const partitions =
      ids.length === 0
        ? [...snapshot.partitions.values()]
        : ids.map((id) => observedPartition(snapshot, partitionId(id)))
    const rows = this.flags.deep ? await this.#deep(snapshot, partitions) : partitions.map(verificationOf)
    return shown(verificationListing(rows, snapshot.metadata.place), verificationView)
  }

  /** Partitions are verified one after the other, because each one asks all of its servers. */
  async #deep(snapshot: ClusterSnapshot, partitions: readonly ObservedPartition[]): Promise<Verification[]> {
    const {signal} = this.session
    await this.session.require('serverCalls')
    const options = {calls: await this.session.nodes(), clock: this.env.clock, signal}
    const rows: Verification[] = []
    for (const observed of partitions) rows.push(await deepVerificationOf(observed, snapshot, options))
    return rows
  }
}
