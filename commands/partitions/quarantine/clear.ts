import {collectSnapshot} from '../../../src/admin/snapshot/collect-snapshot.js'
import {nodeNamed, registeredServers} from '../../../src/admin/topics/nodes/registered.js'
import {
  clearingObjections,
  clearingPlan,
  deleteQuarantined,
  listQuarantine,
} from '../../../src/admin/topics/partitions/quarantine.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {nodeFlag} from '../../../src/cli/flags/value-flags.js'
import {shown} from '../../../src/cli/output/view.js'
import {integer} from '../../../src/cli/parameters/flags.js'
import {quarantineView} from '../../../src/cli/views/quarantine-view.js'
import {partitionId} from '../../../src/entity/ids.js'

export default class PartitionsQuarantineClear extends BaseCommand<typeof PartitionsQuarantineClear> {
  static override summary = 'Delete data that servers keep in quarantine.'
  static override description =
    'Shows what will be deleted, and asks. Refused for the newest copy of a partition that has no documents elsewhere; to delete even that, add --force last-copy. Requires vearchctl servers; original Vearch servers do not support it.'
  static override examples = [
    '<%= config.bin %> partitions quarantine clear --node 3 --dry-run',
    '<%= config.bin %> partitions quarantine clear --partition 7',
  ]
  static override flags = {
    node: nodeFlag({description: 'only this server'}),
    partition: integer({description: 'only this partition', min: 1, helpValue: 'ID'}),
  }

  async run() {
    const {node, partition} = this.flags
    const chosen = partition === undefined ? null : partitionId(partition)
    await this.session.reading()
    await this.session.require('restorePartition')
    // Copies on other servers count when the last one of a partition is looked for.
    const [all, snapshot] = await Promise.all([
      listQuarantine(this.session, {node: null, partition: chosen}),
      collectSnapshot(this.session),
    ])
    const only = await nodeNamed(this.session, node)
    // A server that is down or unknown has no rows either.
    if (only !== null) await registeredServers(await this.session.reading(), [only])
    const rows = all.rows.filter((line) => only === null || line.node === only)
    if (rows.length === 0) return shown({...all, rows}, quarantineView)
    const objections = clearingObjections(rows, all.rows, snapshot)
    return this.carryOut(clearingPlan(rows, this.env.clock.wallMs(), objections), async (writer) =>
      shown(await deleteQuarantined(this.session, writer, rows), quarantineView),
    )
  }
}
