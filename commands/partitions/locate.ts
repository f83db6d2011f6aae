import {spaceToExplain} from '../../src/admin/diagnosis/why/why-space.js'
import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {locate} from '../../src/admin/topics/partitions/location.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shownRows} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/flags.js'
import {locatedView} from '../../src/cli/views/partition-view.js'

export default class PartitionsLocate extends BaseCommand<typeof PartitionsLocate> {
  static override summary = 'Find the partition and the leader for a document.'
  static override description =
    'The partition follows from the document _id. If the space is also split into ranges by date, shows one partition for each range.'
  static override examples = ['<%= config.bin %> partitions locate --space web/images --key cat-17']
  static override flags = {
    space: string({description: 'space of the document', required: true, helpValue: '[DB/]SPACE'}),
    key: string({description: '_id of the document', required: true, helpValue: 'ID'}),
  }

  async run() {
    const {space, key} = this.flags
    const snapshot = await collectSnapshot(this.session)
    const {slot, partitions} = locate(snapshot, spaceToExplain(snapshot, space).value, key)
    const rows = partitions.map((partition) => ({slot, ...partition}))
    return shownRows(rows, locatedView, snapshot.metadata.place)
  }
}
