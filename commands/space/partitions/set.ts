import {setPartitions} from '../../../src/admin/topics/entities/partition-requests.js'
import {RequestCommand} from '../../../src/cli/command/request-command.js'
import {integer, string} from '../../../src/cli/parameters/args.js'

export default class SpacePartitionsSet extends RequestCommand<typeof SpacePartitionsSet> {
  static override summary = 'Give a space more partitions, while it serves.'
  static override description =
    'New partitions take over all documents, so the space needs twice its room meanwhile. If the time ends first, the masters go on. space partitions cancel gives the change up.'
  static override examples = ['<%= config.bin %> space partitions set web/images 8 --timeout 2h']
  static override args = {
    space: string({description: 'DB/SPACE', required: true}),
    count: integer({description: 'number of partitions, of each range if there are any', min: 1, required: true}),
  }

  /** Documents are copied meanwhile. */
  protected override timeoutMs = 600_000

  async run() {
    return this.askAbout(this.args.space, (row) => setPartitions(row, this.args.count))
  }
}
